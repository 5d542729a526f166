package report

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/story"
)

// Of many incidents a summary shows the first few, which may be the cause of the rest, and the last few.
const firstIncidents, lastIncidents = 5, 7

// incidents returns the incidents that the summary shows, and whether it has left out some that none of those stands for.
func (r *Report) incidents() (accidents, others []entry, isCut bool) {
	worst := r.worst()
	for _, i := range r.Story.Incidents {
		e := entry{Sentence: story.Sentence{Text: i.Text, At: i.From, Ground: i.Ground, Next: i.Next, NextChanges: i.NextChanges}, incident: i}
		switch {
		case i.Kind.Accident():
			accidents = append(accidents, e)
		case worst == nil || worst.class() != alarm || worst.Ref != i.From.Ref: // an alarm is quoted already
			others = append(others, e)
		}
	}
	others = r.withoutRepeats(others)
	isCut = max(len(accidents), len(others)) > firstIncidents+lastIncidents
	return ends(accidents), ends(others), isCut
}

// fewRepeats is how often the same incident is still told each time.
const fewRepeats = 2

// whenAndHowLong matches the times and durations in which the texts of like incidents differ.
var whenAndHowLong = regexp.MustCompile(`(?:, and restarted at| at| until| after) \d\d:\d\d:\d\d|[\d.]+ (?:ms|s|min)\b`)

// withoutRepeats tells an incident that a server has had again and again only once, with its count.
func (r *Report) withoutRepeats(all []entry) (kept []entry) {
	for _, like := range lists.GroupBy(all, func(e entry) string { return whenAndHowLong.ReplaceAllString(e.Text, "") }) {
		if len(like) <= fewRepeats {
			kept = append(kept, like...)
			continue
		}
		first, last := like[0], like[len(like)-1]
		first.Text += " That happened " + prose.Plural(len(like), "time")
		if when := r.when(last.At); when != "" {
			first.Text += ", last at " + when
		}
		first.Text += "."
		kept = append(kept, first)
	}
	slices.SortStableFunc(kept, func(a, b entry) int { return cmp.Compare(a.At.Time, b.At.Time) })
	return kept
}

// ends leaves out the middle of a long list.
func ends(all []entry) []entry {
	if len(all) <= firstIncidents+lastIncidents {
		return all
	}
	return slices.Delete(all, firstIncidents, len(all)-lastIncidents)
}

// tally counts the incidents by server and kind, if the summary cannot show them all.
func (r *Report) tally() []story.Sentence {
	all := r.Story.Incidents
	if _, _, isCut := r.incidents(); !isCut {
		return nil
	}
	var gists []string
	count := make(map[string]uint64)
	for _, i := range all {
		if count[i.Gist()] == 0 {
			gists = append(gists, i.Gist())
		}
		count[i.Gist()]++
	}
	slices.SortStableFunc(gists, func(a, b string) int { return int(count[b]) - int(count[a]) })
	const most = 6
	var parts []string
	for _, gist := range gists[:min(len(gists), most)] {
		parts = append(parts, gist+" "+times(count[gist]))
	}
	if len(gists) > most {
		parts = append(parts, "more")
	}
	text := fmt.Sprintf("There are %s: %s. Here are the first and the last; -o markdown lists all.", prose.Plural(len(all), "incident"), prose.List(parts))
	return []story.Sentence{{Text: text, Ground: story.Inferred}}
}

func times(n uint64) string {
	if n == 1 {
		return "once"
	}
	return prose.Plural(n, "time")
}

// clues lists the lines that show an incident: "n2.log:41 connection refused", "n1.log:88 starts". There is at least one.
func (r *Report) clues(i *story.Incident) (parts []string) {
	for _, clue := range i.Evidence {
		parts = append(parts, r.at(r.Place(clue.Ref))+" "+clue.Text)
	}
	return parts
}

// accidents returns the incidents after which data may be gone.
func (r *Report) accidents() (all []*story.Incident) {
	if r.Story == nil {
		return nil
	}
	for _, i := range r.Story.Incidents {
		if i.Kind.Accident() {
			all = append(all, i)
		}
	}
	return all
}

// accident says in a few words what the first accident was, and who else had the same. It is empty if there was none.
func (r *Report) accident() string {
	all := r.accidents()
	if len(all) == 0 {
		return ""
	}
	first := all[0]
	var others []string
	for _, i := range all {
		if i.Kind == first.Kind && i.Server != first.Server && !slices.Contains(others, i.Server) {
			others = append(others, i.Server)
		}
	}
	too := ", and so did "
	if first.Kind == story.Forced {
		too = ", along with "
	}
	switch {
	case len(others) == 0:
		return first.Gist()
	case len(others) > 2:
		return first.Gist() + too + prose.Plural(len(others), "other server")
	}
	return first.Gist() + too + prose.List(others)
}

// Forced reports whether an operator forced a new cluster, which may have given up entries.
func (r *Report) Forced() bool {
	return r.Story != nil && slices.ContainsFunc(r.Story.Incidents, func(i *story.Incident) bool { return i.Kind == story.Forced })
}

// gaveUpData reports whether the lines state or prove that the cluster went on without some of what it had.
func (r *Report) gaveUpData() bool {
	return r.Story != nil && slices.ContainsFunc(r.Story.Incidents, (*story.Incident).Loss)
}

// ofProgram names the system that wrote the logs: " of Nomad". It is empty if that is not known.
func (r *Report) ofProgram() string {
	if r.Story == nil || r.Story.Program == "" {
		return ""
	}
	return " of " + r.Story.Program
}

// period says which time the logs of a cluster cover: ", 21:33:24 to 21:34:34". It is empty for other traces.
func (r *Report) period() string {
	if r.Story == nil || !r.Story.First.Known() || r.Story.Skewed {
		return ""
	}
	first, last := time.Unix(0, r.Story.First.Time).UTC(), time.Unix(0, r.Story.Last.Time).UTC()
	layout := "15:04:05"
	if first.YearDay() != last.YearDay() {
		layout = "Jan 02 15:04"
	}
	return ", " + first.Format(layout) + " to " + last.Format(layout)
}

// worstIncident says in a few words what is the worst that happened to a server. Beside worse news, only a grave one is worth the room.
func (r *Report) worstIncident(onlyGrave bool) string {
	if r.Story == nil {
		return ""
	}
	text, isGrave := r.Story.Worst()
	if onlyGrave && !isGrave {
		return ""
	}
	return text
}

// showsTrouble reports whether the summary tells of anything that went wrong, although it may break no rule.
func (r *Report) showsTrouble() bool {
	serversHadTrouble := r.Story != nil && !r.Story.IsQuiet()
	return serversHadTrouble || len(r.Notable()) > 0 || r.uncleanElections()+r.worstOfState() != ""
}
