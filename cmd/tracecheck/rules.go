package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/oldnames"
	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/formal"
	"github.com/tracecheck/tracecheck/spec/own"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// columns is the width of text output.
const columns = 100

// allRules are the rules of the protocol, the alarms, and the rules about the trace itself, in
// the order of their ids.
func allRules() []*spec.Rule {
	rules := slices.Concat(replay.Rules(), adapters.QualityRules, adapters.AlarmRules)
	slices.SortStableFunc(rules, func(a, b *spec.Rule) int { return cmp.Compare(a.ID, b.ID) })
	return rules
}

// ruleIDs returns the ids that the values of --rule or --skip stand for. A retired rule brings its successors.
func ruleIDs(names []string) ([]string, error) {
	var ids []string
	for _, name := range names {
		r, err := ruleNamed(name)
		if err != nil {
			return nil, err
		}
		ids = append(ids, r.ID)
		if retired, ok := oldnames.RuleNamed(name); ok {
			ids = append(ids, retired.Successors...)
		}
	}
	return ids, nil
}

// skipIDs is [ruleIDs] for --skip, which also takes the names of hazards.
func skipIDs(names []string) ([]string, error) {
	var rules, ofHazards []string
	for _, name := range names {
		if hazard := strings.ToLower(name); slices.Contains(ruletopic.Hazards, hazard) {
			ofHazards = append(ofHazards, hazard)
		} else {
			rules = append(rules, name)
		}
	}
	ids, err := ruleIDs(rules)
	return append(ids, ofHazards...), err
}

// ruleNamed finds a rule by its id or name, also a retired one.
func ruleNamed(name string) (*spec.Rule, error) {
	if r, ok := oldnames.RuleNamed(name); ok {
		return &spec.Rule{ID: r.ID, Name: r.Name, Statement: r.Statement, Doc: r.Today}, nil
	}
	var known, finders []string
	for _, r := range allRules() {
		if strings.EqualFold(r.ID, name) || strings.EqualFold(strings.ReplaceAll(r.Name, "-", ""), strings.ReplaceAll(name, "-", "")) {
			return r, nil
		}
		known = append(known, r.ID, r.Name)
		if slices.Contains(strings.Fields(r.Faults), strings.ToUpper(name)) {
			finders = append(finders, r.ID)
		}
	}
	if slices.Contains(ruletopic.Hazards, name) {
		return nil, exit{2, fmt.Errorf("%s is not a rule, but a hazard; --skip takes it, and tracecheck help report explains it", name)}
	}
	if name == "stall" || name == "hazard" {
		return nil, exit{2, fmt.Errorf("a %s breaks no rule; tracecheck help report explains it", name)}
	}
	if len(finders) > 0 {
		return nil, exit{2, fmt.Errorf("%s is not a rule, but a fault that the tests plant; it is found by %s", name, strings.Join(finders, ", "))}
	}
	return nil, exit{2, fmt.Errorf("unknown rule %q%s", name, suggest(name, append(known, ruletopic.Hazards...)))}
}

func newExplain() *cobra.Command {
	return &cobra.Command{
		Use:   "explain RULE",
		Short: "Explain a rule: what it demands, why, and what usually breaks it",
		Example: `  tracecheck explain V01
  tracecheck explain election-safety
  tracecheck explain figure-8    # a situation that a test should cause
  tracecheck explain false-ack   # a classic bug that a recording may miss`,
		Args:              oneArgument("the id or the name of a rule"),
		ValidArgsFunction: completeRules,
		RunE: func(c *cobra.Command, args []string) error {
			if text := cmp.Or(explainBug(args[0]), explainSituation(args[0]), explainName(args[0])); text != "" {
				_, err := io.WriteString(c.OutOrStdout(), text)
				return err
			}
			r, err := ruleNamed(args[0])
			if err != nil {
				return err
			}
			_, err = io.WriteString(c.OutOrStdout(), explain(r))
			return err
		},
	}
}

