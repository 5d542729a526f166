package etcdserver

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

const first, second = "5783384be9eeae8f", "1abae318bc589329"

// readAll decodes a log, and returns its groups and what became of its last line.
func readAll(log string) (*spec.Groups, adapters.Outcome) {
	groups := &spec.Groups{}
	d := Adapter.New(groups)
	var out adapters.Outcome
	for line := range strings.Lines(strings.NewReplacer("ID1", first, "ID2", second).Replace(log)) {
		out = d.Decode(&ingest.Record{Data: []byte(strings.TrimSpace(line))}, new(spec.Action))
	}
	return groups, out
}

func TestNames(t *testing.T) {
	for name, c := range map[string]struct{ log, first, second string }{
		"capnslog": {`
2026-12-25 21:38:50.489159 I | embed: name = n1
2026-12-25 21:38:52.509998 I | etcdserver: restarting member ID1 in cluster 73620c4e578de90a at commit index 30
2026-12-25 21:38:52.609998 I | etcdserver/membership: added member ID2 [http://10.0.0.2:2380] to cluster 73620c4e578de90a`,
			"n1", "10.0.0.2:2380"},
		"JSON": {`
{"msg":"starting an etcd server","name":"n1","initial-cluster":"n1=http://10.0.0.1:2380,n2=https://10.0.0.2:2380"}
{"msg":"starting local member","local-member-id":"ID1","cluster-id":"73620c4e578de90a"}
{"msg":"added remote peer","local-member-id":"ID1","remote-peer-id":"ID2","remote-peer-urls":["https://10.0.0.2:2380"]}`,
			"n1", "n2"},
		"console": {`
2026-12-25T21:38:52.509Z	info	etcdserver/server.go:1	published local member to cluster through raft	{"local-member-id": "ID1", "local-member-attributes": "{Name:n1 ClientURLs:[]}"}`,
			"n1", second},
		"two members start at once in one file": {`
{"msg":"starting an etcd server","name":"n1"}
{"msg":"starting an etcd server","name":"n2"}
{"msg":"starting local member","local-member-id":"ID1","cluster-id":"73620c4e578de90a"}
{"msg":"starting local member","local-member-id":"ID2","cluster-id":"73620c4e578de90a"}`,
			first, second},
	} {
		groups, _ := readAll(c.log)
		require.Equal(t, c.first, groups.Label(first), name)
		require.Equal(t, c.second, groups.Label(second), name)
	}
}

func TestHalfAnID(t *testing.T) {
	const whole = "raft2026/12/25 21:38:52 INFO: raft.node: ID1 elected leader ID2 at term 2\n"
	for _, half := range []string{second[1:], second[9:], "c0ffee"} {
		groups, out := readAll(whole + half + " became leader at term 2")
		require.Equal(t, adapters.Unrecognised, out.Verdict, half)
		require.Equal(t, 2, groups.List[0].Servers())
	}
}

func TestPiecesOfJSON(t *testing.T) {
	for _, piece := range []string{`4ce became leader at term 3"}`, `{"logger":"raft","msg":"ID1 became leader at term 1`} {
		groups, out := readAll(piece)
		require.Equal(t, adapters.Unrecognised, out.Verdict, piece)
		require.Empty(t, groups.List, piece)
	}
}
