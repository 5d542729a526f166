package report

import (
	"encoding/json"
	"io"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/states"
	"github.com/tracecheck/tracecheck/replay"
)

// Schema is the version of the JSON reports.
const Schema = 1

// document is the root of -o json. docs/report.schema.json describes it and the types below. Users depend on the keys.
type document struct {
	Schema  int             `json:"schema"`
	Tool    string          `json:"tool"`
	Version string          `json:"version"`
	Verdict replay.Verdict  `json:"verdict"`
	Health  health.Word     `json:"health"`
	Traces  []traceDocument `json:"traces"`
	Use     *Use            `json:"specification,omitempty"` // by all traces together

	Situations []replay.Situation `json:"situations,omitempty"` // summed over all traces
}

type traceDocument struct {
	Trace       string                `json:"trace"`
	Adapter     string                `json:"adapter"`
	How         string                `json:"how"`
	Files       string                `json:"files,omitempty"`
	Verdict     replay.Verdict        `json:"verdict"`
	Health      health.Word           `json:"health"`
	Empty       bool                  `json:"empty,omitempty"`
	Partial     string                `json:"incomplete,omitempty"`
	Lines       linesDocument         `json:"lines"`
	Summary     summaryDocument       `json:"summary"`
	Data        *dataDocument         `json:"data,omitempty"`
	Findings    []findingDocument     `json:"findings"`
	Coverage    []coverageDocument    `json:"coverage"`
	Aspects     []replay.Aspect       `json:"aspects,omitempty"`
	Unseen      []string              `json:"unseen,omitzero"`
	Notes       []replay.Note         `json:"notes,omitempty"`
	Use         *Use                  `json:"specification,omitempty"`
	Unexplained []unexplainedDocument `json:"unexplained,omitempty"`
	Quorum      *quorumDocument       `json:"quorum,omitempty"`
	Partitions  *partitionsDocument   `json:"partitions,omitempty"`
	InDoubt     []*census.Row         `json:"partitionsInDoubt,omitempty"`
	State       *stateDocument        `json:"state,omitempty"`
	Status      *states.Standing      `json:"status,omitempty"`
	Story       *storyDocument        `json:"story,omitempty"`

	Differences []differenceDocument `json:"differences,omitempty"`
	Situations  map[string]uint64    `json:"situations,omitempty"` // the counts, by name
	History     *History             `json:"history,omitempty"`

	Module      *moduleDocument      `json:"module,omitempty"`
	Stalls      []stallDocument      `json:"stalls,omitempty"`
	Hazards     []hazardDocument     `json:"hazards,omitempty"`
	Roster      *rosterDocument      `json:"roster,omitempty"`
	Assumptions []assumptionDocument `json:"assumptions,omitempty"`
	Omissions   []omissionDocument   `json:"omissions,omitempty"`
}

type linesDocument struct {
	Read         uint64 `json:"read"`
	Checked      uint64 `json:"checked"`
	Ignored      uint64 `json:"ignored"`
	Unrecognised uint64 `json:"unrecognised"`
	Damaged      uint64 `json:"damaged"`
}

type summaryDocument struct {
	Groups     int    `json:"groups"`
	Servers    int    `json:"servers"`
	Elections  uint64 `json:"elections"`
	Restarts   uint64 `json:"restarts"`
	MaxTerm    uint64 `json:"maxTerm"`
	MaxCommit  uint64 `json:"maxCommit"`
	Violations uint64 `json:"violations"`
	Open       uint64 `json:"inconclusive"`
	Quality    uint64 `json:"traceFindings"`
	Alarms     uint64 `json:"alarms"`
}

// dataDocument says which of Kafka's records were lost.
type dataDocument struct {
	Scope   string           `json:"scope"`
	Losses  []lossDocument   `json:"losses"`
	Unknown []string         `json:"unknown"`
	Clients *clientsDocument `json:"clients,omitempty"`

	Elections []electionDocument `json:"uncleanElections,omitempty"`
}

type electionDocument struct {
	Of       string   `json:"of"`
	Epoch    uint64   `json:"epoch,omitempty"`
	Leader   int      `json:"leader"`
	Holders  []int    `json:"holders"`
	Position Position `json:"position"`
	Time     string   `json:"time,omitempty"`
	Message  string   `json:"message"`
}

type clientsDocument struct {
	Acknowledged uint64   `json:"acknowledged"`
	Read         uint64   `json:"read"`
	Stored       uint64   `json:"stored"`
	Deleted      uint64   `json:"deleted"`
	Compacted    uint64   `json:"compacted"`
	Notes        []string `json:"notes,omitempty"`
}

// missedDocument is a lost record that a client had seen acknowledged or had read.
type missedDocument struct {
	Offset   uint64   `json:"offset"`
	Value    string   `json:"value,omitempty"`
	Client   string   `json:"client"`
	Position Position `json:"position"`
}

