package mapping

import (
	"bytes"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec"
)

// notes are the values of the key note, which adds a line to the story.
var notes = map[string]spec.NoteKind{
	"refuses": spec.Refuses, "log-is-older": spec.LogIsOlder, "hears-leader": spec.HearsLeader, "quorum-lost": spec.QuorumLost,
	"hands-over": spec.HandsOver, "asked-to-lead": spec.AskedToLead, "hears-newer": spec.HearsNewer, "hears-later": spec.HearsLater, "leads": spec.LeadsTerm,
	"shuts-down": spec.ShutsDown, "stopped": spec.HasStopped, "remark": spec.HarnessRemark,
	"campaigns": spec.Campaigns, "cannot-reach": spec.CannotReach, "loses-leader": spec.LosesLeader, "no-majority": spec.NoMajority,
	"lags": spec.Lags, "starts-empty": spec.StartsEmpty, "trouble": spec.Trouble, "says": spec.Says,

	"process-starts": spec.ProcessStarts, "dies": spec.Dies, "finds-no-data": spec.FindsNoData, "recovers": spec.Recovers,
	"forced": spec.Forced, "removes": spec.Removes, "adds": spec.Adds, "reaches": spec.Reaches, "leaderless": spec.Leaderless,
	"asks-first": spec.AsksFirst, "slow-disk": spec.SlowDisk, "overdue": spec.Overdue, "misconfigured": spec.Misconfigured,
	"finds-clean-stop": spec.FindsCleanStop, "finds-crash": spec.FindsCrash,
	"restored": spec.Restored, "rolls-back": spec.RollsBack, "suspends": spec.Suspends, "resumes": spec.Resumes,
}

// note is the compiled note of a row.
type note struct {
	kind                spec.NoteKind
	text, has, of, took value
	next                string
	within              time.Duration
	ofProcess           bool // on a line without a group, it is about the process that writes the log
}

func (l *line) compileNote() (n note, err error) {
	kind, known := notes[l.Note.Value]
	if !known && l.Note.Value != "" {
		return n, l.Note.Errorf("unknown note %q; expected one of %s", l.Note.Value, keys(notes))
	}
	needsText := kind == spec.Trouble || kind == spec.Says || kind == spec.Misconfigured
	if needsText && l.Text.Value == "" {
		return n, l.Note.Errorf("the key text is missing: write the sentence for the story, without the server's name at its start")
	}
	if l.About.Value != "" && l.About.Value != "process" {
		return n, l.About.Errorf("about can only be process")
	}
	n = note{
		kind: kind, ofProcess: kind >= spec.ProcessStarts || l.About.Value != "", next: l.Next.Value,
		text: bind("text", l.Text), has: bind("has", l.Has), of: bind("of", l.Of), took: bind("took", l.Took),
	}
	if l.Within.Value == "" {
		return n, nil
	}
	if n.within, err = time.ParseDuration(l.Within.Value); err != nil || n.within <= 0 {
		return n, l.Within.Errorf("within is a duration, such as 4s")
	}
	return n, nil
}

// fillNote fills in the note of a row. A remark has no server: its text is the value called text, or else the whole
// message.
func (d *decoder) fillNote(r *parsedLine, a *spec.Action) {
	says := &r.row.note
	mayBeAnother := r.unnamed && d.writer.changed != 0 // so an empty disk is no sign that the earlier one was lost
	if says.kind == spec.NoNote || says.kind == spec.FindsNoData && mayBeAnother {
		return
	}
	n := &a.Note
	*n = spec.Note{Kind: says.kind, Text: string(d.value(r, says.text)), Next: says.next, Within: says.within.Nanoseconds()}
	if says.text.variable || says.text.template != nil { // it quotes the line
		n.Text = adapters.Clipped(n.Text)
	}
	n.NoGoodbye = says.kind == spec.ProcessStarts && !d.mapping.showsGoodbyes
	if peer := d.value(r, r.row.peer); says.ofProcess && r.unnamed && len(r.group) == 0 && !r.row.acts {
		n.Other = string(peer)
	} else {
		group := d.groupOf(r)
		a.Group, a.Server = group.Index, d.serverOf(r, group)
		n.Peer = group.Server(peer)
	}
	n.Term, _ = number(d.value(r, r.row.term))
	n.Has, n.Of = count(d.value(r, says.has)), count(d.value(r, says.of))
	n.ByTerm = says.kind == spec.LogIsOlder
	took := strings.ToLower(strings.TrimPrefix(string(d.value(r, says.took)), "PT")) // as Java writes it
	if took, err := time.ParseDuration(took); err == nil {
		n.Took = took.Nanoseconds()
	}
	if says.kind == spec.HarnessRemark {
		if n.Text = string(d.lookup(r, "text")); n.Text == "" {
			n.Text = string(r.record)
		}
	}
}

// count reads a number that may have commas between its thousands. It is 0 if there is none.
func count(text []byte) uint64 {
	n, _ := number(bytes.ReplaceAll(text, []byte(","), nil))
	return n
}
