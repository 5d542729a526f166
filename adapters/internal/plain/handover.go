package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/entry"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Events that show their voters go to the reader of states once those change. This file keeps what that reader must know of their commands.

// Commands is what the events of a group have shown of those.
type Commands struct {
	Listed  entry.Copies // the first copies in whole logs
	Created entry.Copies // on each ClientRequest that lists no log

	AppliesEach     bool // an Apply has had a command
	AppliesAsLogged bool // one has had that of its entry, in the same form
}

func (d *decoder) Commands(group string) Commands {
	j := d.at(group)
	all := Commands{Listed: j.c.copies, Created: j.c.created, AppliesEach: j.contents.applyForm != form{}, AppliesAsLogged: j.c.appliesAsStated}
	j.c.copies, j.c.created = entry.Copies{}, entry.Copies{}
	if j.contents.hasOwnHashes {
		all.Listed.NoteUnknownContents()
	}
	return all
}

// hasCommandBesideVoters reports whether a line has the keys of both, as the reader of states takes them.
func (l *line) hasCommandBesideVoters() bool {
	return l.configPath != "" && l.hasDocumentedCommand() && l.hasCommand()
}

// keepCreated takes the entry e of a ClientRequest. A whole log knows better how that is written.
func (d *decoder) keepCreated(e spec.Entry) {
	if l := d.l; l.hasCommandBesideVoters() && !l.has(names.Log) && e.Kind == spec.Command {
		d.c.created.Note(e, new(d.contentsOf(`{"command":`+l.text(names.Command)+"}")))
	}
}

// keepApplied takes an Apply of the entry at an index.
func (d *decoder) keepApplied(index uint64) {
	if c := d.c; d.l.hasCommandBesideVoters() && !c.appliesAsStated {
		hash := d.hashAsState(d.l)
		c.appliesAsStated = hash != entry.HashOfNoOps && (hash == c.copies.At(index).Hash() || hash == c.created.At(index).Hash())
	}
}
