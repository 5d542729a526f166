package plain

import (
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A leader sends the same entries to each follower, and the line of each receipt repeats them. This file parses such a list only once.

// recentLists has the entries of the last few requests.
type recentLists struct {
	all    [8]parsedList
	oldest int
}

// parsedList is the JSON of some entries, and what [decoder.list] has made of it.
type parsedList struct {
	text    []byte
	under   listRules
	entries []spec.Entry
}

// listRules is all that the entries of a request depend on, apart from their text. Reading a list may change it.
type listRules struct {
	cluster     *cluster
	conventions conventions.Value
	contents    contents
}

// longestRecentList bounds the bytes of a [parsedList.text].
const longestRecentList = 16 << 10

func (d *decoder) listRules() listRules { return listRules{d.c, d.c.Conventions, d.contents} }

// entriesOfRequest is [decoder.list] for the entries on a line with a request.
func (d *decoder) entriesOfRequest() []spec.Entry {
	text, rules, recent := d.l.text(names.Entries), d.listRules(), &d.recentLists
	if known := recent.find(text); known != nil && known.under == rules {
		d.entries = append(d.entries[:0], known.entries...)
		return d.entries
	}
	entries := d.list(names.Entries)
	hasNoEffect := d.listRules() == rules && len(d.mistakes.List) == 0 // so reading it again would have none
	if hasNoEffect && len(text) <= longestRecentList {
		recent.add(text, rules, entries)
	}
	return entries
}

// countOfRequest is [line.countOfEntries] for a line with a request.
func (d *decoder) countOfRequest() uint64 {
	if known := d.recentLists.find(d.l.text(names.Entries)); known != nil {
		return max(d.l.number[names.Count], uint64(len(known.entries)))
	}
	return d.l.countOfEntries()
}

// find returns the list with a text, or nil.
func (r *recentLists) find(text string) *parsedList {
	for i := range r.all {
		if jsonline.View(r.all[i].text) == text {
			return &r.all[i]
		}
	}
	return nil
}

// add takes the place of the oldest list, and reuses its memory.
func (r *recentLists) add(text string, rules listRules, entries []spec.Entry) {
	p := &r.all[r.oldest]
	p.text, p.under, p.entries = append(p.text[:0], text...), rules, append(p.entries[:0], entries...)
	r.oldest = (r.oldest + 1) % len(r.all)
}
