package rafttest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/explore"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

var wholeBehaviours = flag.Int("whole", 1, "how many behaviours each test changes, unless the run is short")

// TestWholeBehaviours: the machine and the module accept each behaviour of the module. They also agree on it after a
// field of a line is changed, a line is dropped or one is added.
func TestWholeBehaviours(t *testing.T) {
	if testing.Short() {
		t.Skip("it is a search; make test-long runs it")
	}
	count, editor := *wholeBehaviours, &explore.Editor[line]{}
	if testing.Short() {
		count, editor.Most = 1, 60
	}
	model := explore.Load(t, "raft", "MCRaft", "long", `Server = {a, b, c, d}`, `Voters = {a, b, c}`)
	c, format := NewCluster(model), loadFormat(t)
	for seed := *firstSeed * 1000; count > 0; seed++ {
		steps := Draw(t, model, seed, 400)
		if !isEventful(steps) {
			continue
		}
		lines := completeTrace(t, c, steps)
		editor.Try(t, rand.New(rand.NewPCG(seed, 64)), explore.Subject[line]{
			Name: fmt.Sprint("seed ", seed), Lines: lines,
			Fixed: len(c.Names), // the first starts may show anything
			Kind:  line.action, Judge: judgeOf(lines, func(replay.Finding) bool { return false }),
			Changes: func(l line) []explore.Edit[line] { return format.changes(l, c.Names) },
		})
		count--
	}
	editor.Finish(t, format.fields(), notChanged)
}

// isEventful reports whether a behaviour commits, restarts with messages under way, installs a snapshot, changes its
// members and reads.
func isEventful(steps []explore.Step) bool {
	missing := map[spec.Kind]bool{spec.Apply: true, spec.Restart: true, spec.InstallSnapshot: true, spec.TakeSnapshot: true, spec.ChangeConfiguration: true, spec.Read: true}
	for _, s := range steps {
		if kind := KindOf(s); kind != spec.Restart || len(Items(s.From.Get("messages"))) > 0 {
			delete(missing, kind)
		}
	}
	return len(missing) == 0
}

// completeTrace returns the lines of a behaviour, and declares that none is missing.
func completeTrace(t *testing.T, c *Cluster, steps []explore.Step) (lines []line) {
	for text := range bytes.Lines(c.Encode(t, c.Trace(steps), Style{Decoded: true})) {
		var l line
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber()
		require.NoError(t, decoder.Decode(&l))
		lines = append(lines, l)
	}
	lines[0]["complete"] = true
	return lines
}

// judgeOf returns [explore.Subject.Judge] for a behaviour, whose lines it encodes only once.
func judgeOf(behaviour []line, isOff func(replay.Finding) bool) func([]line, int) explore.Judgement {
	encode := func(lines []line) (texts []string) {
		for _, l := range lines {
			texts = append(texts, l.String())
		}
		return texts
	}
	texts := encode(behaviour)
	return func(lines []line, same int) explore.Judgement {
		return judge(slices.Concat(texts[:same], encode(lines[same:])), isOff)
	}
}

// judge checks a trace as `--spec raft` does, without some findings.
func judge(lines []string, isOff func(replay.Finding) bool) (j explore.Judgement) {
	s, err := checkWith([]byte(strings.Join(lines, "")), replay.Options{Module: true})
	if err != nil {
		return explore.Judgement{Unread: true}
	}
	for _, f := range slices.Backward(slices.DeleteFunc(s.Findings, isOff)) {
		why := fmt.Sprintf("line %d, %s: %s\n%s", f.Ref, f.Rule.ID, f.Message, lines[f.Ref-1])
		if f.Rule.ID == "T01" {
			j.Module = why
		} else {
			j.Machine = why
		}
	}
	if s.Module.Unchecked && j.Machine != "" { // after a gap, the module's refusal is no finding
		j.Module = cmp.Or(j.Module, "it cannot follow the trace")
	}
	return j
}

// line is a line of a trace in the native format.
type line map[string]any

func (l line) action() string { return fmt.Sprint(l["action"]) }

func (l line) String() string {
	text, _ := json.Marshal(l) // it has come from JSON
	return string(text) + "\n"
}

// with returns a copy of a JSON value in which the part at a path is another.
func with(v any, path []any, part any) any {
	if len(path) == 0 {
		return part
	}
	if i, isIndex := path[0].(int); isIndex {
		list := slices.Clone(v.([]any))
		list[i] = with(list[i], path[1:], part)
		return list
	}
	object, key := maps.Clone(v.(map[string]any)), path[0].(string)
	object[key] = with(object[key], path[1:], part)
	return object
}
