package hashicorp

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const uuid1, uuid2 = "4de05a1d-51e2-1462-296a-fb272e35f8e6", "972ab788-e795-bc4d-2d08-0e4bd6bea93c"

// TestLabels: each program says in its own way who is who.
func TestLabels(t *testing.T) {
	for name, log := range map[string]string{
		"Nomad": `
T [INFO]  nomad.raft: initial configuration: index=1 servers="[{Suffrage:Voter ID:U1 Address:h:1} {Suffrage:Voter ID:U2 Address:h:2}]"
T [INFO]  nomad: adding server: name=n1.global addr=h:1 dc=dc1
T [INFO]  nomad: adding server: name=n2.global addr=h:2 dc=dc1
T [ERROR] raft-net: failed to flush response: error=x
T [WARN]  nomad.raft: failed to contact: server-id=U2 time=1s
T [ERROR] nomad.raft: failed to heartbeat to: peer=h:2 error=x`,
		"Nomad in JSON, with the keys in any order": `
{"host":"x","index":1,"@message":"initial configuration","@module":"nomad.raft"}
{"@module":"nomad","addr":{"IP":"10.0.0.1","Port":1,"Zone":""},"name":"n1.global","@message":"adding server"}
{"@module":"nomad","addr":{"IP":"10.0.0.2","Port":2,"Zone":""},"name":"n2.global","@message":"adding server"}
{"@timestamp":"T","@message":"failed to appendEntries to","@module":"nomad.raft","peer":{"Suffrage":0,"ID":"U2","Address":"10.0.0.2:2"}}`,
		"Vault": `
T [INFO]  storage.raft: creating Raft: config="&raft.Config{LocalID:\"n1\", NotifyCh:nil}"
T [INFO]  storage.raft: initial configuration: index=1 servers="[{Suffrage:Voter ID:n1 Address:h:1}]"
T [INFO]  storage.raft: entering follower state: follower="Node at n1 [Follower]" leader-address= leader-id=
T [INFO]  storage.raft: initial configuration: index=1 servers="[{Suffrage:Voter ID:n1 Address:h:1}]"
T [INFO]  storage.raft: entering follower state: follower="Node at h:1 [Follower]" leader-address=h:2 leader-id=n2`,
	} {
		_, groups := check(t, "x.log", strings.NewReplacer("\nT ", "\n"+stamp, "U1", uuid1, "U2", uuid2).Replace(log))
		require.Len(t, groups.List, 1, name)
		g := groups.List[0]
		require.Equal(t, 2, g.Servers(), name)
		require.Equal(t, []string{"n1", "n2"}, []string{g.Label(1), g.Label(2)}, name)
	}
}

// TestSkipped: a step that cannot be placed counts against the verdict, and text around a line is not always a server.
func TestSkipped(t *testing.T) {
	last := func(log string) string {
		got := decodeAll(t, log)
		return got[len(got)-1]
	}
	require.Equal(t, "unrecognised: "+whyLate, last(won+stands))
	require.Equal(t, "unrecognised: "+whyMixed, last(won+other))
	require.Contains(t, last(kept+follows), "BecomeFollower", "the clock was set back")
	require.Equal(t, "unrecognised: "+whyExport, last(`    "textPayload": "`+kept))
	require.Equal(t, "unrecognised: "+whyExport, last(`2031-05-06,host-1,`+kept))
}
