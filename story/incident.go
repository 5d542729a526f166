package story

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/story/internal/find"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/phrase"
)

// Incident is one thing that happened to one server, or to its links.
type Incident struct {
	Kind     IncidentKind
	Server   string // the name that its operator uses
	From, To Place  // To is not known while it lasts, or if no line shows its end
	Text     string // whole sentences
	Next     string // what to do
	Evidence []Clue

	With        []string // the other end of a link, or the other servers that had the same
	Ground      Ground   // of the incident, and so of its next step
	NextChanges bool     // the next step changes something; otherwise it only looks

	// RestsOn are the guesses because of which an accident is only suspected; usually nil.
	RestsOn assume.List

	found find.Incident // zero if a caller has built it
}

// incidentOf tells what a finder has found.
func incidentOf(found *find.Incident) *Incident {
	i := &Incident{
		Kind: found.Kind, Server: found.Server, From: found.Date(), To: found.To, With: found.With, Ground: found.Ground, found: *found,
	}
	i.found.From = i.From
	for _, c := range found.Evidence {
		i.Evidence = append(i.Evidence, Clue{c.Place, tellClue(c, found)})
	}
	for _, guess := range found.RestsOn {
		guess.Text = cmp.Or(guess.Text, tellGuess(guess.Kind, found))
		i.RestsOn = append(i.RestsOn, guess)
	}
	i.Text = i.tell()
	i.Next, i.NextChanges = tellStep(found.Next, found.System, phrase.Subject(i.Server), phrase.Listed(i.With))
	return i
}

// Loss reports whether the incident makes the verdict a loss: the cluster went on without some of what it had.
func (i *Incident) Loss() bool { return i.asFound().Loss() }

// LossIfTrue is [Incident.Loss], whatever the incident rests on.
func (i *Incident) LossIfTrue() bool { return i.asFound().LossIfTrue() }

// Toll says which committed entries the incident is proved to have cost. It is empty if the lines prove none.
func (i *Incident) Toll() string {
	if i.found.LostEntries == nil {
		return ""
	}
	return lostEntries(i.found.LostEntries, i.Server)
}

// Endangers reports whether the incident may have cost the cluster data, beyond one server's copy.
func (i *Incident) Endangers() bool { return i.LossIfTrue() && !i.found.Contained }

// Diverges reports whether the incident has left the members with different data.
func (i *Incident) Diverges() bool {
	restore, _ := i.found.Detail.(find.Restore)
	return restore.Unequal
}

// Merges reports whether the incident joins two clusters, even if it is only suspected.
func (i *Incident) Merges() bool {
	switch i.found.Detail.(type) {
	case find.Merger, find.ForeignLog:
		return true
	}
	return i.Kind == Merged
}

// asFound returns the incident for the questions that only package find may answer. The exported fields count.
func (i *Incident) asFound() *find.Incident {
	found := i.found
	found.Kind, found.Ground = i.Kind, i.Ground
	return &found
}

// Gist says in a few words what happened: "n1 came back with an old copy of its disk".
func (i *Incident) Gist() string {
	if i.Kind == Misconfigured && i.found.Next.Task == find.CheckName { // in Kubernetes, that only shows that a pod is gone
		return i.who() + " had trouble with a name that did not resolve"
	}
	return i.who() + " " + gist(i.Kind, i.found.Detail)
}

// who names the servers that an incident happened to.
func (i *Incident) who() string {
	if i.Kind != AllLinksCut && i.Kind != Restored {
		return phrase.Subject(i.Server)
	}
	all := append([]string{i.Server}, i.With...)
	slices.Sort(all)
	return phrase.Listed(all)
}

// tellGuess returns the text of a guess that a finder has made.
func tellGuess(kind assume.Kind, i *find.Incident) string {
	switch kind {
	case assume.OwnNames:
		return "the member " + i.OtherMember + ", which was removed, is another server"
	case assume.NewMember:
		return phrase.Subject(i.Server) + " had never been a member of this cluster"
	case assume.StillMember:
		return phrase.Subject(i.Server) + " had not been removed before this start"
	}
	return guessWords[kind]
}

var guessWords = map[assume.Kind]string{
	assume.ClocksAgree:  "the clocks of the servers agree",
	assume.OtherCluster: "the logs that were checked apart are from another cluster",
	assume.NoRepeats:    "the lines are in their true order",
	assume.NothingLost:  "no line that could not be read explains it",
	assume.OneWriter:    "one server has written all of the file",
	assume.NoClone:      "no other server runs under its id",
	assume.OneGroup:     "its program runs only one Raft group",
}

// noSuccessor ends the text of an incident after which nobody leads.
const noSuccessor = "No later leader is seen."

// tell returns the text of an incident, with what it meant for the leadership.
func (i *Incident) tell() string {
	a, what := i.found.Account, predicate(&i.found)
	if i.Kind == Suspected {
		condition := guessWords[assume.ClocksAgree]
		if i.RestsOn != nil {
			condition = i.RestsOn[0].Text
		}
		what = "may have lost data. If " + condition + ", it " + what
	}
	text := phrase.Sentence("%s%s %s.", i.who(), leaderOf(a), what)
	switch {
	case a.Succession != nil:
		return text + " " + aftermath(a.Succession)
	case a.LostMajority != nil:
		return text + " " + withoutMajority(a.LostMajority)
	}
	return text
}

// leaderOf says between commas what the server of an incident led. It is empty for a follower.
func leaderOf(a find.Account) string {
	switch {
	case len(a.Led) == 0:
		return ""
	case !a.SeveralGroups:
		return ", the leader,"
	case len(a.Led) == 1:
		return ", the leader of " + cmp.Or(a.Led[0].Name, unnamedGroup) + ","
	}
	return ", the leader of " + prose.Plural(len(a.Led), "group") + ","
}

// aftermath says who led after a leadership that an incident ended.
func aftermath(s *find.Succession) string {
	wait := waited(s)
	switch s.Next {
	case "":
		return noSuccessor
	case s.Leader:
		return "It led again" + wait + "."
	}
	return phrase.Sentence("%s led%s.", phrase.Subject(s.Next), cmp.Or(wait, " next"))
}

// withoutMajority says what became of a leadership that lost its majority.
func withoutMajority(s *find.Succession) string {
	text := phrase.Sentence("Without it, %s, the leader, heard from no majority and stepped down.", phrase.Subject(s.Leader))
	if s.Next == "" {
		return text + " " + noSuccessor
	}
	return text + " The next leader is seen" + cmp.Or(waited(s), " at once") + "."
}

// waited says how much later the next leader is seen. It is empty below a second, which many logs cannot measure.
func waited(s *find.Succession) string {
	if s.Wait < limit.Second {
		return ""
	}
	return fmt.Sprintf(" %s later", s.Wait)
}
