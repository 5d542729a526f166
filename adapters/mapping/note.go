package mapping

import (
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/spec"
)

// notes are the values of the key note, which adds a line to the story.
var notes = map[string]spec.NoteKind{
	"refuses": spec.Refuses, "log-is-older": spec.LogIsOlder, "hears-leader": spec.HearsLeader, "quorum-lost": spec.QuorumLost,
	"hands-over": spec.HandsOver, "asked-to-lead": spec.AskedToLead, "hears-newer": spec.HearsNewer, "hears-later": spec.HearsLater, "leads": spec.LeadsTerm,
	"shuts-down": spec.ShutsDown, "stopped": spec.HasStopped, "remark": spec.HarnessRemark,
	"campaigns": spec.Campaigns, "cannot-reach": spec.CannotReach, "loses-leader": spec.LosesLeader, "no-majority": spec.NoMajority,
	"lags": spec.Lags, "starts-empty": spec.StartsEmpty, "trouble": spec.Trouble, "says": spec.Says,
}

// fillNote fills in the note of a row. A remark has no server: its text is the value called text, or else the whole
// message.
func (d *decoder) fillNote(r *parsedLine, a *spec.Action) {
	kind := notes[r.row.Note.Value]
	if kind == spec.NoNote {
		return
	}
	group := d.groups.Get(string(r.group), d.mapping.profile, d.mapping.shows)
	a.Group, a.Server = group.Index, group.Server(r.server)
	n := &a.Note
	*n = spec.Note{Kind: kind, Peer: group.Server(d.value(r, r.row.peer)), Text: string(d.value(r, r.row.text))}
	n.Term, _ = number(d.value(r, r.row.term))
	n.Has, _ = number(d.value(r, r.row.has))
	n.Of, _ = number(d.value(r, r.row.of))
	n.ByTerm = kind == spec.LogIsOlder
	took := strings.ToLower(strings.TrimPrefix(string(d.value(r, r.row.took)), "PT")) // as Java writes it
	if took, err := time.ParseDuration(took); err == nil {
		n.Took = took.Nanoseconds()
	}
	if kind == spec.HarnessRemark {
		if n.Text = string(d.lookup(r, "text")); n.Text == "" {
			n.Text = string(r.record)
		}
	}
}
