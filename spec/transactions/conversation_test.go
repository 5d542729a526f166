package transactions_test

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
	"github.com/tracecheck/tracecheck/spec/transactions"
)

// TestConversations plays the conversations of testdata. Below "given" stand the records of a coordinator, and what is in the
// partitions, each with its second:
//
//	10 t Ongoing 4/7 a b     at second 10, transactional id t is at Ongoing, with producer 4 in epoch 7 and partitions a and b
//	30 a commit 4/8 of 7     partition a has a COMMIT marker of producer 4 with epoch 8; the data are of epoch 7
//	30 a open 4/7            a transaction of producer 4 is open in partition a
//	a compacted              the log cleaner works on partition a, and has removed something
//	a uncleaned              the log cleaner works on partition a, and has removed nothing yet
//	live                     the partitions of a running cluster are read from now on
//	gap                      records were compacted away
func TestConversations(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string { return play(t, d.Input) })
	})
}

var (
	recordLine = regexp.MustCompile(`^(\d+) (\w+) (Empty|Ongoing|Prepare\w+|Complete\w+) (\d+)/(\d+)((?: \w+)*)$`)
	markerLine = regexp.MustCompile(`^(\d+) (\w+) (commit|abort|open) (\d+)/(\d+)(?: of (\d+))?$`)
	states     = []string{"Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"}
)

func play(t *testing.T, input string) string {
	join := &transactions.Join{}
	c := join.Coordinator(0, "__transaction_state-0")
	offset := int64(0)
	parts, order := map[string]*replicas.Written{}, []string{"__transaction_state-0"}
	for _, line := range strings.Split(input, "\n") {
		if m := recordLine.FindStringSubmatch(line); m != nil {
			join.See(c, &transactions.Record{
				Offset: offset, ID: m[2], State: transactions.State(slices.Index(states, m[3])), Producer: number(m[4]), Epoch: int16(number(m[5])),
				Partitions: strings.Fields(m[6]), Started: number(m[1]) * 1000, Updated: number(m[1]) * 1000,
			})
			offset++
		} else if m := markerLine.FindStringSubmatch(line); m != nil {
			p := parts[m[2]]
			if p == nil {
				p = &replicas.Written{Producers: map[int64]*replicas.Transactional{}}
				parts[m[2]], order = p, append(order, m[2])
			}
			w := p.Producers[number(m[4])]
			if w == nil {
				w = &replicas.Transactional{Open: -1, Whole: true}
				p.Producers[number(m[4])] = w
			}
			at := number(m[1])
			if m[3] == "open" {
				w.Open, w.Epoch = at, int16(number(m[5]))
				continue
			}
			e := replicas.Ended{Offset: at, Epoch: int16(number(m[5])), Data: -1, Commit: m[3] == "commit"}
			if m[6] != "" {
				e.Data = int16(number(m[6]))
			}
			w.Ended = append(w.Ended, e)
			if p.First == 0 {
				p.First = at*1000 + 1
			}
			for _, other := range p.Producers {
				if other.Open >= 0 && other.OpenBy == 0 {
					other.OpenBy = at * 1000
				}
			}
			p.Last, p.LastMarker = at*1000, at
		} else if name, ok := strings.CutSuffix(line, " compacted"); ok {
			parts[name].Compacted = true
		} else if name, ok := strings.CutSuffix(line, " uncleaned"); ok {
			parts[name].Compacted, parts[name].Whole = true, true
		} else if line == "live" {
			c.Before = offset
		} else if line == "gap" {
			offset++
		} else {
			require.Fail(t, "this says nothing", "%q", line)
		}
	}
	for i, name := range order[1:] {
		join.Add(i+1, name, parts[name])
	}
	breaches, _ := join.Finish()
	var out strings.Builder
	for _, b := range breaches {
		fmt.Fprintf(&out, "%s %s\n", b.Rule.ID, b.Message)
		for _, e := range b.Why {
			part, at := join.Place(e.Ref)
			fmt.Fprintf(&out, "  %s offset %d: %s\n", order[part], at, e.What)
		}
	}
	if out.Len() == 0 {
		return "right\n"
	}
	return out.String()
}

func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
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
	for _, r := range transactions.Rules {
		require.True(t, slices.ContainsFunc(all, func(text string) bool { return strings.Contains("\n"+text, "\n"+r.ID+" ") }), "%s %s", r.ID, r.Name)
	}
}
