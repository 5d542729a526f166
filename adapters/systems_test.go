package adapters

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/spec"
)

var update = flag.Bool("update", false, "rewrite testdata/messages.txt")

// TestMessages reads the example of each message. It must be read as that message, and mean what testdata/messages.txt says.
func TestMessages(t *testing.T) {
	var got strings.Builder
	for _, s := range systems.All {
		fmt.Fprintf(&got, "# %s\n", cmp.Or(s.Name, "any system"))
		for _, list := range [][]systems.Message{s.Alarms, s.Life, s.Troubles, s.Deaths, s.Errors} {
			for i := range list {
				m := &list[i]
				line := []byte(m.Recorded + m.Built)
				require.True(t, (m.Recorded == "") != (m.Built == ""), "%q needs one example", m.Text)
				require.NotEmpty(t, m.Versions, m.Text)
				assert.True(t, m == readAs(m, line), "%q is not read from its example", m.Text)
				fmt.Fprintf(&got, "%q\n\t%s\n", m.Text, meaning(m, line))
			}
		}
		got.WriteString("\n")
	}
	const golden = "testdata/messages.txt"
	if *update {
		require.NoError(t, os.WriteFile(golden, []byte(got.String()), 0o644))
	}
	want, err := os.ReadFile(golden)
	require.NoError(t, err)
	require.Equal(t, string(want), got.String())
}

// readAs returns the message that an example of m is taken for, or nil.
func readAs(m *systems.Message, line []byte) *systems.Message {
	found := alarmIn(line)
	if m.Rule == nil && m.Kind == spec.NoNote {
		found = remedies.search(line).find(line)
	} else if found.row == nil {
		found = troubleIn(line)
	}
	if found.row == nil {
		return nil
	}
	return found.Message
}

var kindNames = map[spec.NoteKind]string{
	spec.ProcessStarts: "starts", spec.ShutsDown: "shuts down", spec.StartsEmpty: "starts empty", spec.Forced: "forced",
	spec.Restored: "restored", spec.Removes: "removes", spec.Adds: "adds", spec.SlowDisk: "slow disk", spec.Overdue: "overdue",
	spec.Misconfigured: "misconfigured", spec.Trouble: "trouble", spec.CannotReach: "cannot reach", spec.Reaches: "reaches",
	spec.Leaderless: "leaderless", spec.Dies: "dies", spec.FindsNoData: "finds no data", spec.Replicates: "replicates",
	spec.Says: "says", spec.Suspends: "suspends", spec.Resumes: "resumes", spec.FindsCrash: "finds a crash",
	spec.RollsBack: "rolls back", spec.LinesDropped: "lines dropped", spec.Because: "because",
	spec.HoldsRevision: "holds a revision", spec.Overcomes: "overcomes",
}

var repairNames = map[spec.Repair]string{
	spec.RepairMember: "member", spec.RepairGroup: "group", spec.RepairDiverged: "diverged", spec.RepairQuota: "quota", spec.RepairStale: "stale",
}

// meaning describes what is read from the example of a message.
func meaning(m *systems.Message, line []byte) string {
	var parts []string
	add := func(label string, value any) {
		if text := fmt.Sprint(value); !slices.Contains([]string{"", "0", "0s"}, text) {
			parts = append(parts, label+text)
		}
	}
	if a, ok := FindAlarm(line); ok && m.Rule != nil {
		add(a.Rule.ID+" ", a.Means)
		add("repair ", repairNames[a.Repair])
		return strings.Join(parts, " · ")
	}
	if m.Kind == spec.NoNote {
		return "next: " + remedyFor(line)
	}
	n, _ := FindTrouble(line)
	ReadCause(line, &n)
	add("", kindNames[n.Kind])
	add("", n.Text)
	add("peer ", n.Other)
	add("took ", time.Duration(n.Took))
	add("count ", n.Has)
	add("voters ", n.Of)
	add("repair ", repairNames[n.Repair])
	add("next: ", n.Next)
	return strings.Join(parts, " · ")
}