// explain returns the text of `tracecheck explain`.
func explain(r *spec.Rule) string { return labelled(r.ID+" "+r.Name, aboutRule(r)) }

// explainSituation is [explain] for a situation. It returns "" if none has that name, or if a rule has it too.
func explainSituation(name string) string {
	all := replay.Situations()
	i := slices.IndexFunc(all, func(s replay.Situation) bool { return s.Name == name })
	if _, err := ruleNamed(name); i < 0 || err == nil {
		return ""
	}
	s := all[i]
	return labelled(name+", a situation that a test should cause", []part{{"what", s.What}, {"finds", s.Finds}, {"to cause", s.How}})
}

// explainBug is [explain] for a classic bug. It returns "" if none has that id.
func explainBug(id string) string {
	for _, b := range replay.Bugs() {
		if b.ID != id {
			continue
		}
		var rules []string
		for _, r := range b.Rules {
			rules = append(rules, r.ID+" "+r.Name+": "+r.Statement)
		}
		return labelled(id+", a classic bug", []part{
			{"what", "the server " + b.Does},
			{"found by", strings.Join(rules, "; ")},
			{"needs", "a recording that shows " + strings.Join(b.Needs(), "; ")},
			{"unseen", "a pass lists it if the recording lacks one of those, or if it leaves the rule undecided at some step, which -v counts as assumed"},
		})
	}
	return ""
}

// labelled sets some parts below a heading.
func labelled(heading string, parts []part) string {
	var b strings.Builder
	b.WriteString(heading + "\n")
	for _, part := range parts {
		const margin = 11
		lines := strings.Split(text.WrapSoft(part.text, columns-margin), "\n")
		for i, line := range lines {
			label := ""
			if i == 0 {
				label = part.label
			}
			b.WriteString(strings.TrimRight(fmt.Sprintf("  %-*s%s", margin-2, label, line), " ") + "\n")
		}
	}
	return b.String()
}

// part is one labelled section in the description of a rule.
type part struct{ label, text string }

// aboutRule returns the non-empty sections of a rule's description.
func aboutRule(r *spec.Rule) (parts []part) {
	for _, p := range []part{
		{"rule", r.Statement}, {"formula", r.Formula}, {"place", placeOf(r)}, {"source", r.Cite}, {"why", r.Doc}, {"breaks", r.Breaks},
		{"allowed", r.Allowed}, {"causes", r.Causes}, {"needs", strings.Join(report.FactNames(r.Needs), ", ")},
		{"shown by", shownBy(r)},
	} {
		if p.text != "" {
			parts = append(parts, p)
		}
	}
	return parts
}

// placeOf names the actions and invariants behind a rule, or says where else it comes from.
func placeOf(r *spec.Rule) string {
	var inModules []string
	for _, module := range formal.Specifications {
		var names []string
		for _, place := range strings.Fields(r.Place) {
			if name, is := strings.CutPrefix(place, module+"!"); is {
				names = append(names, name)
			}
		}
		if len(names) > 0 {
			inModules = append(inModules, strings.Join(names, ", ")+" in "+module+".tla")
		}
	}
	switch {
	case len(inModules) > 0:
		return strings.Join(inModules, "; ")
	case r.Quality():
		return "in no specification: it is about the trace itself"
	case r.Alarm():
		return "in no specification: it comes from the messages in each system's source code"
	case slices.Contains(own.Rules, r):
		return "in the specification that you name with --spec"
	case r.Cite == "": // a retired rule
		return ""
	}
	return "in neither Raft.tla nor KRaft.tla: it comes from the source below"
}

// shownBy says which logs a rule can judge. An invariant also holds single lines against each other.
func shownBy(r *spec.Rule) string {
	text := strings.Join(showing(r), ", ")
	isOfRaft := r.Needs != 0 && appliesTo(check.Named("json"), r)
	if text != "" && (r.Invariant() || isOfRaft) {
		text += "; in part by other logs"
	}
	return text
}

