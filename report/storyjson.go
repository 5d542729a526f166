package report

import (
	"time"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// storyDocument is the story of a trace, for programs and for the page.
type storyDocument struct {
	Word    string             `json:"word"`
	Head    []sentenceDocument `json:"head"`
	Servers []serverDocument   `json:"servers"`
	Reigns  []reignDocument    `json:"reigns"`
	Moments []momentDocument   `json:"moments"`
}

type sentenceDocument struct {
	Text string         `json:"text"`
	At   *placeDocument `json:"at,omitempty"`
}

type placeDocument struct {
	Order uint64 `json:"order"` // of the action, from 0, as the lines were replayed
	Time  string `json:"time,omitempty"`
	Position
}

type serverDocument struct {
	Name  string         `json:"name"`
	Turns []turnDocument `json:"turns"`
}

type turnDocument struct {
	placeDocument
	Role string `json:"role"` // down: it is not running, or nothing is known
	Term uint64 `json:"term"`
}

type reignDocument struct {
	Server  string         `json:"server"`
	Term    uint64         `json:"term"`
	Elected bool           `json:"elected"` // a line says that it won; else From is the first line that shows it
	From    placeDocument  `json:"from"`
	End     string         `json:"end,omitempty"`
	Until   *placeDocument `json:"until,omitempty"`
	By      string         `json:"by,omitempty"`
}

type momentDocument struct {
	placeDocument
	Kind   string         `json:"kind"`
	Server string         `json:"server,omitempty"`
	With   []string       `json:"with,omitempty"`
	Term   uint64         `json:"term,omitempty"`
	Won    bool           `json:"won,omitempty"`
	Votes  []voteDocument `json:"votes,omitempty"`
	Text   string         `json:"text"`
}

type voteDocument struct {
	Server  string `json:"server"`
	Granted bool   `json:"granted"`
}

var (
	kindNames = map[story.Kind]string{
		story.Election: "election", story.Leads: "leads", story.Over: "over", story.Start: "start", story.Stop: "stop",
		story.Refused: "refused", story.Snapshot: "snapshot", story.Remark: "remark", story.Troubled: "trouble",
	}
	endNames = map[story.End]string{
		story.SteppedDown: "steps-down", story.NoQuorum: "no-quorum", story.Resigned: "resigns", story.HandedOver: "hands-over",
		story.Deposed: "later-term", story.Started: "restart", story.Stopped: "stop",
	}
	roleNames = map[spec.Role]string{
		spec.UnknownRole: "down", spec.Follower: "follower", spec.PreCandidate: "pre-candidate", spec.Candidate: "candidate", spec.Leader: "leader",
	}
)

// storyDocument returns the story, or nil if there is none.
func (r *Report) storyDocument() *storyDocument {
	s := r.Story
	if s == nil || s.Group == nil && len(s.Head()) == 0 {
		return nil
	}
	d := &storyDocument{Word: s.Word, Head: []sentenceDocument{}, Servers: []serverDocument{}, Reigns: []reignDocument{}, Moments: []momentDocument{}}
	for _, h := range r.Head() {
		d.Head = append(d.Head, sentenceDocument{h.Text, r.optionalPlace(h.At)})
	}
	if s.Group == nil { // several groups, or none, share only the head
		return d
	}
	for _, id := range s.Servers() {
		server := serverDocument{Name: s.Group.NameOf(id), Turns: []turnDocument{}}
		if int(id) < len(s.Lanes) && s.Lanes[id] != nil {
			for _, t := range s.Lanes[id].Turns {
				server.Turns = append(server.Turns, turnDocument{r.place(t.Place), roleNames[t.Role], t.Term})
			}
		}
		d.Servers = append(d.Servers, server)
	}
	for _, g := range s.Reigns {
		from, elected := g.Seen, g.Won.Known()
		if elected {
			from = g.Won
		}
		d.Reigns = append(d.Reigns, reignDocument{s.Group.NameOf(g.Leader), g.Term, elected, r.place(from), endNames[g.End], r.optionalPlace(g.Until), r.named(g.By)})
	}
	for _, m := range s.Moments {
		d.Moments = append(d.Moments, r.moment(m))
	}
	return d
}

func (r *Report) moment(m *story.Moment) momentDocument {
	d := momentDocument{
		placeDocument: r.place(m.Place), Kind: kindNames[m.Kind], Server: r.named(m.Server), Term: m.Term,
		Won: m.Won || m.Rival, Text: r.Story.Says(m),
	}
	for _, id := range m.With {
		d.With = append(d.With, r.named(id))
	}
	if m.Kind != story.Election {
		return d
	}
	granted, refused := r.Story.Answers(m)
	for _, id := range granted {
		d.Votes = append(d.Votes, voteDocument{r.named(id), true})
	}
	for _, id := range refused {
		d.Votes = append(d.Votes, voteDocument{r.named(id), false})
	}
	return d
}

func (r *Report) named(id spec.ID) string {
	if id == spec.Nil {
		return ""
	}
	return r.Story.Group.NameOf(id)
}

func (r *Report) place(p story.Place) placeDocument {
	d := placeDocument{Order: p.Event, Position: r.Place(p.Ref)}
	if p.Time != 0 {
		d.Time = time.Unix(0, p.Time).UTC().Format(time.RFC3339Nano)
	}
	return d
}

func (r *Report) optionalPlace(p story.Place) *placeDocument {
	if !p.Known() {
		return nil
	}
	d := r.place(p)
	return &d
}
