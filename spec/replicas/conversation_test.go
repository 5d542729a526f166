package replicas_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/replicas"
)

// TestConversations plays the conversations of testdata. Below "given" stand the batches of a partition, the number of the broker
// that has them first:
//
//	1  10-14 in 2                       offsets 10 to 14, of leader epoch 2
//	1  10-14 in 2 of 4/0 seq 20         of producer 4 in epoch 0, the first with sequence 20; with "txn" transactional
//	1  15 in 2 commit 4/1               the marker that ends a transaction of producer 4 with epoch 1; or abort
//	1  index 4:10-15                    the transaction index of the segment that ends here
//	1  lists 3 from 20                  leader-epoch-checkpoint, and
//	1  snapshot 20: 4/0 seq 24 open 10  a producer snapshot; these two belong before the batches
//
// Beside "given" stands what is known of the topic: compacted, never (it was compacted), old (the records are).
func TestConversations(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			p := &replicas.Partition{Name: "a-0", Fresh: 1, Compacted: d.HasArg("compacted"), Uncompacted: d.HasArg("never")}
			if d.HasArg("old") {
				p.Fresh = 1000
			}
			for _, line := range strings.Split(d.Input, "\n") {
				say(t, p, line)
			}
			return told(p.Finish())
		})
	})
}

var (
	batchLine    = regexp.MustCompile(`^(\d+)-?(\d*) in (\d+)(?: (of|commit|abort) (\d+)/(\d+))?(?: seq (\d+))?( txn)?( crc)?( empty| thinned)?$`)
	indexLine    = regexp.MustCompile(`^index(?: (\d+):(\d+)-(\d+))?$`)
	listLine     = regexp.MustCompile(`^lists (\d+) from (\d+)$`)
	snapshotLine = regexp.MustCompile(`^snapshot (\d+): (\d+)/(\d+) seq (-?\d+) open (-?\d+)$`)
)

func say(t *testing.T, p *replicas.Partition, line string) {
	who, what, _ := strings.Cut(line, " ")
	copy := int(number(who)) - 1
	for len(p.Copies) <= copy {
		p.Copies = append(p.Copies, &replicas.Copy{Name: fmt.Sprintf("broker %d", len(p.Copies)+1)})
	}
	c := p.Copies[copy]
	what = strings.TrimSpace(what)
	if m := batchLine.FindStringSubmatch(what); m != nil {
		b := &replicas.Batch{Base: number(m[1]), Last: number(m[1]), Epoch: int32(number(m[3])), Count: 1, Producer: -1, Time: 1}
		if m[2] != "" {
			b.Last = number(m[2])
			b.Count = int32(b.Last - b.Base + 1)
		}
		if m[4] != "" {
			b.Kind = map[string]replicas.Kind{"of": replicas.Data, "commit": replicas.Commit, "abort": replicas.Abort}[m[4]]
			b.Producer, b.ProducerEpoch = number(m[5]), int16(number(m[6]))
		}
		b.Sequence, b.Transactional = int32(number(m[7])), m[8] != ""
		if m[9] != "" {
			b.CRC = 1
		}
		switch m[10] {
		case " empty":
			b.Count = 0
		case " thinned":
			b.Count--
		}
		p.See(copy, b)
	} else if m := indexLine.FindStringSubmatch(what); m != nil {
		var index []replicas.Aborted
		if m[1] != "" {
			index = append(index, replicas.Aborted{Producer: number(m[1]), First: number(m[2]), Last: number(m[3])})
		}
		p.Indexed(copy, index, 1<<40)
	} else if m := listLine.FindStringSubmatch(what); m != nil {
		c.Listed = append(c.Listed, replicas.Epoch{Epoch: int32(number(m[1])), Start: number(m[2])})
	} else if m := snapshotLine.FindStringSubmatch(what); m != nil {
		r := replicas.Remembered{Producer: number(m[2]), Epoch: int16(number(m[3])), Sequence: int32(number(m[4])), Open: number(m[5])}
		c.Snapshots = append(c.Snapshots, replicas.Snapshot{At: number(m[1]), Producers: []replicas.Remembered{r}})
	} else {
		require.Fail(t, "this says nothing", "%q", line)
	}
}

func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

func told(r *replicas.Result) string {
	var out strings.Builder
	for _, b := range r.Breaches {
		fmt.Fprintf(&out, "%s %s\n", b.Rule.ID, b.Message)
		for _, e := range b.Why {
			_, at := replicas.Split(e.Ref)
			fmt.Fprintf(&out, "  offset %d: %s %s\n", at, e.Server, e.What)
		}
	}
	for _, d := range r.Departed {
		fmt.Fprintf(&out, "broker %d has offsets %d to %d, which broker %d does not have\n", d.Copy+1, d.From, d.To-1, d.Leader+1)
	}
	if out.Len() == 0 {
		return "right\n"
	}
	return out.String()
}

// TestEveryRuleIsShown: each rule is broken in a conversation.
func TestEveryRuleIsShown(t *testing.T) {
	var all []string
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string {
			all = append(all, d.Expected)
			return d.Expected
		})
	})
	for _, r := range replicas.Rules {
		require.True(t, slices.ContainsFunc(all, func(text string) bool { return strings.Contains("\n"+text, "\n"+r.ID+" ") }), "%s %s", r.ID, r.Name)
	}
}