type lossDocument struct {
	Of             string             `json:"of"`
	Records        uint64             `json:"records"`
	First          uint64             `json:"first"`
	Last           uint64             `json:"last"`
	Committed      uint64             `json:"committed"`
	Doubtful       uint64             `json:"doubtful"`
	Unacknowledged bool               `json:"untold"`
	Position       Position           `json:"position"`
	Time           string             `json:"time,omitempty"`
	Message        string             `json:"message"`
	Why            []evidenceDocument `json:"why"`
	Allowed        string             `json:"allowed"`
	Missed         []missedDocument   `json:"acknowledged,omitempty"`
}

type findingDocument struct {
	Rule     ruleDocument       `json:"rule"`
	Class    string             `json:"class"`
	Server   string             `json:"server,omitempty"`
	Group    string             `json:"group,omitempty"`
	Position Position           `json:"position"`
	Message  string             `json:"message"`
	Step     string             `json:"step,omitempty"`
	Before   string             `json:"before,omitempty"`
	False    *conditionDocument `json:"condition,omitempty"`
	Why      []evidenceDocument `json:"why"`
	Allowed  string             `json:"allowed,omitempty"`
	Or       string             `json:"or,omitempty"`
	RestsOn  []string           `json:"restsOn,omitempty"`
	Help     string             `json:"help,omitempty"`
	Caveat   string             `json:"caveat,omitempty"`
	After    bool               `json:"afterViolation"`
	Folded   int                `json:"folded"`
	Last     *Position          `json:"last,omitempty"`
	Text     string             `json:"text,omitempty"`
	Spans    [][2]int           `json:"spans"`

	Operations []Operation `json:"operations,omitempty"`
}

// conditionDocument is the condition of a user's specification that was false.
type conditionDocument struct {
	Place  string `json:"place"`
	Text   string `json:"text"`
	Values string `json:"values,omitempty"`
}

type ruleDocument struct {
	ID        string `json:"id"`
	Name      string `json:"name"`
	Statement string `json:"statement"`
	Cite      string `json:"cite,omitempty"`
	Place     string `json:"place,omitempty"`
}

type evidenceDocument struct {
	Position Position `json:"position"`
	Server   string   `json:"server"`
	Peer     string   `json:"peer,omitempty"`
	Sends    bool     `json:"sends"`
	What     string   `json:"what"`
	Change   string   `json:"change,omitempty"`
}

type coverageDocument struct {
	Rule     string   `json:"rule"`
	Status   string   `json:"status"`
	Verified uint64   `json:"verified"`
	Assumed  uint64   `json:"assumed"`
	Broken   uint64   `json:"broken"`
	Missing  []string `json:"missing"`
}

// JSON writes one document about all traces.
func JSON(out io.Writer, rs []*Report) error {
	doc := document{Schema: Schema, Tool: "tracecheck", Verdict: VerdictOf(rs), Health: healthOf(rs), Traces: []traceDocument{}, Use: useOfAll(rs)}
	doc.Situations = SituationsOf(rs)
	for _, r := range rs {
		doc.Version = r.Version
		doc.Traces = append(doc.Traces, r.document())
	}
	e := json.NewEncoder(out)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(doc)
}

func (r *Report) document() traceDocument {
	s := r.Summary
	d := traceDocument{
		Trace: r.Trace, Adapter: r.Adapter, How: r.How, Files: r.Files, Verdict: s.Verdict, Empty: r.Empty(), Partial: r.incomplete(),
		Lines:   linesDocument{r.Lines.Read, r.Lines.Checked, r.Lines.Ignored, r.Lines.Unrecognised, r.Lines.Damaged},
		Summary: summaryDocument{s.Groups, s.Servers, s.Elections, s.Restarts, s.MaxTerm, s.MaxCommit, s.Violations, s.Open, s.Quality, s.Alarms},
		Health:  r.Health.Word(), Quorum: r.quorumDocument(), Partitions: r.partitionsDocument(), InDoubt: census.Rows(r.InDoubt),
		Data: r.data(), Findings: []findingDocument{}, Coverage: []coverageDocument{}, Story: r.storyDocument(), State: r.stateDocument(), Status: r.Status,
		Aspects: r.aspects(), Differences: r.differences(), History: r.History, Use: r.Use, Unexplained: r.unexplainedDocuments(),
		Notes: slices.Concat(r.errorNotes(), s.Notes, r.nextAddition()), Roster: r.rosterDocument(), Assumptions: r.assumptionDocuments(), Omissions: r.omissionDocuments(),
	}
	d.Stalls, d.Module = r.stallDocuments(), r.moduleDocument()
	d.Hazards, d.Unseen = r.hazardDocuments(), s.Unseen.IDs()
	if s.Situations != nil {
		d.Situations = make(map[string]uint64)
	}
	for _, situation := range s.Situations {
		d.Situations[situation.Name] = situation.Count
	}
	for i := range r.Findings {
		d.Findings = append(d.Findings, r.finding(r.Findings[i]))
	}
	for i := range s.Coverage {
		c := &s.Coverage[i]
		d.Coverage = append(d.Coverage, coverageDocument{c.Rule.ID, c.Status(), c.Verified, c.Assumed, c.Broken, FactNames(c.Missing)})
	}
	return d
}

