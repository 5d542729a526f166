package story_test

import (
	"fmt"
	"math/rand"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

// TestOneLogOfMany: up to any line of a real log, that log alone claims nothing that the logs of all servers refute.
func TestOneLogOfMany(t *testing.T) {
	tries, known := *deliveries, 0
	if testing.Short() {
		tries = 1
	}
	for n, path := range truthFiles(t) {
		streams := streamsOf(logsBeside(t, path))
		for k := *seed; k < *seed+int64(tries); k++ {
			random := rand.New(rand.NewSource(k<<16 + int64(n)))
			one := streams[random.Intn(len(streams))]
			if len(one.lines) == 0 {
				continue
			}
			now := one.lines[max(random.Intn(len(one.lines)), random.Intn(len(one.lines)))].at
			one = one.between(0, now)
			alone := checkStreams(t, []stream{one})
			got := healthIn(alone).word
			leader := followedLeader(alone, one)
			if got == health.Unknown && leader == "" && !showsAccident(alone) {
				continue
			}
			known++
			all := upTo(streams, now)
			together := checkStreams(t, all)
			want := healthIn(together).word
			agreesWith := func(reports []*report.Report) bool {
				other := followedLeader(reports, stream{})
				return agrees(got, healthIn(reports).word) && (leader == other || leader == "" || other == "")
			}
			fits := agreesWith(together) || agreesWith(checkStreams(t, upTo(streams, now-timeToNotice)))
			what := fmt.Sprintf("%s, seed %d, %s up to line %d", filepath.Dir(path), k, one.pod, len(one.lines))
			if !assert.True(t, fits, "%s: alone %s under %q, together %s", what, got, leader, want) {
				keep(t, fmt.Sprint(n, "-", k), all, []stream{one})
			}
			if showsAccident(alone) {
				assert.True(t, showsAccident(together), "%s: only that log shows an accident", what)
			}
		}
	}
	t.Logf("%d logs show a health, a leader or an accident", known)
	require.Greater(t, known, 5*tries, "the logs show too little to prove anything")
}

// timeToNotice is how long a server may take to log that a peer is back. The log of that peer shows its start at once.
const timeToNotice = int64(3 * time.Second)

func agrees(alone, together health.Word) bool {
	lacksSecondFault := alone == health.Degraded && together == health.Down // which only another log shows
	return alone == together || alone == health.Unknown || together == health.Unknown || lacksSecondFault
}

var podName = regexp.MustCompile(`^n\d$`)

// followedLeader returns the pod that is said to lead at the end, unless that is the writer: a leader that wakes from a pause
// cannot know that it was deposed.
func followedLeader(reports []*report.Report, writer stream) string {
	for _, r := range reports {
		if r.Story != nil && r.Story.State != nil && r.Story.State.Leader != writer.pod {
			return podName.FindString(r.Story.State.Leader)
		}
	}
	return ""
}

func upTo(streams []stream, now int64) (cut []stream) {
	for _, s := range streams {
		cut = append(cut, s.between(0, now))
	}
	return cut
}

func showsAccident(reports []*report.Report) bool {
	isAccident := func(i *story.Incident) bool { return i.Kind.Accident() }
	return slices.ContainsFunc(reports, func(r *report.Report) bool {
		return r.Story != nil && slices.ContainsFunc(r.Story.Incidents, isAccident)
	})
}

// partsOfClusters are real logs without those of some other servers. Only the first lines are read, unless that count is 0.
var partsOfClusters = []struct {
	what, logs, mapping string
	lines               int
	says, never         string
}{
	{
		what: "a leader that is cut off does not blame a peer for an old refusal",
		logs: "../samples/hashicorp/nomad-1.11-healthy-debug/trace/n1.log.gz", lines: 424,
		says: "health unknown", never: "n3 has been out of reach",
	},
	{
		what: "two losses of one leader are not one absence",
		logs: "../samples/hashicorp/nomad-1.11-healthy-debug/trace/n2.log.gz", lines: 295,
		says: "n2 leads", never: "out of reach since 02:53:16",
	},
	{
		what: "a peer of SOFAJRaft is connected again",
		logs: "../samples/sofajraft/1.4-members/trace/n2.log.gz",
		says: "health unknown", never: "is away",
	},
	{
		what: "the leader that a follower has lost does not lead",
		logs: "testdata/late/vault-2.0.1-3-leader-killed/n2.log.gz",
		says: "The last leader seen is n1", never: "n1 leads",
	},
	{
		what: "a follower that logs no election does not know who leads",
		logs: "testdata/states/consul-merged/stg-3.log.gz",
		says: "do not show", never: "stg-1 leads",
	},
	{
		what: "a member that is replaced under its own name has one log",
		logs: "testdata/mistakes/etcd-replaced/n2.log.gz",
		says: "n2 was told to stop", never: "without its data",
	},
	{
		what: "it has lost nothing, although it has yet to log its removal",
		logs: "testdata/mistakes/etcd-replaced/n2.log.gz", lines: 189,
		says: "No line shows a loss of data", never: "without its data",
	},
	{
		what: "a later replacement does not excuse a wipe",
		logs: "testdata/alone/etcd-wiped-and-replaced/etcd-1.log.gz",
		says: "18:33:35 etcd-1 came back without its data", never: "18:34:21 etcd-1 came back",
	},
	{
		what: "a server wins a term again without its data",
		logs: "testdata/mistakes/etcd-all-wiped/n3.log.gz",
		says: "It then won term 2, which was already over", never: "No line shows a loss",
	},
	{
		what: "a server is renamed",
		logs: "testdata/mistakes/consul-renamed/n3.log.gz",
		says: "was restarted as new3", never: "A server could",
	},
	{
		what: "the trouble of a first start is over",
		logs: "../samples/hashicorp/vault-2.0-forced/trace/n2.log.gz",
		says: "did not have entry 39", never: "retry_join",
	},
	{
		what: "trouble that lasts is not that of a first start",
		logs: "testdata/alone/consul-gossip-key.log.gz",
		says: "12:56:37 n1 could not decrypt the gossip", never: "nothing wrong",
	},
	{
		what: "rows read the log of one process",
		logs: "testdata/present/ovsdb-no-quorum/node3.log.gz", mapping: ovsdbRows,
		says: "has had no leader since 18:07:15", never: "The cluster is down",
	},
	{
		what: "an election is dated by its first witness",
		logs: "testdata/alone/etcd-winner-absent",
		says: "etcd-2 led 2.8 s later", never: "32.3 s",
	},
}

func TestPartsOfClusters(t *testing.T) {
	for _, c := range partsOfClusters {
		t.Run(c.what, func(t *testing.T) {
			path := c.logs
			if c.lines > 0 {
				log := read(t, path)
				path = filepath.Join(t.TempDir(), log.name)
				require.NoError(t, os.WriteFile(path, []byte(strings.Join(log.lines[:c.lines], "\n")+"\n"), 0o600))
			}
			_, summary := checkRecorded(t, path, c.mapping)
			assert.Contains(t, summary, c.says)
			assert.NotContains(t, summary, c.never)
		})
	}
}

// TestRemarkDatesNothing: the date in a note below a log is not that of the server's last line, so the outage has not grown old.
func TestRemarkDatesNothing(t *testing.T) {
	log := read(t, "testdata/alone/etcd-survivor.log.gz")
	log.lines = append(log.lines, "collected for support on 2027-01-05T10:00:00Z from the first pod")
	require.Equal(t, health.Down, healthIn(reportsOn(t, []file{log})).word)
}

// TestNoLogRunsAhead: etcd logs no heartbeat that it sends. If a follower's log waited for one, the leader's removal of that member
// would be read before the wipe that came 45 seconds earlier, and excuse it.
func TestNoLogRunsAhead(t *testing.T) {
	_, summary := checkRecorded(t, "testdata/alone/etcd-wiped-and-replaced", "")
	require.Contains(t, summary, "etcd-1 came back without its data; first at etcd-1.log.gz:111, P02")
}
