package hunt

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

func TestRepeatedStepsAreFolded(t *testing.T) {
	var story []toldStep
	for i := range uint64(24) {
		event := []string{"n0 is asked to write %d", "n1 gets n0's AppendEntries of step %d"}[i%2]
		story = append(story, toldStep{event: fmt.Sprintf(event, i), before: lineCounts{traceLines: i}, after: lineCounts{traceLines: i + 1}})
	}
	var o Outcome
	o.noteStory(outline(story, &report.Finding{Pos: report.Position{Line: 21}}))
	var texts []string
	for _, note := range o.notes {
		texts = append(texts, note.Text)
	}
	require.Equal(t, []string{
		"1. n0 is asked to write 0 [line 1]",
		"2. n1 gets n0's AppendEntries of step 1 [line 2]",
		"3-18. 16 more steps like 1-2",
		"19. n0 is asked to write 18 [line 19]",
		"20. n1 gets n0's AppendEntries of step 19 [line 20]",
		"21. n0 is asked to write 20 [line 21; the finding cites it]",
	}, texts[:6])
}

func TestLongStoryLeadsToItsFinding(t *testing.T) {
	var story []toldStep
	for i := range uint64(500) {
		step := toldStep{event: strings.Repeat("x", int(i)), before: lineCounts{traceLines: i}, after: lineCounts{traceLines: i + 1}}
		step.isTick = 190 <= i && i < 199
		story = append(story, step)
	}
	var o Outcome
	o.noteStory(outline(story, &report.Finding{Pos: report.Position{Line: 200}}))
	require.Len(t, o.notes, shownSteps+2)
	require.Equal(t, "191-199. 9 ticks pass, and no server sends anything", o.notes[shownSteps-1].Text)
	require.Contains(t, o.notes[shownSteps].Text, "the finding cites it")
	require.Contains(t, o.notes[shownSteps+1].Text, "from 201 on are not listed")
}

func TestStepsNameTheirTrigger(t *testing.T) {
	event := func(do script.Verb, wasOverdue bool, kinds ...spec.MessageType) string {
		step := script.Step{Do: do, Server: "n0"}
		told := toldStep{server: "n0", event: eventOf(step)}
		for _, kind := range kinds {
			told.sent = append(told.sent, &message{kind: kind, name: script.Message{Kind: kind.String()}})
		}
		told.nameTrigger(step, wasOverdue)
		return told.event
	}
	require.Equal(t, "n0 times out", event(script.TimeOut, false, ask))
	require.Equal(t, "n0 wakes at a timer", event(script.TimeOut, false, ack))
	require.Equal(t, "n0 is asked to read key 0", event(read, true, replicate, replicate))
	require.Equal(t, "n0, whose timers are overdue, is asked to read key 0", event(read, true, ask, replicate))
	require.Equal(t, "sends n1 and n2 it, in 3 messages", (&effect{singular: "sends %s it", names: []string{"n2", "n1", "n2"}}).String())
}

func TestEffectsOfOneSortShareAPhrase(t *testing.T) {
	n := narration{story: []toldStep{{event: "n0 gets a tick"}}, telling: true}
	for _, index := range []int64{3, 4, 5, 7} {
		n.tellApplied(index)
	}
	require.Equal(t, "n0 gets a tick; applies entries 3-5 and 7", n.story[0].sentence())
}

func TestDetailsShowOnlyWhatAMessageHas(t *testing.T) {
	require.Empty(t, (&message{kind: ack, agrees: true}).details())
	piece := message{kind: snapshot, has: spec.MsgTerm | spec.MsgLogIndex | spec.MsgLogTerm, term: 3, index: 9, indexTerm: 2,
		body: `{"message":{"Offset":512,"Done":false,"LeaderCommit":12,"data":{"offset":1}}}`}
	require.Equal(t, " (term 3, last entry 9@2, offset 512, done false, commit 12)", piece.details())
}

func TestRepliesShowTheirIndexUnderAnyName(t *testing.T) {
	for keys, want := range map[string]string{
		`"success":true,"match_index":37`:             " (term 2, up to 37)",
		`"success":true,"last_log_index":37`:          " (term 2, last index 37)",
		`"success":true,"in_reply_to":5,"have":37`:    " (term 2, have 37)",
		`"success":false,"in_reply_to":5,"resume":37`: " (term 2, resume 37)",
	} {
		n := newNetwork([]byte(`{"tracecheck":1,"keys":{}}`))
		m := &message{from: "n0", to: "n1", body: `{"type":"append_entries_result","term":2,` + keys + "}"}
		require.Empty(t, n.recognise(m, lineOf(m, delivered)))
		require.Equal(t, want, m.details())
	}
}

// TestStoryIsAboutTheHeadline: a crash is listed at once, and a commit without a majority only when the trace has ended.
func TestStoryIsAboutTheHeadline(t *testing.T) {
	rules := replay.Rules()
	finding := func(id string, isOpen bool) *report.Finding {
		rule := rules[slices.IndexFunc(rules, func(r *spec.Rule) bool { return r.ID == id })]
		return &report.Finding{Finding: &replay.Finding{Breach: spec.Breach{Rule: rule}, Open: isOpen}}
	}
	doubt, crash, commit := finding("L01", true), finding("A07", false), finding("C02", false)
	require.Same(t, commit, gravest([]*report.Finding{doubt, crash, commit}))
	require.Same(t, crash, gravest([]*report.Finding{doubt, crash}))
	require.Same(t, doubt, gravest([]*report.Finding{doubt}))
}
