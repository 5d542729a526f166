package report

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/story"
)

// This file answers the first two questions of an operator: does the cluster work at the end, and is data lost?

// state returns how the cluster stands at the end of its logs, or nil if they do not show that.
func (r *Report) state() *story.State {
	if r.Story == nil {
		return nil
	}
	return r.Story.State
}

// worstOfState says in a few words what is wrong at the end. It is empty if nothing is.
func (r *Report) worstOfState() string {
	worst := r.Health.Headline()
	if worst == "" && r.Story != nil && (r.Health == nil || r.isHealthOfLogs()) {
		worst = r.Story.WorstAtEnd()
	}
	if r.healthExitCode() == 4 {
		worst = joinClauses("the health is unknown", worst)
	}
	if r.mayBeReplaced() {
		worst = joinClauses("an empty cluster may have taken its place", worst)
	}
	return worst
}

// emergency returns what the first line says right after the verdict, which may sound like good news: that the cluster is down, or has
// lost data. It ends with a colon and a space, or is empty.
func (r *Report) emergency() string {
	var words []string
	if r.isDownUnplanned() {
		words = append(words, string(health.Down))
	}
	switch {
	case r.Summary.Verdict == replay.Loss: // the verdict says it
	case r.Summary.Account.Lost(), r.hasLostMetadata(), r.Story != nil && r.fate() == dataLost:
		words = append(words, "data lost")
	case r.uncleanElections() != "", r.hasDroppedRecords():
		words = append(words, "data may be lost")
	}
	if words == nil {
		return ""
	}
	return strings.Join(words, ", ") + ": "
}

// afterEmergency returns the headline without the word that [Report.emergency] has said.
func (r *Report) afterEmergency() string {
	if !r.isDownUnplanned() {
		return headline(r)
	}
	return strings.Replace(headline(r), r.Health.Headline(), r.Health.Worst(), 1)
}

// isDownUnplanned reports whether the cluster is down for another reason than that all its servers were told to stop.
func (r *Report) isDownUnplanned() bool {
	if r.Health.Word() != health.Down {
		return false
	}
	outage := r.Health.Weakest().Outage
	return outage == nil || !outage.IsPlanned
}

// fate is what became of a cluster's data. Its value is the word in JSON reports.
type fate string

const (
	dataLost     fate = "lost"
	dataDiffers  fate = "differs"
	dataAtRisk   fate = "at-risk"
	dataUnknown  fate = "unknown"
	copyLost     fate = "copy-lost"
	noLossIsSeen fate = "no-loss-seen"
)

var fateSentences = map[fate]string{
	dataLost:     "Data is lost.",
	dataDiffers:  "The members do not hold the same data.",
	dataAtRisk:   "Data may be lost, but no line proves that.",
	dataUnknown:  "These lines show no loss of data, but were not compared with the other logs.",
	copyLost:     "A server has lost data of its own; no line shows that the cluster has.",
	noLossIsSeen: "No line shows a loss of data.",
}

// fate returns the worst that the evidence shows of the data.
func (r *Report) fate() fate {
	breaks := func(ids ...string) bool {
		return slices.ContainsFunc(r.Findings, func(f *Finding) bool { return !f.Open && slices.Contains(ids, f.Rule.ID) })
	}
	had := func(is func(*story.Incident) bool) bool { return slices.ContainsFunc(r.Story.Incidents, is) }
	provesLoss := func(i *story.Incident) bool {
		return i.Loss() && (i.Kind == story.Wiped || i.Kind == story.RolledBack)
	}
	switch account := r.Summary.Account; {
	case had(provesLoss), account.Lost(), r.lostEntries() != "", r.hasLostMetadata():
		return dataLost
	case breaks("I09"), had((*story.Incident).Diverges):
		return dataDiffers
	case slices.ContainsFunc(r.Findings, (*Finding).provesLoss), r.hasLostCommit():
		return dataLost
	case had((*story.Incident).Endangers), r.isSuspected() && len(r.victims()) > 1, slices.ContainsFunc(r.Findings, r.endangersData):
		return dataAtRisk
	case r.uncleanElections() != "", r.hasDroppedRecords(), r.mayBeReplaced(), r.others.mayReplace:
		return dataAtRisk
	case r.isSuspected(), r.Assumed.MayHide() != nil: // the logs that were checked apart may show more, or explain an alarm
		return dataUnknown
	case len(r.accidents()) > 0, breaks("A01"):
		return copyLost
	case r.Summary.Alarms > 0:
		return dataAtRisk
	}
	return noLossIsSeen
}

