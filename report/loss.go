package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/fatih/color"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
)

// Loss is a [loss.Loss] with its positions.
type Loss struct {
	*loss.Loss
	Pos Position
	Why []Evidence
}

// Losses returns what was lost, with the places that show it.
func (r *Report) Losses() (losses []*Loss) {
	if r.Summary.Account == nil || r.Place == nil {
		return nil
	}
	all := r.Summary.Account.Losses
	for i := range all {
		l := &Loss{Loss: &all[i], Pos: r.Place(all[i].Ref)}
		for _, e := range all[i].Why {
			l.Why = append(l.Why, Evidence{e, r.Place(e.Ref)})
		}
		losses = append(losses, l)
	}
	return losses
}

// LossText writes what was lost, when, which lines prove it, and which setting allows it.
func LossText(out io.Writer, l *Loss, o TextOptions) error {
	w := &writer{w: out, columns: o.Width}
	w.lossTitle(l, o)
	w.printf("   --> %s\n", l.Pos)
	w.field("when", l.Time)
	w.why(l.Pos, withBrokers(l.Why))
	w.field("clients", missed(l.Missed))
	w.field("allowed", l.Allowed)
	w.printf("\n")
	return w.err
}

func (w *writer) lossTitle(l *Loss, o TextOptions) {
	w.printf("%s %s\n", o.paint(color.FgYellow, "loss:"), l.Message)
}

// withBrokers says that the servers in the evidence are brokers. A bare number would stand beside that of its row.
func withBrokers(why []Evidence) []Evidence { return withNoun("broker", why) }

// withNoun puts a noun before each name that is only a number.
func withNoun(noun string, why []Evidence) []Evidence {
	why = slices.Clone(why)
	for i := range why {
		if _, err := strconv.Atoi(why[i].Server); err == nil {
			why[i].Server = noun + " " + why[i].Server
		}
	}
	return why
}

// text is the text report of one loss.
func (l *Loss) text() string {
	var b strings.Builder
	_ = LossText(&b, l, TextOptions{})
	return clean(strings.TrimSpace(b.String()))
}

// lost sums up what was lost: "112 records of 3 partitions are gone, 30 of them committed".
func lost(a *loss.Account) string {
	var records, committed, doubtful uint64
	of := map[string]bool{}
	for i := range a.Losses {
		records += a.Losses[i].Records
		committed += a.Losses[i].Committed
		doubtful += a.Losses[i].Doubtful
		of[a.Losses[i].Of] = true
	}
	are, how := "are", "none of them committed"
	if records == 1 {
		are, how = "is", "not committed"
	}
	switch {
	case committed == records:
		return fmt.Sprintf("%s of %s %s gone", prose.Plural(records, "committed record"), prose.Plural(len(of), "partition"), are)
	case doubtful > 0 && records == 1:
		how = "and may have been committed"
	case doubtful > 0:
		how = "up to " + prose.Thousands(committed+doubtful) + " of them committed"
	case committed > 0:
		how = prose.Thousands(committed) + " of them committed"
	}
	return fmt.Sprintf("%s of %s %s gone, %s", prose.Plural(records, "record"), prose.Plural(len(of), "partition"), are, how)
}

// uncleanElections counts them for the headline: "3 unclean elections". It is empty if there are none, or if a loss is proved.
func (r *Report) uncleanElections() string {
	a := r.Summary.Account
	if a == nil || len(a.Elections) == 0 || a.Lost() {
		return ""
	}
	count := prose.Plural(len(a.Elections), "unclean election") + " may have lost records"
	if e := r.leaderWithNewDisk(); e != nil {
		return fmt.Sprintf("broker %d has led %s with a new disk; %s", e.Leader, e.Of, count)
	}
	return count
}

// leaderWithNewDisk returns the first election of a broker whose disk may have been empty, or nil.
func (r *Report) leaderWithNewDisk() *loss.Election {
	if a := r.Summary.Account; a != nil && len(a.Elections) > 0 && hidden.HasNewDisk(&a.Elections[0]) {
		return &a.Elections[0]
	}
	return nil
}

