package partitions_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/kraft"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// TestConversations plays the conversations of testdata: after "given" or "and" stand lines of several brokers in a short
// form, and below them the account that comes of them. "and" goes on from what was given last. The sentences below say which
// line of Kafka's each one stands for.
func TestConversations(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var given []string
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			lines := strings.Split(strings.TrimSpace(d.Input), "\n")
			if d.Cmd == "and" {
				lines = append(given[:len(given):len(given)], lines...)
			} else {
				given = lines
			}
			return account(t, lines)
		})
	})
}

// sentences are the short forms, and what Kafka 4.4 writes.
var sentences = []struct{ short, line string }{
	{`(\d+) leads (\S+) in epoch (\d+) from (\d+), high (\d+)(?:, in sync ([\d,]+))?(?:, topic (\w+))?`,
		"[Broker id=$1] Leader $2 with topic id Some(id${7}) starts at leader epoch $3 from offset $4 with partition epoch 3, high watermark $5, ISR [$6], adding replicas [] and removing replicas [] . Previous leader None and previous leader epoch was 0. (state.change.logger)"},
	{`(\d+) follows (\S+) of (\S+) in epoch (\d+) from (\d+), high (\d+)`,
		"[Broker id=$1] Follower $3 starts at leader epoch $4 from offset $5 with partition epoch 3 and high watermark $6. Current leader is $2. Previous leader None and previous leader epoch was 0. (state.change.logger)"},
	{`(\d+) still leads (\S+) in epoch (\d+), high (\d+)(?:, in sync ([\d,]+))?`,
		"[Broker id=$1] Skipped the become-leader state change for $2 with topic id Some(id), partition registration PartitionRegistration(replicas=[3, 1, 2], isr=[3, 2], leader=3, leaderEpoch=$3, partitionEpoch=1) and isNew=false since it is already the leader with leader epoch $3. Current high watermark $4, ISR [$5], adding replicas [] and removing replicas []. (state.change.logger)"},
	{`(\d+) cuts (\S+) to (\d+): (\d+) has no more of epoch (\d+)`,
		"[ReplicaFetcher replicaId=$1, leaderId=$4, fetcherId=0] Truncating partition $2 with TruncationState(offset=$3, completed=true) due to leader epoch and offset EpochEndOffset(errorCode=0, partition=0, leaderEpoch=$5, endOffset=$3) (kafka.server.ReplicaFetcherThread)"},
	{`(\d+) cuts (\S+) to (\d+): (\d+) does not know the epoch`,
		"[ReplicaFetcher replicaId=$1, leaderId=$4, fetcherId=0] Truncating partition $2 with TruncationState(offset=$3, completed=true) due to leader epoch and offset EpochEndOffset(errorCode=0, partition=0, leaderEpoch=-1, endOffset=-1) (kafka.server.ReplicaFetcherThread)"},
	{`(\d+) goes back to its high watermark (\d+) of (\S+)`,
		"[ReplicaFetcher replicaId=$1, leaderId=2, fetcherId=0] Truncating partition $3 with TruncationState(offset=$2, completed=true) due to local high watermark $2 (kafka.server.ReplicaFetcherThread)"},
	{`(\S+) changes uncleanly: (.*)`,
		"[QuorumController id=2] UNCLEAN partition change for $1 with topic ID id: $2, partitionEpoch: 6 -> 7 (org.apache.kafka.controller.ReplicationControlManager)"},
	{`(\d+) recovers (\S+)`,
		"[Broker id=$1] The topic partition $2 was marked as RECOVERING. Marking the topic partition as RECOVERED. (state.change.logger)"},
	{`settings: (\w+)`, "\tunclean.leader.election.enable = $1"},
	{`topic (\w+): (\w+)`,
		"[DynamicConfigPublisher broker id=1] Updating topic $1 with new configuration : min.insync.replicas -> 1,unclean.leader.election.enable -> $2 (kafka.server.metadata.DynamicConfigPublisher)"},
}

// account checks lines and writes what was lost.
func account(t *testing.T, lines []string) string {
	groups := &spec.Groups{}
	d := kraft.Adapter.New(groups)
	c := replay.New(groups, replay.Options{})
	for i, short := range lines {
		line := ""
		short, hasRestarted := strings.CutSuffix(short, ", after a restart")
		for _, s := range sentences {
			if re := regexp.MustCompile("^" + s.short + "$"); re.MatchString(short) {
				line = re.ReplaceAllString(short, s.line)
			}
		}
		require.NotEmpty(t, line, "no sentence is like %q", short)
		if hasRestarted {
			line = strings.Replace(line, "epoch was 0", "epoch was -1", 1)
		}
		if !strings.HasPrefix(line, "\t") {
			line = fmt.Sprintf("[2026-12-17 06:00:%02d,000] INFO %s", i+1, line)
		}
		var a spec.Action
		if out := d.Decode(&ingest.Record{Data: []byte(line)}, &a); out.Verdict != adapters.Checked {
			continue
		}
		a.Ref = ingest.MakeRef(0, uint64(i+1))
		require.Empty(t, c.Step(&a))
	}
	s := c.Finish()
	if s.Account == nil {
		return "nothing about data"
	}
	var b strings.Builder
	fmt.Fprintln(&b, s.Account.Scope)
	for _, l := range s.Account.Losses {
		fmt.Fprintf(&b, "%s\n  %s; %d committed, %d doubtful, untold %t\n", l.Message, l.Time, l.Committed, l.Doubtful, l.Unacknowledged)
		for _, e := range l.Why {
			_, n := ingest.SplitRef(e.Ref)
			fmt.Fprintf(&b, "  line %d: %s %s\n", n, e.Server, e.What)
		}
		fmt.Fprintf(&b, "  allowed: %s\n", l.Allowed)
	}
	for _, e := range s.Account.Elections {
		fmt.Fprintf(&b, "%s\n  %s; holders %v\n", e.Message, e.Time, e.Holders)
	}
	for _, u := range s.Account.Unknown {
		fmt.Fprintf(&b, "not known: %s\n", u)
	}
	return b.String()
}
