package replay

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// This file turns breaches into findings, and lists them. A repeat of a listed finding is folded into it: it only raises
// [Finding.Folded]. trial.go explains the strengths, which say how sure a finding is.

// judge lists the breaches of the current line, which are in t.found.
func (c *Checker) judge(t *trial, a *spec.Action) {
	for i := range t.found {
		found := &t.found[i]
		if found.Rule.Quality() {
			c.listFlaw(found.Breach)
			continue
		}
		if t.restsOnImpossibleLog(found.Breach) {
			continue
		}
		if c.countIfHidden(found.Rule) {
			continue
		}
		// Look for other explanations first, since they can make the finding inconclusive.
		f := t.finding(found, a)
		t.nameKnownFault(f)
		t.blameKilled(f)
		t.noteRivals(f)
		if t.group.OfStates {
			t.addHelp(f, a)
		}
		f.Open = f.strength < t.strengthForViolation(f.Rule)
		if f.Open && t.group.Complete && t.group.Apart { // the user has ruled out a missing line
			f.Unless = cmp.Or(f.Unless, "the lines of the files happened in another order than their times say; let all servers write to one file")
		}
		if f.strength == ifComplete && c.folded[f.fold()] == nil { // the search replays the trace, so skip it for a repeat
			f.Missing = c.excuse(t, found.missing)
		}
		if !t.group.OfStates || !t.detectRepeat(f, false) { // the recorded RPCs may have shown the same fault
			t.count(f.Rule, f.strength)
			c.list(f)
		}
		if found.About == hidden.ImpossibleLog && !f.Open {
			t.impossibleLogAt = f.Ref
		}
		t.lines.signs.beginnings.noteFinding(&t.lines.writer(a.Server).beginning)
		c.noteFaulty(t, f)
	}
}

// noteFaulty remembers that a server has had a finding.
func (c *Checker) noteFaulty(t *trial, f *Finding) {
	t.faulty.Add(f.Server)
	t.strongestFinding = max(t.strongestFinding, f.strength)
	c.undecided = true
}

// restsOnImpossibleLog reports whether a breach may be untrue, because an earlier line has a log that breaks Log Matching. The machine
// knows a log by its last entry, so it can no longer tell which entries a server holds. Nor can it where a write turns out to be missing.
func (t *trial) restsOnImpossibleLog(b *spec.Breach) bool {
	isMisled := t.impossibleLogAt != 0 && t.impossibleLogAt != b.Ref || t.unwrittenAt != 0 && t.unwrittenAt == b.Ref
	return isMisled && slices.Contains(comparingEntries, b.Rule.ID)
}

// comparingEntries are the rules that look up an entry before the end of a log.
var comparingEntries = []string{"L01", "L02", "L03", "L04", "L06", "L09", "L11", "C02", "C04", "P03", "P06", "I03", "I04", "I05", "I07", "I09"}

// finding turns a breach into a finding. It is weaker than the readings say if its line is in doubt.
func (t *trial) finding(found *verdictOf, a *spec.Action) *Finding {
	f := &Finding{Breach: *found.Breach, After: t.faulty.Has(found.Server), Term: t.first.State(a.Server).CurrentTerm, strength: found.strength}
	if a.Own == besideStates { // the line is a recorded request, whose sender may have left that term
		f.Term = a.Message.Term
	}
	if f.strength == ifComplete && t.lines.mayLackTail(a) {
		f.Doubt("the crash has taken the last lines before the restart")
	}
	if f.strength == ifMessages && a.Flags&spec.Ahead != 0 {
		f.strength = ifComplete
		f.Unless = "a line is missing, and another one has not arrived yet; check the finished files"
	}
	if t.followsRestartLine && f.Rule == spec.RoleGraph { // the state that it has loaded may be missing
		f.strength = min(f.strength, ifComplete)
	}
	if f.strength < certain && t.hasLostLine {
		f.Doubt("a line that is missing or could not be read explains it")
	}
	if f.strength < certain {
		t.doubtTie(f, a)
	}
	if f.strength < certain {
		t.doubtIfGuessed(f)
	}
	t.doubtOldState(f)
	t.doubtOpenVotes(f, a)
	t.doubtVoters(f)
	if a.Flags&spec.SameLine != 0 || f.Doubtful {
		f.strength = inDoubt // the line may just have been written twice
	}
	return f
}

// Stands reports whether a finding is a violation, by all lines so far.
func (c *Checker) Stands(f *Finding) bool {
	return f.strength >= c.trials[f.Group].strengthForViolation(f.Rule)
}

// Quality lists a finding about the trace itself. It returns nil if the finding
// is folded into an earlier one of its rule, or beyond the limit.
func (c *Checker) Quality(rule *spec.Rule, ref spec.Ref, message string) *Finding {
	return c.listFlaw(&spec.Breach{Rule: rule, Ref: ref, Message: message})
}

// Mistake is [Checker.Quality] for a line that was not understood. Findings with the same about are folded.
func (c *Checker) Mistake(rule *spec.Rule, ref spec.Ref, about, message string) *Finding {
	quorum := ruleOfTally[about]
	if quorum == nil || len(c.trials) == 0 {
		return c.listFlawAbout(about, &spec.Breach{Rule: rule, Ref: ref, Message: message})
	}
	if c.countIfHidden(quorum) {
		return nil
	}
	f := &Finding{Breach: spec.Breach{Rule: quorum, Ref: ref, Message: message, About: about, Help: likelyBug(quorum)}, Open: true, strength: inDoubt}
	f.Doubt("the program keeps something else under that name")
	c.trials[f.Group].count(quorum, inDoubt)
	c.undecided = true
	return c.list(f)
}

// ruleOfTally has the rule that a server seems to break if its own tally lacks a majority.
var ruleOfTally = map[string]*spec.Rule{hidden.MinorityOfCopies: spec.CommitQuorum, hidden.MinorityOfVotes: spec.ElectionQuorum}

func (c *Checker) listFlaw(b *spec.Breach) *Finding { return c.listFlawAbout("", b) }

func (c *Checker) listFlawAbout(about string, b *spec.Breach) *Finding {
	if c.countIfHidden(b.Rule) {
		return nil
	}
	c.quality[b.Rule]++
	f := &Finding{Breach: *b, strength: aboutTrace}
	f.About = about
	return c.list(f)
}

// fold is the key under which repeated findings are merged.
type fold struct {
	rule     *spec.Rule
	group    uint32
	server   spec.ID
	strength strength
	about    string
}

// fold returns the key under which repeats of f are merged.
func (f *Finding) fold() fold { return fold{f.Rule, f.Group, f.Server, f.strength, f.About} }

// list lists a finding, unless it is folded into an earlier one or beyond the limit.
func (c *Checker) list(f *Finding) *Finding {
	if c.RestsOn != nil && f.strength != aboutTrace {
		f.About += c.RestsOn(&f.Breach)
	}
	key := f.fold()
	if first := c.folded[key]; first != nil {
		first.Folded++
		first.LastRef = f.Ref
		return c.unlisted(f)
	}
	if c.options.MaxFindings > 0 && c.listed[f.strength] >= c.options.MaxFindings {
		return c.unlisted(f)
	}
	c.listed[f.strength]++
	c.folded[key] = f
	c.findings = append(c.findings, f)
	c.newFindings = append(c.newFindings, f)
	return f
}

// unlisted returns f marked as unlisted if [Options.Live] is set; otherwise nil.
func (c *Checker) unlisted(f *Finding) *Finding {
	if !c.options.Live {
		return nil
	}
	f.Unlisted = true
	c.newFindings = append(c.newFindings, f)
	return f
}