func (r *Report) data() *dataDocument {
	a := r.Summary.Account
	if a == nil {
		return nil
	}
	d := &dataDocument{Scope: a.Scope, Losses: []lossDocument{}, Unknown: append([]string{}, a.Unknown...)}
	if c := a.Clients; c != nil {
		d.Clients = &clientsDocument{c.Acknowledged, c.Read, c.Stored, c.Deleted, c.Compacted, c.Notes}
	}
	for _, e := range a.Elections {
		d.Elections = append(d.Elections, electionDocument{e.Of, e.Epoch, e.Leader, append([]int{}, e.Holders...), r.Place(e.Ref), e.Time, e.Message})
	}
	for _, l := range r.Losses() {
		var missed []missedDocument
		for _, m := range l.Missed {
			missed = append(missed, missedDocument{m.Offset, m.Value, m.Seen.Server, r.Place(m.Seen.Ref)})
		}
		d.Losses = append(d.Losses, lossDocument{
			l.Of, l.Records, l.First, l.Last, l.Committed, l.Doubtful, l.Unacknowledged, l.Pos, l.Time, l.Message, evidence(l.Why), l.Allowed, missed,
		})
	}
	return d
}

func evidence(lines []Evidence) []evidenceDocument {
	all := []evidenceDocument{}
	for _, e := range lines {
		all = append(all, evidenceDocument{e.Pos, e.Server, e.Peer, e.Sends, e.What, e.Change})
	}
	return all
}

func (r *Report) finding(f *Finding) findingDocument {
	d := findingDocument{
		Rule:  ruleDocument{f.Rule.ID, f.Rule.Name, f.Rule.Statement, f.Rule.Cite, f.inModule()},
		Class: f.class(), Position: f.Pos, Message: f.Message, Step: f.Step, Before: f.Before,
		Allowed: f.Allowed, Or: f.Otherwise(), Help: f.Help, Caveat: f.Caveat, After: f.After, Folded: f.Folded,
		Why: evidence(f.Why), Spans: [][2]int{}, Operations: f.Operations, RestsOn: textsOf(f.RestsOn),
	}
	if c := f.Condition; c != nil {
		d.False = &conditionDocument{c.Place, c.Text[min(c.From, len(c.Text)):min(c.To, len(c.Text))], strings.TrimSpace(c.Values)}
	}
	if f.Server != 0 {
		g := r.Groups.List[f.Group]
		d.Server, d.Group = g.NameOf(f.Server), g.Name
	}
	if f.Folded > 0 {
		last := f.Last
		d.Last = &last
	}
	if line := f.Line; line != nil {
		d.Text = strings.ToValidUTF8(string(line[:min(len(line), 4096)]), "\uFFFD")
		d.Spans = append(d.Spans, f.Spans...)
	}
	return d
}

// StreamFinding writes one finding as one line of JSON.
func StreamFinding(out io.Writer, r *Report, f *Finding) error {
	return line(out, struct {
		Type  string `json:"type"`
		Trace string `json:"trace"`
		findingDocument
	}{"finding", r.Trace, r.finding(f)})
}

// StreamEnd writes the outcome of a trace as one line of JSON, after its findings.
func StreamEnd(out io.Writer, r *Report) error {
	d := r.document()
	return line(out, struct {
		Type    string           `json:"type"`
		Schema  int              `json:"schema"`
		Trace   string           `json:"trace"`
		Adapter string           `json:"adapter"`
		Verdict replay.Verdict   `json:"verdict"`
		Empty   bool             `json:"empty,omitempty"`
		Partial string           `json:"incomplete,omitempty"`
		Lines   linesDocument    `json:"lines"`
		Summary summaryDocument  `json:"summary"`
		Data    *dataDocument    `json:"data,omitempty"`
		Aspects []replay.Aspect  `json:"aspects,omitempty"`
		Unseen  []string         `json:"unseen,omitzero"`
		Module  *moduleDocument  `json:"module,omitempty"`
		Stalls  []stallDocument  `json:"stalls,omitempty"`
		Hazards []hazardDocument `json:"hazards,omitempty"`

		Unexplained []unexplainedDocument `json:"unexplained,omitempty"`
		State       *stateDocument        `json:"state,omitempty"`
	}{"end", Schema, r.Trace, r.Adapter, d.Verdict, d.Empty, d.Partial, d.Lines, d.Summary, d.Data, d.Aspects, d.Unseen, d.Module, d.Stalls, d.Hazards, d.Unexplained, d.State})
}

func line(out io.Writer, v any) error {
	e := json.NewEncoder(out)
	e.SetEscapeHTML(false)
	return e.Encode(v)
}
