package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/states"
	"github.com/tracecheck/tracecheck/replay"
)

// Held is what data folders, backups and status output show of what the servers hold.
type Held struct {
	Alone    bool   // there are no logs beside them
	Settled  bool   // enough was compared for a pass
	Headline string // what agrees if so, and otherwise why not
	Unread   string // what could not be read, and why; usually empty

	Databases   []*states.Database // that were compared; they can no longer be read
	Differences []states.Difference

	Disks []string // the paths of the data folders and backups
}

// besideLogs names the data folders and backups after the logs of a trace, unless the folder of the logs holds them all.
func (r *Report) besideLogs() string {
	elsewhere := func(path string) bool { return r.Folder == "" || !strings.HasPrefix(path, r.Folder) }
	if r.Held == nil || r.Held.Alone || !slices.ContainsFunc(r.Held.Disks, elsewhere) {
		return ""
	}
	return " and " + prose.Thousands(len(r.Held.Disks)) + prose.Choose(len(r.Held.Disks), " data directory or snapshot", " data directories or snapshots")
}

// whoDiffers begins the headline with the server whose data differs, if that is the first violation. The story below it
// is about the logs, and may be harmless.
func (r *Report) whoDiffers() string {
	f := r.worst()
	if r.Held == nil || r.Held.Alone || f == nil || f.class() != violation || f.Rule.ID != "I09" {
		return ""
	}
	who, _, _ := strings.Cut(f.labelled(f.Message), ": ")
	return who
}

// withoutLogs reports whether the trace has only data folders, backups or status output.
func (r *Report) withoutLogs() bool { return r.Held != nil && r.Held.Alone }

// dataOutcome returns the headline if no finding and no log has one; otherwise "".
func (r *Report) dataOutcome() string {
	switch verdict := r.Summary.Verdict; {
	case r.Held == nil:
		return ""
	case verdict == replay.DamagedInput && r.Held.Unread != "":
		return "no violation in what could be read; " + r.Held.Unread
	case r.Held.Alone && len(r.Findings) == 0:
		return r.Held.Headline
	}
	return ""
}

// unreadData says what could not be read, unless the headline has.
func (w *writer) unreadData(r *Report) {
	if r.Held != nil && r.Summary.Verdict != replay.DamagedInput {
		w.field("unread", r.Held.Unread)
	}
}

// incomplete says why some input was not read to its end; it is empty if all was.
func (r *Report) incomplete() string {
	if r.Held == nil {
		return r.Incomplete
	}
	return cmp.Or(r.Incomplete, r.Held.Unread)
}

func (r *Report) differences() []differenceDocument {
	if r.Held == nil || len(r.Held.Differences) == 0 {
		return nil
	}
	return differenceDocuments(r.Held.Differences)
}