// dataOutcome says what became of the data. It says "nothing was lost" only if the input could have shown a loss.
func dataOutcome(s *replay.Summary) string {
	switch a := s.Account; {
	case len(a.Losses) > 0:
		return "lost " + amounts(a.Losses)
	case len(a.Elections) > 0:
		return "no loss is proved, but records may be gone after " + prose.Plural(len(a.Elections), "unclean election")
	case s.Violations > 0:
		return "see the violations; nothing else is seen to be lost"
	case a.Changes > 0 && len(a.Unknown) == 0:
		return "nothing was lost in them"
	case a.Changes > 0, a.Clients != nil:
		return "no loss seen"
	case a.Compared > 0:
		return "no loss seen; records that a broker has already dropped show only in its server.log and state-change.log"
	case a.Disks:
		return "one disk alone shows no loss; those of other brokers, or their state-change.log, would"
	case a.Leaders:
		return "no loss seen; only a change of leader can show one"
	}
	return "no loss shows in these lines; state-change.log would show every change of leader"
}

// data writes the "data" and "clients" rows of the summary. If steps will be among the notes, their next step waits for that.
func (w *writer) data(r *Report, showsNotes bool) {
	a := r.Summary.Account
	if a == nil {
		return
	}
	w.field("data", a.Scope+": "+dataOutcome(r.Summary))
	w.elections(r, a.Elections)
	w.lossCauses(a.Losses)
	for _, u := range a.Unknown[:min(len(a.Unknown), listedUnknown)] {
		w.field("", "not known: "+u)
	}
	if n := len(a.Unknown) - listedUnknown; n > 0 {
		w.field("", fmt.Sprintf("and %d more that are not known", n))
	}
	if a.Clients != nil {
		w.clients(a.Clients)
	}
	if !showsNotes || !r.hasPartitionSteps() {
		w.field("next", r.rescue())
	}
}

// rescue returns the next step for records that may be lost, or "".
func (r *Report) rescue() string {
	a := r.Summary.Account
	if a == nil {
		return ""
	}
	return cmp.Or(loss.Rescue(a.Elections...), afterLoss(a))
}

// elections names the unclean elections, the first few in full.
func (w *writer) elections(r *Report, all []loss.Election) {
	label, full := "unclean", min(len(all), listedUnknown)
	for _, e := range all[:full] {
		w.field(label, strings.TrimSpace(fmt.Sprintf("%s %s (%s)", e.Time, e.Message, r.at(r.Place(e.Ref)))))
		label = ""
	}
	var names []string
	for _, e := range all[full:min(len(all), full+listedLosses)] {
		names = append(names, e.Of)
	}
	if len(all) > full+listedLosses {
		names = append(names, "and others")
	}
	if names != nil {
		w.field("", fmt.Sprintf("and %d more, in %s; -o json lists each", len(all)-full, strings.Join(names, ", ")))
	}
}

// clients writes what became of the records that the histories name.
func (w *writer) clients(c *loss.Clients) {
	text := fmt.Sprintf("%s acknowledged, %s read", prose.Plural(c.Acknowledged, "record"), prose.Thousands(c.Read))
	if c.Stored > 0 {
		text += fmt.Sprintf("; of the acknowledged, %s are on the brokers, %s were deleted and %s compacted", prose.Thousands(c.Stored), prose.Thousands(c.Deleted), prose.Thousands(c.Compacted))
	}
	w.field("clients", text)
	for _, note := range c.Notes[:min(len(c.Notes), listedUnknown)] {
		w.field("", note)
	}
	if n := len(c.Notes) - listedUnknown; n > 0 {
		w.field("", fmt.Sprintf("and %d more notes in -o json", n))
	}
}

// missed names the lost records that clients rely on; empty if the histories have none.
func missed(all []loss.Missed) string {
	if len(all) == 0 {
		return ""
	}
	text := "miss " + prose.Plural(len(all), "record") + " that Kafka had acknowledged or delivered"
	if first, last := all[0].Value, all[len(all)-1].Value; len(all) > 1 && first != "" && last != "" {
		text += fmt.Sprintf(", from value %.40s to %.40s", first, last)
	}
	text += "; -o json lists each"
	if slices.ContainsFunc(all, func(m loss.Missed) bool { return m.Committed == spec.Unknown }) {
		text += ". An acknowledgement proves a commit only with acks=all; if the producer had that, add --assume acks=all"
	}
	return text
}

// How many unknowns and losses the summary lists.
const listedUnknown, listedLosses = 5, 20

// amounts lists losses in short: "73 of orders-0, 30 of payments-1".
func amounts(losses []loss.Loss) string {
	var parts []string
	for _, l := range losses[:min(len(losses), listedLosses)] {
		parts = append(parts, prose.Thousands(l.Records)+" of "+l.Of)
	}
	if n := len(losses) - listedLosses; n > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", n))
	}
	return strings.Join(parts, ", ")
}
