package clients_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/clients"
	"github.com/tracecheck/tracecheck/spec/partitions"
	"github.com/tracecheck/tracecheck/spec/replicas"
)

// TestConversations plays histories of one partition. "given" may be followed by durable, uncompacted and unnumbered.
//
//	p ok send 4:7 acks=all     client p sends value 7 and gets offset 4; 4:@100 is a stamp, and ?:7 has no offset
//	p fail send 4:7 txn        the same in a transaction that is aborted
//	c ok poll 4:7 5:8          client c reads two records; options are committed, uncommitted, group and txn
//	c ok assign                also subscribe and commit
//	gap                        lines are missing
//	disk 7 t8 abort - safe     the disk from offset 0 on: a value, one in a transaction, a marker, and nothing;
//	                           safe says that all elections were clean, and dead that nothing is known to be committed
func TestConversations(t *testing.T) {
	all := ""
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			h := &clients.History{Durable: d.HasArg("durable"), Uncompacted: d.HasArg("uncompacted")}
			for i, line := range strings.Split(d.Input, "\n") {
				switch words := strings.Fields(line); words[0] {
				case "gap":
					h.Gap()
				case "disk":
					disk(h, words[1:], spec.Ref(i+1))
				default:
					op := operation(words)
					op.Ref, op.Numbered = spec.Ref(i+1), !d.HasArg("unnumbered")
					h.See(op)
				}
			}
			out := show(h.Finish())
			all += out
			return out
		})
	})
	for _, r := range clients.Rules {
		require.Contains(t, all, r.ID+" ", "no conversation breaks this rule")
	}
}

func operation(words []string) *clients.Op {
	op := &clients.Op{
		Client: words[0], Outcome: clients.Outcome(slices.Index([]string{"invoke", "ok", "fail", "info"}, words[1])),
		Kind:          map[string]clients.Kind{"assign": clients.Assign, "subscribe": clients.Move, "commit": clients.Commit}[words[2]],
		Transactional: spec.Fails,
	}
	for _, word := range words[3:] {
		switch word {
		case "txn":
			op.Transactional, op.Acks = spec.Holds, "all"
		case "acks=1", "acks=all":
			op.Acks = word[len("acks="):]
		case "committed", "uncommitted":
			op.ReadCommitted = spec.Is(word == "committed")
		case "group":
			op.Group = "g"
		default:
			offset, value, _ := strings.Cut(strings.Replace(word, "?", "-1", 1), ":")
			r := clients.Record{Partition: "a-0"}
			r.Offset, _ = strconv.ParseInt(offset, 10, 64)
			if value[0] == '@' {
				r.Value.Time, _ = strconv.ParseInt(value[1:], 10, 64)
			} else {
				r.Value.Text = value
			}
			op.Sends = append(op.Sends, r)
		}
	}
	if words[2] == "poll" {
		op.Polls, op.Sends = []clients.Poll{{Partition: "a-0", Records: op.Sends}}, nil
	}
	return op
}

func disk(h *clients.History, words []string, ref spec.Ref) {
	d := &clients.Disk{Broker: "broker 1", At: func(int64) spec.Ref { return ref }, High: 100, Compacted: slices.Contains(words, "-")}
	switch words[len(words)-1] {
	case "safe":
		d.Safe, words = 1, words[:len(words)-1]
	case "dead":
		d.Safe, d.High, words = 1, 0, words[:len(words)-1]
	}
	d.Uncompacted = !d.Compacted
	h.Compare("a-0", d)
	for i, word := range words {
		r := clients.Stored{Offset: int64(i), Value: []byte(strings.TrimPrefix(word, "t")), Producer: -1}
		r.Kind = map[string]replicas.Kind{"abort": replicas.Abort, "commit": replicas.Commit}[word]
		if word[0] == 't' || r.Kind != replicas.Data {
			r.Producer = 4
		}
		if word != "-" {
			d.See(&r)
		}
	}
}

func show(r *clients.Result) (out string) {
	for _, b := range r.Breaches {
		out += b.Rule.ID + " " + b.Message + "\n"
		for _, e := range b.Why {
			out += fmt.Sprintf("  line %d: %s %s\n", e.Ref, e.Server, e.What)
		}
		if b.Doubtful {
			out += "  or " + b.Help + "\n"
		}
	}
	var ledger partitions.Ledger
	ledger.Heard(&r.Clients)
	for _, l := range ledger.Account().Losses {
		out += "loss: " + l.Message + "\n"
	}
	for _, note := range append(r.Notes, ledger.Account().Unknown...) {
		out += "note: " + note + "\n"
	}
	if out == "" {
		return "right\n"
	}
	return out
}