// TestNextStepsOnlyLook: advice that changes something is not written beside a message.
func TestNextStepsOnlyLook(t *testing.T) {
	changes := regexp.MustCompile(`(?i)(^|[.;:,] (and |then )?)(remove|delete|empty|wipe|force|replace|restore|compact|format|add) |survivors`)
	for _, r := range slices.Concat(alarms.rows, notes.rows, remedies.rows) {
		require.NotRegexp(t, changes, cmp.Or(r.Next, helps[r.Rule]))
		if r.Repair != spec.NoRepair {
			require.False(t, r.system.InAnyProgram(), "%q may be about the data of any program", r.Text)
		}
	}
}

// TestHealthyRecordings: no line of a real run without an accident is an alarm, a death, a loss, a cause or a reason for a repair.
func TestHealthyRecordings(t *testing.T) {
	healthy := regexp.MustCompile(`healthy|mixed|members|faults|leader-(killed|paused)|snapshots|kills-and-restarts`)
	harmful := []spec.NoteKind{spec.Dies, spec.Forced, spec.Restored, spec.RollsBack, spec.Misconfigured, spec.StartsEmpty}
	lines := 0
	for _, root := range []string{"../samples", "../story/testdata/recordings"} {
		require.NoError(t, filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || !healthy.MatchString(path) || !strings.Contains(d.Name(), ".log") {
				return err
			}
			for line := range bytes.Lines(contents(t, path)) {
				lines++
				_, alarm := FindAlarm(line)
				n, _ := FindTrouble(line)
				namesCause := n.Kind == spec.Trouble && n.Next != "" && !n.Symptom
				if alarm || namesCause || n.Repair != spec.NoRepair || slices.Contains(harmful, n.Kind) {
					t.Errorf("%s: %s", path, line)
				}
			}
			return nil
		}))
	}
	require.Greater(t, lines, 20_000)
}

func contents(t *testing.T, path string) []byte {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	if filepath.Ext(path) != ".gz" {
		return text
	}
	r, err := gzip.NewReader(bytes.NewReader(text))
	require.NoError(t, err)
	text, err = io.ReadAll(r)
	require.NoError(t, err)
	return text
}

// TestAlarmScope: an alarm names its group, and a system with many groups is never repaired as a whole.
func TestAlarmScope(t *testing.T) {
	for line, want := range map[string]Alarm{
		`panic: tocommit(8) is out of range [lastIndex(7)]`: {
			Means: "this member has lost entry 8 that it had acknowledged", Repair: spec.RepairMember, Adapter: "etcd-server",
		},
		`F240301 10:00:00.1 91 raft/log.go:1 [T1,n3,s3,r26/2:/Min] tocommit(9) is out of range [lastIndex(8)]`: {
			Means: "this member has lost entry 9 that it had acknowledged (range 26)", Repair: spec.RepairGroup, Adapter: "cockroachdb", System: "CockroachDB",
		},
		`[FATAL] ["[region 2] entry at apply index 701 doesn't exist, may lose data."]`: {
			Means: "this replica has lost entry 701 of its log (region 2)", Repair: spec.RepairGroup, Adapter: "tikv", System: "TiKV",
		},
		`[FATAL] [region 9] hash at 71 not correct, want "12", got "13"!!!`: {
			Means: "the data of this replica differ from those of the others (region 9)", Repair: spec.RepairDiverged, Adapter: "tikv", System: "TiKV",
		},
		"10:00:00.1Z\twarn\tetcdserver/apply.go:753\talarm raised\t{\"alarm\": \"CORRUPT\", \"from\": \"0\"}": {
			Means: "the data of the members differ", Repair: spec.RepairDiverged, Adapter: "etcd-server", System: "etcd",
		},
	} {
		got, _ := FindAlarm([]byte(line))
		require.Equal(t, want, Alarm{Means: got.Means, Repair: got.Repair, Adapter: got.Adapter, System: got.System}, line)
	}
}

