package drive

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/replay"
)

// The adapter for RPCs guesses what some keys mean. A file is read again in the other ways, before a violation is reported. A pipe or a
// growing log cannot be, so there a finding that needs such a key rests on the guess.

// keyOfLog matches the keys, as a header has them, that only say something about the entries of a log.
var keyOfLog = lazy.MustCompile(`^"(\w+(Index|LogTerm|IncludedTerm|Commit)|entr\w+)"`)

// doubtKeys adds the guessed keys that a finding needs to what it rests on, unless the trace can be read again.
func (d *Driver) doubtKeys(f *replay.Finding) {
	isViolation := !f.Open && !f.Rule.Quality() && !f.Rule.Alarm()
	if !d.readsOnce || !isViolation || int(f.Group) >= len(d.trace.Groups.List) {
		return
	}
	if isOfState := d.trace.Groups.List[f.Group].OfStates && f.Line == nil; isOfState {
		return
	}
	var keys []string
	for _, guess := range d.trace.Groups.List[f.Group].Guesses {
		keys = append(keys, guess.Ours)
	}
	if f.Rule.Topics.HasAny(ruletopic.Leaders | ruletopic.SingleVote | ruletopic.Terms) {
		keys = slices.DeleteFunc(keys, keyOfLog().MatchString)
	}
	if len(keys) == 0 {
		return
	}
	guess := KeysMean(keys)
	guess.Local = true
	guess.Unless += fmt.Sprintf(`. tracecheck has guessed "keys":{%s}; if that is right, write it into the header, or check the trace as a file`,
		strings.Join(keys, ","))
	f.RestsOn = append(slices.Clip(f.RestsOn), guess)
}

// KeysMean returns the guess that some keys, written as in a header, are read correctly.
func KeysMean(keys []string) assume.Assumption {
	return assume.Assumption{
		Kind: assume.KeysMean, Text: fmt.Sprintf(`the header would say "keys":{%s}`, strings.Join(keys, ",")), Unless: "a key was misread",
	}
}
