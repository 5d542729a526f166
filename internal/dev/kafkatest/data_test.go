package kafkatest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// unclean plays an unclean election. Logs, disks and the producers' output must all show the same 30 records.
func unclean(t *testing.T, r Release, c *checker) {
	folder := c.playBrokers(t, r, func(folder string) error { return PlayPair(r, folder, Options{}, (*Pair).Unclean) })
	c.healthy(t, folder, "dump.txt")
	c.holdPartitionsToDisk(t, folder)
	if got := c.healthy(t, folder, "node?/data"); len(got.Data.Losses) > 0 {
		t.Errorf("the disks agree again, but got %+v", got.Data.Losses)
	}
	for _, files := range []string{"node?/server.log", "dead node[13]/data", "--assume=acks=all node?/server.log node?/data producer-*.json"} {
		losses := c.healthy(t, folder, files).Data.Losses
		if len(losses) != 1 {
			t.Fatalf("%s: want one loss, got %+v", files, losses)
		}
		// The high watermark on a killed broker's disk is up to 5 s old, so only the producer proves that all were committed.
		l := losses[0]
		if l.Of != "unclean-0" || l.First != 20 || l.Last != 49 || l.Committed+l.Doubtful != 30 ||
			strings.Contains(files, "producer") && (l.Committed != 30 || len(l.Acknowledged) != 30) {
			t.Errorf("%s: want offsets 20 to 49 of unclean-0, got %+v", files, l)
		}
	}
}

// failover kills a leader, a coordinator and members of groups under load. Every source must be free of violations,
// and the account must have exactly the records that the clients miss.
func failover(t *testing.T, r Release, c *checker, o Options, protocols ...string) {
	folder := c.playBrokers(t, r, func(folder string) error {
		return PlayPair(r, folder, o, func(p *Pair) error {
			return p.Failover(protocols, func() error {
				url := "kafka://" + p.Brokers() + "?topics=txn,idem&keep=" + p.file("live")
				if out, err := exec.Command(c.binary, "check", url).CombinedOutput(); err != nil {
					t.Errorf("%s: %v\n%s", url, err, out)
				}
				c.documentedBrokers(t, p)
				return nil
			})
		})
	})
	c.holdPartitionsToDisk(t, folder)
	rules := "X02 X04 E02 G02"
	if slices.Contains(protocols, "consumer") {
		rules += " G01"
	}
	for _, files := range []string{"node?/data", "dump.txt", "live"} {
		c.healthy(t, folder, files).verified(t, rules)
	}
	c.healthy(t, folder, "node?/data consumer-*.json").verified(t, "H05 H06")
	c.healthy(t, folder, "node?/data history.ndjson").verified(t, "H01 H04 H05 H06 H07")
	c.healthy(t, folder, "dead history.ndjson recorded") // a disk that is older than the history

	want := missed(t, filepath.Join(folder, "history.ndjson"))
	t.Logf("the clients miss %d records", len(want))
	for _, files := range []string{"history.ndjson", "recorded", "node?/data recorded", "node?/server.log node?/data dead history.ndjson"} {
		var got []record
		for _, l := range c.healthy(t, folder, files).Data.Losses {
			for _, a := range l.Acknowledged {
				got = append(got, record{l.Of, a.Offset})
			}
		}
		if !slices.Equal(sorted(got), sorted(want)) {
			t.Errorf("%s: the account has %v, and the clients miss %v", files, got, want)
		}
	}
	// Brokers do not know what was acknowledged, so they also count the sends that were in flight.
	for _, files := range []string{"node?/server.log", "dead node[13]/data"} {
		losses := c.healthy(t, folder, files).Data.Losses
		for _, r := range want {
			if !slices.ContainsFunc(losses, func(l loss) bool { return l.Of == r.partition && l.First <= r.offset && r.offset <= l.Last }) {
				t.Errorf("%s: %v is not in the account %+v", files, r, losses)
			}
		}
		if slices.ContainsFunc(losses, func(l loss) bool { return l.Committed > 0 }) {
			t.Errorf("%s: nothing committed was lost, but got %+v", files, losses)
		}
	}
}

type record struct {
	partition string
	offset    int
}

func sorted(all []record) []record {
	return slices.SortedFunc(slices.Values(all), func(a, b record) int { return cmp.Or(cmp.Compare(a.partition, b.partition), a.offset-b.offset) })
}

// missed returns the acknowledged records outside of transactions that the last consumer did not read.
// It shares no code with tracecheck.
func missed(t *testing.T, history string) (all []record) {
	text, err := os.ReadFile(history)
	if err != nil {
		t.Fatal(err)
	}
	before, final, _ := strings.Cut(string(text), `"process":"final"`)
	for line := range strings.Lines(before) {
		var op struct{ Value [][3]any }
		if !strings.Contains(line, `"f":"send"`) {
			continue
		}
		if err := json.Unmarshal([]byte(line), &op); err != nil {
			t.Fatal(err)
		}
		for _, send := range op.Value {
			if pair, acknowledged := send[2].([]any); acknowledged && !strings.Contains(final, fmt.Sprintf("[%v,%v]", pair...)) {
				all = append(all, record{send[1].(string), int(pair[0].(float64))})
			}
		}
	}
	if len(all) == 0 {
		t.Fatal("the scenario lost nothing")
	}
	return all
}

// verdict is the part of a JSON report that these tests look at.
type verdict struct {
	Trace    string
	Data     struct{ Losses []loss }
	Findings []struct{ Class string }
	Coverage []coverage
}

type coverage struct {
	Rule     string
	Verified int
}

type loss struct {
	Of                               string
	First, Last, Committed, Doubtful int
	Acknowledged                     []struct{ Offset int }
}

// healthy checks some files of a recording, which must break no rule. It returns the report about the data.
func (c *checker) healthy(t *testing.T, folder, patterns string) (v verdict) {
	t.Helper()
	cmd := exec.Command("sh", "-c", `"$0" check -o json `+patterns, c.binary)
	var summary strings.Builder
	cmd.Dir, cmd.Stderr = folder, &summary
	out, err := cmd.Output()
	var report struct{ Traces []verdict }
	if err != nil && exitCode(err) != 4 || json.Unmarshal(out, &report) != nil { // a quiet quorum exercises too few rules
		t.Fatalf("%s: %v\n%s", patterns, err, &summary)
	}
	for _, trace := range report.Traces {
		for _, f := range trace.Findings {
			if f.Class == "inconclusive" {
				t.Errorf("%s:\n%s", patterns, &summary)
			}
		}
		// The metadata log has an account of its own if it shows an unclean election. That of the partitions comes later.
		if v.Data.Losses == nil || len(v.Data.Losses) == 0 && trace.Data.Losses != nil {
			v = trace
		}
	}
	return v
}

// verified demands that each of some rules had something to check.
func (v verdict) verified(t *testing.T, rules string) {
	t.Helper()
	for rule := range strings.FieldsSeq(rules) {
		if !slices.ContainsFunc(v.Coverage, func(c coverage) bool { return c.Rule == rule && c.Verified > 0 }) {
			t.Errorf("%s: %s was not exercised", v.Trace, rule)
		}
	}
}
