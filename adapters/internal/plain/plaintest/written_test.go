package plaintest

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func event(node, name string, term int, more string) string {
	return fmt.Sprintf(`{"node":%q,"event":%q,"term":%d%s}`+"\n", node, name, term, more)
}

func election(term int, winner, voter string) string {
	return event(winner, "ElectionStarted", term, "") + event(voter, "VoteGranted", term, `,"candidate":"`+winner+`"`) + event(winner, "BecameLeader", term, "")
}

func entry(node string, term, index, entryTerm int) string {
	return event(node, "LogAppend", term, fmt.Sprintf(`,"index":%d,"entry_term":%d,"cmd":"x%[1]d.%[2]d"`, index, entryTerm))
}

func commit(node string, term, index int) string {
	return event(node, "CommitAdvanced", term, fmt.Sprintf(`,"commit_index":%d`, index))
}

// TestLogIsWhatLinesHaveWritten: no line shows a request, or the end of a log.
func TestLogIsWhatLinesHaveWritten(t *testing.T) {
	// n1 leads term 3 with 1@1 2@1 3@3, n2 has 1@1 2@2, and n3 has 1@1.
	conflict := election(1, "n1", "n2") + entry("n1", 1, 1, 1) + entry("n2", 1, 1, 1) + entry("n3", 1, 1, 1) + commit("n1", 1, 1) + entry("n1", 1, 2, 1) +
		election(2, "n2", "n3") + entry("n2", 2, 2, 2) + event("n1", "StepDown", 2, "") + event("n1", "Restart", 2, "") +
		election(3, "n1", "n3") + entry("n1", 3, 3, 3) + event("n2", "StepDown", 3, "")
	committed := entry("n3", 3, 2, 1) + entry("n3", 3, 3, 3) + commit("n1", 3, 3)
	repaired := entry("n2", 3, 2, 1) + entry("n2", 3, 3, 3) + commit("n2", 3, 3)
	for name, c := range map[string]struct{ then, rule string }{
		"overwrites the conflict":      {committed + repaired, ""},
		"truncates at the conflict":    {committed + event("n2", "LogTruncated", 3, `,"from_index":2`) + repaired, ""},
		"loses an entry in a restart":  {event("n1", "Restart", 3, "") + election(4, "n1", "n3") + entry("n1", 4, 3, 4), ""},
		"commits the conflict":         {committed + commit("n2", 3, 2), "C04"},
		"commits beyond its log":       {committed + commit("n2", 3, 3), "C05"},
		"commits an old term by count": {entry("n3", 3, 2, 1) + commit("n1", 3, 2), "C02"},
		"elects an outdated log":       {committed + election(4, "n2", "n3"), "V03"},
	} {
		got, detail := outcome(judge(t, conflict+c.then, wholeRun))
		if c.rule == "" {
			assert.Equal(t, "conforms", got, "%s: %s", name, detail)
			continue
		}
		assert.Regexp(t, "^violation at \\d+ "+c.rule, got+" "+detail, name)
	}

	// After a gap or a conflict, the line may name the last entry of a batch, unless a mapping rules that out.
	for _, follower := range []string{"n3", "n2"} {
		appends := conflict + entry(follower, 3, 3, 3)
		got, detail := outcome(judge(t, appends, wholeRun))
		assert.Regexp(t, "^inconclusive at 20 L01", got+" "+detail)
		got, detail = outcome(judge(t, appends, withMapping(t, wholeRun, "conventions: {eachEntry: true}")))
		assert.Regexp(t, "^violation at 20 L01", got+" "+detail)
	}
}

// TestFirstWriteOfFollowerAfterTruncation: only leaders have written, so n1 has 1@1 2@1, and n2 has 1@2 2@2.
func TestFirstWriteOfFollowerAfterTruncation(t *testing.T) {
	conflict := election(1, "n1", "n2") + entry("n1", 1, 1, 1) + entry("n1", 1, 2, 1) +
		election(2, "n2", "n3") + entry("n2", 2, 1, 2) + entry("n2", 2, 2, 2) + event("n1", "StepDown", 2, "")
	appends := entry("n1", 2, 2, 2) + commit("n2", 2, 2)

	got, detail := outcome(judge(t, conflict+event("n1", "LogTruncated", 2, `,"from_index":2`)+appends, wholeRun))
	assert.Regexp(t, "^violation at 13 L01", got+" "+detail)
	got, detail = outcome(judge(t, conflict+event("n1", "LogTruncated", 2, `,"from_index":1`)+entry("n1", 2, 1, 2)+appends, wholeRun))
	assert.Equal(t, "conforms", got, detail)
}