// rulesOfRPCs are the rules that an RPC trace decides from its messages, although it shows no state.
var rulesOfRPCs = strings.Fields("C01 C02 C16 I01 I03 I04 I05 I06 I09 L01 L03 L08 L10 L12 L15 M01 M02 M03 M05 M09 V01 V03 V07 V08 V10 V16 V17")

// showing names the adapters whose logs show everything that a rule needs.
func showing(r *spec.Rule) (names []string) {
	if r.Needs == 0 {
		return nil
	}
	for _, a := range check.Adapters() {
		shows := r.Needs&^a.Shows == 0 && appliesTo(a, r)
		if a.Name == "rpc" && !r.Quality() {
			shows = slices.Contains(rulesOfRPCs, r.ID)
		}
		if shows {
			names = append(names, a.Name)
		}
	}
	return names
}

// appliesTo reports whether a rule belongs to the adapter's protocol. Invariants belong to all protocols.
func appliesTo(a *adapters.Adapter, r *spec.Rule) bool {
	switch {
	case r.Invariant():
		return true
	case a.Rules != nil:
		return slices.Contains(a.Rules, r)
	}
	return slices.Contains(spec.Rules, r) || slices.Contains(quality.Rules, r)
}

func newRules() *cobra.Command {
	var format string
	c := &cobra.Command{
		Use:   "rules",
		Short: "List all rules",
		Long: `Rules lists everything that is checked. The letter of an id is its family:

  Raft   V votes, terms and roles   L log          C commits, applying and reads
         S snapshots                M membership   P persistence and restarts
         I safety invariants
  Kafka  K the KRaft quorum         D metadata     R replicas of partitions
         E idempotent producers     X transactions G consumer groups
         H client histories
  Other  T your own specification (check --spec)
         A alarms that the system raises itself
         Q problems with the trace, which are never violations`,
		Example: `  tracecheck rules
  tracecheck rules -o json | jq -r '.[] | select(.faults | index("F01")) | .id'`,
		Args: noArguments,
		RunE: func(c *cobra.Command, _ []string) error {
			switch format {
			case "text":
				_, err := fmt.Fprintln(c.OutOrStdout(), rulesTable())
				return err
			case "json":
				return rulesJSON(c.OutOrStdout())
			}
			return exit{2, fmt.Errorf("unknown format %q for -o, which takes text or json%s", format, suggest(format, []string{"text", "json"}))}
		},
	}
	c.Flags().StringVarP(&format, "output", "o", "text", "text or json")
	return c
}

func rulesTable() string {
	t := table.NewWriter()
	t.SetStyle(table.StyleLight)
	t.Style().Format.Header = text.FormatDefault
	t.AppendHeader(table.Row{"id", "name", "the rule"})
	t.SetColumnConfigs([]table.ColumnConfig{{Number: 3, WidthMax: columns - 45, WidthMaxEnforcer: text.WrapSoft}})
	for _, r := range allRules() {
		t.AppendRow(table.Row{r.ID, r.Name, r.Statement})
	}
	return t.Render()
}

func rulesJSON(w io.Writer) error {
	type document struct {
		ID        string   `json:"id"`
		Name      string   `json:"name"`
		Statement string   `json:"statement"`
		Formula   string   `json:"formula"`
		Cite      string   `json:"cite"`
		Doc       string   `json:"doc"`
		Breaks    string   `json:"breaks"`
		Allowed   string   `json:"allowed"`
		Causes    string   `json:"causes"`
		Faults    []string `json:"faults"`
		Needs     []string `json:"needs"`
		Places    []string `json:"places"`
	}
	rules := []document{}
	for _, r := range allRules() {
		rules = append(rules, document{
			r.ID, r.Name, r.Statement, r.Formula, r.Cite, r.Doc, r.Breaks, r.Allowed, r.Causes,
			strings.Fields(r.Faults), report.FactNames(r.Needs), strings.Fields(r.Place),
		})
	}
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(rules)
}
