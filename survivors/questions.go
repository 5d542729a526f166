package survivors

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// A question takes the place of advice that would rest on something which was left out, and which the operator can supply.
// Each of its commands gets an answer without that question.
type question struct {
	headline string
	steps    []string
}

// openQuestion returns what must be settled before a new cluster can be advised, or nil. A majority needs no other disk.
func (r *Result) openQuestion() *question {
	left := r.omissions()
	hasLog := func(d *Disk) bool { return len(d.Log) > 0 || d.Term > 0 }
	switch {
	case r.Majority, r.Histories != nil, r.undecided(), len(r.Conflicts) > 0:
		return nil
	case left.First(assume.Unchecked) != "":
		return r.askForStores()
	case len(r.withoutLog()) > 0 && !slices.ContainsFunc(r.Disks, hasLog):
		return r.askForLogs()
	case left.First(assume.Undecided) != "" && r.idsDecide():
		return r.askForIDs()
	}
	return nil
}

func (r *Result) askForStores() *question {
	unread := r.unread()
	q := &question{
		headline: "The log of " + prose.List(names(unread)) + " was not read, so these disks cannot tell what to do.",
		steps:    []string{"Find out with the program's own tools where each log ends."},
	}
	if others := filter(without(r.all(), unread...), (*Disk).holdsAnything); len(others) > 0 {
		q.steps = append(q.steps, "If the logs that were not read have nothing that the other disks lack, leave them out: `"+command(arguments(others...))+"`.")
	}
	return q
}

func (r *Result) askForLogs() *question {
	var withLogs, meanings, databases []string
	for i, d := range r.withoutLog() {
		placeholder := fmt.Sprint("WAL-DIR-", i+1)
		withLogs = append(append(withLogs, arguments(d)...), placeholder)
		meanings = append(meanings, placeholder+" stands for that directory of "+advice.Prose(d.Name)+".")
		if d.Data != nil {
			databases = append(databases, advice.Path(d.DataPath))
		}
	}
	withLogs = append(withLogs, arguments(without(r.all(), r.withoutLog()...)...)...)
	lost := "If the logs are lost, look for a backup."
	if states := append(databases, arguments(r.Backups...)...); len(states) > 0 {
		lost = "If the logs are lost, compare what is left, which may lack the last writes: `" + command(states) + "`."
	}
	return &question{
		headline: "The write-ahead log of " + prose.List(names(r.withoutLog())) + " is not here. Does etcd run with --wal-dir?",
		steps: []string{
			"If etcd runs with --wal-dir, name each such directory after its data directory: `" + command(withLogs) + "`. " + strings.Join(meanings, " ") +
				" Leave out one that is lost.",
			lost,
		},
	}
}

func (r *Result) askForIDs() *question {
	var stated, meanings []string
	for i, d := range r.unidentified() {
		placeholder := fmt.Sprint("ID-", i+1)
		stated = append(stated, "--node", placeholder+"="+d.Path)
		meanings = append(meanings, placeholder+" stands for the id of "+advice.Prose(d.Name)+".")
	}
	line := command(append(stated, arguments(without(r.all(), r.unidentified()...)...)...))
	return &question{
		headline: "These disks do not show whether they are a majority. What is the member id of " + prose.List(names(r.unidentified())) + "?",
		steps:    []string{"Look up each id in the server's configuration or its log, and state it: `" + line + "`. " + strings.Join(meanings, " ")},
	}
}
