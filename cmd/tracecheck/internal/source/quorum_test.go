package source

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func parseQuorumURL(arg string) (quorum, error) {
	a, err := parse(arg)
	if err != nil {
		return quorum{}, err
	}
	return newQuorum(a, nil)
}

func TestQuorumURL(t *testing.T) {
	q, err := parseQuorumURL("kraft://a:9093,b:9094?follow=90s&keep=/var/x")
	require.NoError(t, err)
	require.Equal(t, "kraft://a:9093,b:9094", q.name)
	require.Equal(t, []string{"a:9093", "b:9094"}, q.hosts)
	require.Equal(t, 90*time.Second, q.follow)
	require.Equal(t, "/var/x", q.options.Get("keep"))

	t.Setenv(userVariable, "me")
	t.Setenv(passwordVariable, "p@ss")
	q, err = parseQuorumURL("kraft://a:9093?tls=true&sasl=plain")
	require.NoError(t, err)
	require.Equal(t, []string{"a:9093"}, q.hosts)
	require.Len(t, q.access.options(), 2, "SASL and TLS")

	q, err = parseQuorumURL("kraft://a:9093/?sasl=scram-sha-512")
	require.NoError(t, err)
	require.Len(t, q.access.options(), 1)

	_, err = parseQuorumURL("kraft://me:s3cret@a:9093?keep=x")
	require.ErrorContains(t, err, passwordVariable)
	require.NotContains(t, err.Error(), "s3cret")

	for _, wrong := range []string{"kraft://", "kraft://a", "kraft://a:1,", "kraft://a:1?follow=0s", "kraft://a:1?follow=x", "kraft://a:1?keep=", "kraft://a:1?vote=yes",
		"kraft://a:1?sasl=gssapi", "kraft://a:1?tls=no", "kraft://a:1?ca=/nowhere"} {
		_, err := parseQuorumURL(wrong)
		require.Error(t, err, wrong)
	}
}

func TestTheMetadataTopicIsTheQuorum(t *testing.T) {
	q, err := parseQuorumURL("kafka://a:9093/__cluster_metadata?follow=1s")
	require.NoError(t, err)
	require.Equal(t, quorumAddress, q.kind)
	require.Equal(t, "kraft://a:9093", q.name)
}

func TestAnEarlierCopyIsKept(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, errors.Join(os.Mkdir(metadataLog, 0o700), os.Mkdir("diverged-1", 0o700), setAside(".")))
	moved, _ := filepath.Glob("before-*/*")
	require.Len(t, moved, 2)
	require.NoDirExists(t, metadataLog)

	require.NoError(t, errors.Join(os.Mkdir(metadataLog, 0o700), os.WriteFile("meta.properties", nil, 0o600)))
	require.ErrorContains(t, setAside("."), "is a data directory")
	require.DirExists(t, metadataLog)
}

func TestKafkasOwnWordsLeadToTheCommand(t *testing.T) {
	a, err := parse("kafka://a:9092?topics=orders,__cluster_metadata")
	require.NoError(t, err)
	_, err = newCluster(a)
	require.ErrorContains(t, err, "tracecheck check kraft://")
	require.Contains(t, VariableFor("bootstrap-server", ""), "tracecheck check kraft://")
}
