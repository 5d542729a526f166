package drive

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/metadata"
	"github.com/tracecheck/tracecheck/story"
)

// This file collects what the steps before the replay have assumed and left out. It decides nothing. Finished, piped and
// followed logs all come through here.

// basis returns what is assumed about the lines so far.
func (d *Driver) basis() assume.Basis {
	t := d.trace
	list := slices.Concat(t.sorted().Assumed, t.assumedOfLines(), d.sentOnce())
	if logs, ok := t.lines().(interface{ Assumed() assume.List }); ok {
		list = append(list, logs.Assumed()...)
	}
	if d.Report.Lines.Damaged > 0 && d.hasFinding(adapters.RecordsMissing) {
		list = append(list, assume.Assumption{Kind: assume.NothingLost, Text: "no line that could not be read explains it"})
	}
	if d.replayAloneFails() { // the guess that all dumps are from one cluster cannot cause that
		list = slices.DeleteFunc(list, func(a assume.Assumption) bool { return a.Kind == assume.OneCluster && a.IsAboutAll() })
	}
	if t.unnamedDisks && slices.ContainsFunc(d.Report.Findings, differsFromTheStart) {
		list = append(list, oneClusterOfDisks)
	}
	if t.statesGuessed && slices.ContainsFunc(d.Report.Findings, isInAppendix) {
		list = append(list, statesOfLogs)
	}
	return assume.Basis{List: list, LogOf: t.logOf}
}

// namedBasis is [Driver.basis] with the names by which the user knows the files.
func (d *Driver) namedBasis() assume.Basis {
	b := d.basis()
	if names := d.trace.userNames(); len(names) > 0 {
		b.List = b.List.Renamed(names.In)
	}
	return b
}

func (d *Driver) hasFinding(rule *spec.Rule) bool {
	return slices.ContainsFunc(d.Report.Findings, func(f *report.Finding) bool { return f.Rule == rule })
}

// replayAloneFails reports whether there are findings, and each is about the records of one metadata log.
func (d *Driver) replayAloneFails() bool {
	ofBatches := []*spec.Rule{kraft.EpochsNeverFall, kraft.EpochBegins, kraft.ChangeOfMajority}
	mayCompareLogs := func(f *report.Finding) bool {
		isOfOneLog := slices.Contains(metadata.Rules, f.Rule) || slices.Contains(ofBatches, f.Rule)
		return !isOfOneLog || f.Rule.Needs&spec.ShowsSnapshots != 0 // the snapshot may be another host's
	}
	return len(d.Report.Findings) > 0 && !slices.ContainsFunc(d.Report.Findings, mayCompareLogs)
}

// restsOn names the guesses under a breach, so that it is not folded into one with other guesses.
func (d *Driver) restsOn(b *spec.Breach) string {
	var texts []string
	for _, guess := range d.basis().Under(verdict.Lines(b)...).MayViolate() {
		mayEndSoon := guess.Text == noneSentTwice && d.repeats.first == 0
		if !guess.IsAboutAll() && !mayEndSoon {
			texts = append(texts, guess.Text)
		}
	}
	return strings.Join(texts, "; ")
}

// logOf returns the log that has a line, as the roster calls it.
func (t *Trace) logOf(ref spec.Ref) string {
	if kafka.Holds(ref) {
		return ""
	}
	in, ref := t.inputOf(ref)
	if logs, merged := in.(*merge.Merge); merged {
		return logs.LogOf(ref)
	}
	return in.Place(ref).Source
}

// oneClusterOfDisks is a guess about Kafka's metadata logs if they have no id, and differ from their first record on.
var oneClusterOfDisks = assume.Assumption{
	Kind: assume.OneCluster, Text: "these are the disks of one cluster",
	Unless: "these are the disks of different clusters; put the meta.properties of each node beside its folder, " +
		"or name the nodes of one cluster with --node NAME=FOLDER",
}

func differsFromTheStart(f *report.Finding) bool { return f.Rule == kraft.LogsMatch && f.Pos.Line == 0 }

// statesOfLogs is a guess about the files quorum-state if they contradict server logs in other folders.
var statesOfLogs = assume.Assumption{
	Kind: assume.OneCluster, A: assume.Lines{To: inAppendix - 1}, B: assume.Lines{From: inAppendix},
	Text:   "the files quorum-state are from the cluster of these logs",
	Unless: "a file quorum-state is from another cluster; put each beside the log of its node, or name both with --cluster NAME=PATH",
}

func isInAppendix(f *report.Finding) bool { return f.Ref&inAppendix != 0 }