// lostEntries says which committed entries an accident is proved to have cost. It is empty if the lines prove none.
func (r *Report) lostEntries() string {
	for _, i := range r.accidents() {
		if toll := i.Toll(); toll != "" {
			return toll
		}
	}
	return ""
}

// isSuspected reports whether some accident rests on a guess.
func (r *Report) isSuspected() bool {
	return slices.ContainsFunc(r.Story.Incidents, func(i *story.Incident) bool { return i.Kind == story.Suspected })
}

// victims returns the servers that have had an accident, or may have.
func (r *Report) victims() map[string]bool {
	servers := make(map[string]bool)
	for _, i := range r.Story.Incidents {
		if i.Kind.Accident() || i.Kind == story.Suspected {
			servers[i.Server] = true
		}
	}
	return servers
}

// endangersData reports whether a finding may mean a loss. Two leaders lose nothing if only one of them has ever served clients.
func (r *Report) endangersData(f *Finding) bool {
	isHarmless := f.Rule.ID == "I01" && r.state() != nil && r.state().OthersSealed
	return (f.class() == violation || f.class() == inconclusive) && !isHarmless
}

// provesLoss reports whether a finding is a violation that its rule has marked as a loss, such as a lost write in a history.
func (f *Finding) provesLoss() bool { return f.class() == violation && hidden.ProvesLoss(f) }

// hasLostMetadata reports whether a violation proves that Kafka's controllers have lost committed records.
func (r *Report) hasLostMetadata() bool {
	return slices.ContainsFunc(r.Findings, func(f *Finding) bool { return f.provesLoss() && f.evidenceKind() != inHistory })
}

// hasLostCommit reports whether the logs of a real cluster show a leader without a committed entry. A trace of actions has no times,
// and no data that anybody would miss.
func (r *Report) hasLostCommit() bool {
	return r.Story.First.Known() && slices.ContainsFunc(r.Findings, func(f *Finding) bool {
		return f.class() == violation && f.Rule.ID == "I04" && f.evidenceKind() == inLog
	})
}

// hasDroppedRecords reports whether a disk has changes of Kafka's metadata that the latest leader lacks. They may have been committed.
func (r *Report) hasDroppedRecords() bool {
	return slices.ContainsFunc(r.Summary.Notes, func(note replay.Note) bool { return note.Topic == "dropped" })
}

// mayBeReplaced reports whether other logs show an empty cluster that begins when this one ends.
func (r *Report) mayBeReplaced() bool { return r.Assumed.Of(assume.NotReplaced) != nil }

// tellFate says what became of the data.
func (r *Report) tellFate() string {
	fate := r.fate()
	if toll := r.lostEntries(); toll != "" {
		return "Committed entries are lost: " + toll + "."
	}
	if fate == dataUnknown && (len(r.victims()) > 0 || r.Summary.Alarms > 0) {
		return "A server may have lost data of its own; these lines do not show that the cluster has."
	}
	if fate == dataAtRisk && r.mayBeReplaced() {
		return "An empty cluster begins right after this one. If that has taken its place, all data of this one is lost."
	}
	if fate == dataAtRisk && r.others.mayReplace {
		return "If this cluster has taken the place of the one that ended just before it, all data of that one is lost."
	}
	return fateSentences[fate]
}

// ending returns the sentences with which a summary opens, or nil. That the logs do not show how the cluster ends is
// said only after an accident, or beside a guess that decides.
func (r *Report) ending() []entry {
	var text string
	switch s := r.state(); {
	case s != nil && r.isHealthOfLogs():
		text = strings.Join(strings.Fields(s.Text+" "+r.Health.Conclusion()+" "+r.others.leaders), " ")
	case s != nil:
		text = strings.TrimSpace(s.Text + " " + r.others.leaders)
	case r.Story == nil, r.accidents() == nil && r.decisive() == nil && !r.mayBeReplaced():
		return nil
	case r.others.leaders != "" || r.Story.EndsWithLeader():
		text = strings.TrimSpace(r.others.leaders + " " + r.Story.Witness())
	case r.accidents() == nil && !r.Story.First.Known(): // nobody expects a trace of actions to show that
		return nil
	default:
		text = strings.TrimSpace(r.Story.Witness() + " These lines do not show whether the cluster works at the end.")
	}
	if r.Summary.Account == nil { // otherwise the row "data" says more
		text += " " + r.tellFate()
	}
	return []entry{{Sentence: story.Sentence{Text: text, Ground: story.Inferred}, isState: true}}
}

