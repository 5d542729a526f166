package report

import (
	"time"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// storyDocument is the story of a trace, for programs and for the page.
type storyDocument struct {
	Word    string             `json:"word"`
	Group   string             `json:"group,omitempty"`
	Head    []sentenceDocument `json:"head"`
	Servers []serverDocument   `json:"servers"`
	Reigns  []reignDocument    `json:"reigns"`
	Moments []momentDocument   `json:"moments"`

	Incidents    []incidentDocument `json:"incidents"`
	Outages      []outageDocument   `json:"outages"`
	stepDocument                    // what to do, if no incident says so

	Groups []groupDocument `json:"groups,omitempty"` // if there are several
}

// stepDocument is a next step.
type stepDocument struct {
	Next        string       `json:"next,omitempty"`
	NextGround  story.Ground `json:"nextGround,omitempty"`
	NextChanges bool         `json:"nextChanges,omitempty"` // otherwise it only looks
}

func step(next string, ground story.Ground, changes bool) stepDocument {
	if next == "" {
		return stepDocument{}
	}
	return stepDocument{next, ground, changes}
}

// groupDocument says who led one of several groups.
type groupDocument struct {
	Group   string           `json:"group"`
	Servers []serverDocument `json:"servers"`
	Reigns  []reignDocument  `json:"reigns"`
}

type incidentDocument struct {
	Server string       `json:"server"`
	Kind   string       `json:"kind"`
	From   string       `json:"from,omitempty"`
	To     string       `json:"to,omitempty"`
	Text   string       `json:"text"`
	With   []string     `json:"with,omitempty"`
	Ground story.Ground `json:"ground"`
	stepDocument
	Evidence []clueDocument `json:"evidence"`
}

type clueDocument struct {
	Position
	Text string `json:"text"`
}

type outageDocument struct {
	Group     string `json:"group"`
	From      string `json:"from"`
	To        string `json:"to,omitempty"`
	Untimed   bool   `json:"untimed,omitempty"`
	Incidents []int  `json:"incidents"`
}

type sentenceDocument struct {
	Text   string         `json:"text"`
	At     *placeDocument `json:"at,omitempty"`
	Ground story.Ground   `json:"ground"`
	stepDocument
}

type placeDocument struct {
	Order uint64 `json:"order"` // of the action, from 0, as the lines were replayed
	Time  string `json:"time,omitempty"`
	Position
}

type serverDocument struct {
	Name  string         `json:"name"`
	Label string         `json:"label"` // the name that its operator uses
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
	if s == nil || s.Group == nil && len(r.Head()) == 0 {
		return nil
	}
	d := &storyDocument{Word: s.Word, Head: []sentenceDocument{}, Servers: []serverDocument{}, Reigns: []reignDocument{}, Moments: []momentDocument{}}
	for _, h := range r.Head() {
		d.Head = append(d.Head, sentenceDocument{h.Text, r.optionalPlace(h.At), h.Ground, step(h.Next, h.Ground, h.NextChanges)})
	}
	d.Incidents = r.incidentDocuments()
	d.Outages = r.outageDocuments()
	d.stepDocument = step(r.nextStep(), s.NextGround, s.NextChanges)
	for _, part := range s.Parts {
		d.Groups = append(d.Groups, groupDocument{part.Group.Name, r.servers(part), r.reigns(part)})
	}
	if s.Group == nil {
		return d
	}
	d.Group = s.Group.Name
	d.Servers = r.servers(s)
	d.Reigns = r.reigns(s)
	for _, m := range s.Moments {
		d.Moments = append(d.Moments, r.moment(m))
	}
	return d
}

func (r *Report) servers(s *story.Story) []serverDocument {
	all := []serverDocument{}
	for _, id := range s.Servers() {
		server := serverDocument{Name: s.Group.NameOf(id), Label: s.Group.Label(id), Turns: []turnDocument{}}
		if int(id) < len(s.Lanes) && s.Lanes[id] != nil {
			for _, t := range s.Lanes[id].Turns {
				server.Turns = append(server.Turns, turnDocument{r.place(t.Place), roleNames[t.Role], t.Term})
			}
		}
		all = append(all, server)
	}
	return all
}

func (r *Report) reigns(s *story.Story) []reignDocument {
	all := []reignDocument{}
	for _, g := range s.Reigns {
		d := reignDocument{
			Server: s.Group.NameOf(g.Leader), Term: g.Term, Elected: g.Won.Known(), From: r.place(g.Seen),
			End: endNames[g.End], Until: r.optionalPlace(g.Until),
		}
		if d.Elected {
			d.From = r.place(g.Won)
		}
		if g.By != spec.Nil {
			d.By = s.Group.NameOf(g.By)
		}
		all = append(all, d)
	}
	return all
}

func (r *Report) incidentDocuments() []incidentDocument {
	all := []incidentDocument{}
	for _, i := range r.Story.Incidents {
		d := incidentDocument{Server: i.Server, Kind: string(i.Kind), From: stamp(i.From), To: stamp(i.To), Text: i.Text, Evidence: []clueDocument{}}
		d.With, d.Ground, d.stepDocument = i.With, i.Ground, step(i.Next, i.Ground, i.NextChanges)
		for _, clue := range i.Evidence {
			d.Evidence = append(d.Evidence, clueDocument{r.Place(clue.Ref), clue.Text})
		}
		all = append(all, d)
	}
	return all
}

func (r *Report) outageDocuments() []outageDocument {
	all := []outageDocument{}
	for _, o := range r.Story.Outages {
		all = append(all, outageDocument{Group: o.Group, From: stamp(o.From), To: stamp(o.To), Untimed: o.Untimed, Incidents: append([]int{}, o.Incidents...)})
	}
	return all
}

// stamp writes the time of a line; it is empty if the line has none.
func stamp(p story.Place) string {
	if p.Time == 0 {
		return ""
	}
	return time.Unix(0, p.Time).UTC().Format(time.RFC3339Nano)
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
	return placeDocument{Order: p.Event, Time: stamp(p), Position: r.Place(p.Ref)}
}

func (r *Report) optionalPlace(p story.Place) *placeDocument {
	if !p.Known() {
		return nil
	}
	d := r.place(p)
	return &d
}