// assumedOfLines returns the guesses about who wrote the lines of a log that may be several.
func (t *Trace) assumedOfLines() (list assume.List) {
	var joined bool
	if log, isOne := t.lines().(oneStream); isOne {
		joined, _, _ = log.Concatenated()
	}
	if t.isInBlocks() || !t.hasSeveralLogs() && roster.MayHaveTwoWriters(t.Groups.Ties()) {
		list = append(list, assume.Assumption{Kind: assume.OneWriter, Text: "each start in the file is that of the server before it"})
	}
	if joined && t.Groups.LateTies() > 0 {
		list = append(list, assume.Assumption{
			Kind: assume.OwnNames, Text: "each name in the lines is a server of its own",
			Unless: "two names in these lines are one server: the file has lines of several, and shows only later who is who",
		})
	}
	if t.resends != nil && t.resends.mayBeRun {
		list = append(list, noSecondRun)
	}
	if t.mixesServers() {
		list = append(list, assume.Assumption{Kind: assume.NoRepeats, Text: "each line is from the server of the line before it"})
	}
	return list
}

// hasSeveralLogs reports whether the lines of several servers come apart: in files of their own, or as records with a header.
func (t *Trace) hasSeveralLogs() bool {
	if key, isKey := t.Input.(*records); isKey {
		return len(key.servers) > 1
	}
	logs, merged := t.Input.(*merge.Merge)
	return merged && len(logs.Servers()) > 1
}

// mixesServers reports whether some log has the lines of several servers, and they do not say whose they are.
func (t *Trace) mixesServers() bool {
	return slices.ContainsFunc(t.Groups.List, func(g *spec.Group) bool { return g.Mixed != 0 }) || t.undivided() != ""
}

// left returns what was given with the trace, or is named by it, and was not compared with its lines.
func (t *Trace) left() assume.Omissions {
	left := slices.Clone(t.sorted().Left)
	left.Add(assume.Unchecked, t.undivided())
	if key, isKey := t.Input.(*records); isKey {
		left.Add(assume.Unchecked, key.arrivals.left(t.Groups))
	}
	if in, isOne := t.Input.(*decode.Stream); isOne {
		if answers, ok := in.Inner.(interface{ Left() assume.Omissions }); ok {
			left = append(left, answers.Left()...)
		}
	}
	logs, merged := t.lines().(*merge.Merge)
	if !merged {
		return left
	}
	absent := logs.WithoutLogs()
	if skipped := t.sorted().Assumed.Of(assume.NoLog); skipped != nil && absent != nil {
		left.Add(assume.Unchecked, "these lines name "+absent[0]+", whose log is not among them, and "+skipped[0].Unless)
	}
	var voters assume.Inventory
	for _, server := range absent {
		voters.Meet(assume.Item{Class: assume.VoterLog, Name: "the log of " + server, Why: t.sorted().WhyNoLog(server, len(absent))})
	}
	return append(left, voters.Left()...)
}

// undivided says that the trace is one log which several servers have written, in lines that do not name them. Otherwise it
// returns "".
func (t *Trace) undivided() string {
	if t.hasSeveralLogs() || !decode.TraitsOf(t.adapter).Ordinary {
		return ""
	}
	first, second := roster.TwoWriters(t.Groups.Ties())
	if first == "" {
		return ""
	}
	return fmt.Sprintf("this log has lines of several servers, such as %s and %s, and they were not compared; check one file for each server", first, second)
}

// notCompared returns the finding that shows the first guess or omission of the roster that prevents a pass.
func (t *Trace) notCompared() []spec.Breach {
	rule, text := adapters.LogsCompared, t.left().First(assume.Unchecked)
	if hiding := t.sorted().Assumed.MayHide(); hiding != nil {
		text = hiding[0].Unless
	}
	if gap := t.sorted().Left.First(assume.Unreadable); gap != "" {
		rule, text = adapters.RecordsMissing, gap
	}
	if text == "" {
		return nil
	}
	return []spec.Breach{{Rule: rule, Ref: ingest.MakeRef(0, 1), Message: t.userNames().In(text)}}
}

// unorderedLoss reports a server that has lost data, in one file that has the logs of several as if they were one after the
// other. Their clocks cannot be measured there, so the order does not show whether the others had counted on that data.
func (d *Driver) unorderedLoss() []spec.Breach {
	if _, isFile := d.trace.lines().(*decode.Stream); !isFile || d.story == nil || !d.trace.isInBlocks() {
		return nil
	}
	d.noteJoined()
	asWritten := *d.story // the question is what the lines show if their order is taken for true
	asWritten.Basis = func() assume.Basis { return assume.Basis{List: d.basis().List.Of(assume.OneWriter)} }
	for _, i := range asWritten.Story(false, false).Incidents {
		if i.Kind == story.Wiped || i.Kind == story.OldCopy {
			message := "a server has lost data here, and the lines of the others may not be in their true order around it; check one file for each server"
			return []spec.Breach{{Rule: adapters.LogsCompared, Ref: i.From.Ref, Message: message}}
		}
	}
	return nil
}