// opening writes the state among some entries, and returns the others.
func (w *writer) opening(all []entry) []entry {
	for _, e := range all {
		if e.isState {
			w.wrapped("  ", e.Text)
		}
	}
	return slices.DeleteFunc(all, func(e entry) bool { return e.isState })
}

// wasPlanned reports whether an incident is an orderly stop that has left no member missing, or a removal after which the cluster is
// sound and may still lose a member. It calls for no advice.
func (r *Report) wasPlanned(i *story.Incident) bool {
	s := r.state()
	switch i.Kind {
	case story.Removed:
		return !i.To.Known() && s != nil && s.Spare > 0 && s.Worst == ""
	case story.Shutdown:
		return i.To.Known() || s != nil && (s.Stopped || !s.Lacks(i.Server))
	}
	return false
}

// joinClauses joins the parts of a headline that are not empty.
func joinClauses(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

type stateDocument struct {
	Leader          string               `json:"leader,omitempty"`
	Term            uint64               `json:"term,omitempty"`
	LeaderlessSince string               `json:"leaderlessSince,omitempty"`
	Stopped         bool                 `json:"stopped,omitempty"`
	Away            []absenceDocument    `json:"away"`
	Members         int                  `json:"members,omitempty"`
	Spare           *int                 `json:"spare,omitempty"`
	Rivals          []standingDocument   `json:"rivals,omitempty"`
	Adrift          []standingDocument   `json:"adrift,omitempty"`
	Groups          []groupStateDocument `json:"groups,omitempty"`
	Troubles        []string             `json:"troubles,omitempty"`
	Data            fate                 `json:"data"`
	Text            string               `json:"text"`
}

type absenceDocument struct {
	Server string             `json:"server"`
	Kind   story.IncidentKind `json:"kind"`
	Since  string             `json:"since,omitempty"`
}

type standingDocument struct {
	Server  string `json:"server"`
	Stance  string `json:"stance"`
	Since   string `json:"since,omitempty"`
	Removed bool   `json:"removed,omitempty"`
}

type groupStateDocument struct {
	Group           string `json:"group"`
	Leader          string `json:"leader,omitempty"`
	Term            uint64 `json:"term,omitempty"`
	LeaderlessSince string `json:"leaderlessSince,omitempty"`
}

func standingDocuments(all []story.Standing) (documents []standingDocument) {
	for _, x := range all {
		documents = append(documents, standingDocument{x.Server, string(x.Stance), stamp(x.Since), x.Removed})
	}
	return documents
}

func (r *Report) stateDocument() *stateDocument {
	s := r.state()
	if s == nil {
		return nil
	}
	d := &stateDocument{
		Leader: s.Leader, Term: s.Term, LeaderlessSince: stamp(s.Leaderless), Stopped: s.Stopped, Away: []absenceDocument{},
		Members: s.Members, Data: r.fate(), Text: r.ending()[0].Text,
		Rivals: standingDocuments(s.Rivals), Adrift: standingDocuments(s.Adrift), Troubles: s.Troubles,
	}
	for _, g := range s.Groups {
		d.Groups = append(d.Groups, groupStateDocument{g.Group, g.Leader, g.Term, stamp(g.Leaderless)})
	}
	if s.Members > 0 {
		d.Spare = &s.Spare
	}
	for _, a := range s.Away {
		d.Away = append(d.Away, absenceDocument{a.Server, a.Kind, stamp(a.Since)})
	}
	return d
}

// needsItsHealth reports whether a summary must say how the cluster stands, even among many: it is in trouble, or the user has asked it.
func (r *Report) needsItsHealth() bool {
	wasAsked := r.Health != nil && r.Health.Groups[0].Source == health.Answers
	return wasAsked || r.worstOfState() != ""
}