// TestNoAlarm: trouble with the disk, the network or the time, and what a healthy member says.
func TestNoAlarm(t *testing.T) {
	for _, line := range []string{
		"a1 became follower at term 3",
		`{"level":"warn","msg":"alarm disarmed","alarm":"CORRUPT","from":"a1b2"}`,
		`{"level":"info","msg":"initial corruption checking passed; no corruption"}`,
		`[ERROR] raft: failed to get log: index=1 error="log not found"`,
		"INFO Digests are matching for Zxid: 100000003, Digest in log and actual tree: 7",
		"RaftInstance: rollback logs: 7181 - 7202, commit idx req 7090, quick 7090, sm 7090",
		"a1 lost leader b2 at term 2",
		"failed to contact quorum of nodes, stepping down",
		"a1 [logterm: 2, index: 7] rejected MsgApp [logterm: 3, index: 7] from b2",
		`{"level":"info","msg":"repaired WAL","error":"unexpected EOF"}`,
		`{"level":"warn","msg":"alarm raised","alarm":"NOSPACE","from":"a1b2"}`,
		`{"level":"fatal","msg":"failed to read WAL, cannot be repaired","error":"read: no space left on device"}`,
		"Assert failure: (../../src/v/raft/consensus.cc:9) 'false' Could not write: No space left on device",
		"Assert failure: (../../src/v/storage/segment_appender.cc:9) 'false' Could not write",
		"panic: runtime error: index out of range [3] with length 3",
		"<Error> RaftInstance: sm_commit_index_ has been changed from 8 to 10, this thread attempted 9", // a snapshot came in between
		"pod web-1: invalid transition [running -> pending]",
		"[WRN] RAFT [Na1 - S-R3F-x] Falling behind in health check, commit 80 != applied 0",
		"follower did not have entry at 35228 in 2. Requesting from 35227",
	} {
		_, ok := FindAlarm([]byte(line))
		require.False(t, ok, line)
	}
}

// TestNoTrouble: what a healthy program says in similar words.
func TestNoTrouble(t *testing.T) {
	for _, line := range []string{
		`==> Caught signal: hangup`,
		`{"level":"info","msg":"restored snapshot","current-snapshot-index":0,"incoming-leader-snapshot-index":90}`,
		`[info] <0.216.0> Waiting for Mnesia tables for 30000 ms, 9 retries left`,
		`{"msg":"Operations reverted by rollback","attr":{"insert":0,"update":0,"delete":0}}`,
		`{"msg":"Rollback summary","attr":{"affectedNamespaces":[],"rollbackCommandCounts":{}}}`,
		`{"msg":"Rollback summary","attr":{"affectedNamespaces":["config.system.sessions"]}}`,
		`  | * Vault is sealed`,
		`http: panic serving 10.0.0.9:5100: runtime error`,
		`[INFO] raft: initial configuration: index=0 servers="[{Suffrage:Voter ID:a Address:a:1}]"`,
		`[ERROR] agent: request failed: error="context deadline exceeded"`,
		`I | rafthttp: established a TCP streaming connection with peer a1 (stream Message writer)`,
		`gossip - InetAddress 10.0.0.2 is now UP, status = NORMAL`,
		`[INFO] serf: EventMemberJoin: n2 10.0.0.2`,
		`INFO [BrokerToControllerChannelManager id=1] Node -1 disconnected.`,
		`WARN Connection to node -2 (c2/10.0.0.2:9093) could not be established. Node may not be available.`,
	} {
		_, ok := FindTrouble([]byte(line))
		require.False(t, ok, line)
	}
}

func TestDisarmedAlarmEndsTrouble(t *testing.T) {
	note, _ := FindTrouble([]byte(`{"level":"warn","msg":"alarm disarmed","alarm":"NOSPACE","from":"a1"}`))
	require.Equal(t, spec.Overcomes, note.Kind)
}
