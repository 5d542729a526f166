package recording_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/adapters/recording"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// readings says what the reader makes of each line of a file.
func readings(t *testing.T, path string, o check.Options, isMember bool) (all []string) {
	adapter, groups := &native.Adapter, &spec.Groups{WholeRun: o.WholeRun, Voters: o.Voters}
	if o.Adapter != nil {
		adapter = o.Adapter.Adapter
	}
	d := recording.Around(adapter.New(groups))
	if isMember {
		d.(adapters.Member).Member("a")
	}
	for i, line := range readLines(t, path) {
		var a spec.Action
		d = recording.Around(d)
		out := d.Decode(&ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+1))}, &a)
		text := "(" + out.Why + ")"
		if out.Verdict == adapters.Checked {
			text = describeAction(&a, groups.List[a.Group])
		}
		for _, m := range out.Mistakes {
			text += " ? " + m.Text
		}
		if out.Warn != nil {
			text += " ! " + out.Warn.Name
		}
		if tick, has := d.(adapters.Clocked).Clock(); has {
			text += fmt.Sprint(" at ", tick)
		}
		all = append(all, text)
	}
	return all
}

func describeAction(a *spec.Action, g *spec.Group) string {
	c, words := &a.After, []string{fmt.Sprintf("%s(%s)", a.Name(), g.NameOf(a.Server))}
	say := func(is bool, format string, args ...any) {
		if is {
			words = append(words, fmt.Sprintf(format, args...))
		}
	}
	say(a.Own != nil, "among the calls")
	say(g.Name != "", "in %s", g.Name)
	say(c.Has&spec.HasRole != 0, "%s", c.Role)
	say(c.Has&spec.HasTerm != 0, "term=%d", c.CurrentTerm)
	say(c.Has&spec.HasVote != 0, "vote=%s", g.NameOf(c.VotedFor))
	say(c.Has&spec.HasLastIndex != 0, "log=%s", c.Last())
	say(c.LastIndex == 0 && c.Has&spec.HasLastTerm != 0, "lastTerm=%d", c.LastTerm)
	say(c.Has&spec.HasCommit != 0, "commit=%d", c.CommitIndex)
	say(c.Has&spec.HasApplied != 0, "applied=%d", c.AppliedIndex)
	say(c.Has&spec.HasSnapshot != 0, "snapshot=%d@%d", c.SnapshotIndex, c.SnapshotTerm)
	say(c.Has&spec.HasConfig != 0, "with a config")
	for _, e := range a.Entries {
		say(true, "[%d@%d%s]", e.Index, e.Term, map[bool]string{true: " compared"}[e.HasHash])
	}
	say(a.Seq != 0, "seq=%d", a.Seq)
	say(a.Flags&spec.LinesLost != 0, "after lost lines")
	say(a.Flags&spec.Undated != 0, "perhaps old")
	say(g.Profile.BootstrapTerm != 0, "bootstrapTerm=%d", g.Profile.BootstrapTerm)
	return strings.Join(words, " ")
}
