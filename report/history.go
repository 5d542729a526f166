package report

import (
	"fmt"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// History is what the clients of a register, a key-value store or a set were told.
type History struct {
	Alone  bool   `json:"-"` // there are no logs beside it
	Source string `json:"source"`
	Model  string `json:"model"` // such as "independent registers"

	NoModel bool `json:"-"` // no model knows any of its operations, so Model means nothing

	Operations uint64 `json:"operations"`
	Keys       uint64 `json:"keys"`

	// Undecided says which keys could not be judged, and why: "key 3: no model knows the operation incr (line 7)".
	Undecided []string `json:"undecided,omitempty"`

	// Bars are the operations in the order of their calls, and Files their files. Only a page needs them, so they may be empty.
	Bars  []Bar    `json:"-"`
	Files []string `json:"-"`
}

// Bar is an operation as the page draws it.
type Bar struct {
	Operation
	Key     string `json:"key,omitempty"`
	Outcome string `json:"outcome"`        // "ok", "fail" or "info"
	File    int    `json:"file,omitempty"` // in [History.Files]

	// From and To number its call and its end among those of all bars, in the order that was judged.
	From int `json:"from"`
	To   int `json:"to"`
}

// Operation is one of the operations that prove a finding about a history.
type Operation struct {
	Number  int    `json:"-"` // tells it from the others of its history
	Client  string `json:"client"`
	Server  string `json:"server,omitempty"` // that it went to, as the history says or the number of the client suggests
	Text    string `json:"text"`             // "writes 2"
	Culprit bool   `json:"culprit"`          // its result is the one that cannot be
	Unknown bool   `json:"outcomeUnknown"`

	CallLine uint64 `json:"callLine"`
	EndLine  uint64 `json:"endLine,omitempty"` // 0 if it never ended

	// Call and End are in nanoseconds since 1970; 0 if that is not known.
	Call int64 `json:"call,omitempty"`
	End  int64 `json:"end,omitempty"`
}

// String says what was checked: "120 operations on 4 keys, as independent registers".
func (h *History) String() string {
	text := prose.Plural(h.Operations, "operation")
	if h.Keys > 1 {
		text += " on " + prose.Plural(h.Keys, "key")
	}
	if h.NoModel {
		return text
	}
	return text + ", as " + h.Model
}

// historyOutcome returns the headline if the history decides it and no finding does; otherwise "".
func (r *Report) historyOutcome() string {
	h, s := r.History, r.Summary
	switch {
	case h == nil:
	case s.Verdict == replay.Inconclusive && s.Open == 0 && s.Doubt.Why == "" && len(h.Undecided) > 0:
		return "the history cannot be judged: " + h.Undecided[0]
	case s.Verdict == replay.Conforms && h.Alone:
		return "linearizable: " + h.String()
	}
	return ""
}

// history names the model and the keys that were not judged, as far as the headline has not.
func (w *writer) history(r *Report) {
	h := r.History
	if h == nil || h.Alone && r.Summary.Verdict == replay.Conforms {
		return
	}
	text := h.String()
	if !h.NoModel {
		text += " (--model chooses another)"
	}
	w.field("history", text)
	for _, why := range h.Undecided[:min(len(h.Undecided), listedUnknown)] {
		w.field("", "not judged: "+why)
	}
	if n := len(h.Undecided) - listedUnknown; n > 0 {
		w.field("", fmt.Sprintf("and %d more keys that were not judged", n))
	}
}
