package recording_test

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// rewriting is another way to write down a run.
type rewriting struct {
	name    string
	law     law
	applies func(*run) bool // nil if it suits every run
	change  func(*run)
}

// rewrites are applied in this order: first the values, then the choice of lines, and last the files.
var rewrites = []rewriting{
	{name: "from term 1, without idle states", law: harmless, applies: (*run).startsIdle, change: (*run).startInTermOne},
	{name: "counted from zero", applies: (*run).startsUncommitted, change: (*run).countFromZero},
	{name: "only terms", law: allowed, change: inEntries(func(_ *run, e state) { delete(e, "command") })},
	{name: "optional fields", change: (*run).addOptionalFields},
	{name: "a further key in entries", change: inEntries(func(r *run, e state) { e["client"], e["_seenAt"] = e["term"], r.Int() })},
	{name: "local fields in entries", change: inStates(func(r *run, s state) {
		log, _ := s["log"].([]any)
		for _, e := range log {
			e := e.(state)
			e["committed"], e["receivedAt"], e["acks"] = integer(e["index"]) <= integer(s["commitIndex"]), r.Int(), r.IntN(3)
			if s["role"] == "leader" && e["command"] != nil && integer(e["term"]) == integer(s["term"]) {
				e["waiter"] = r.Int()
			}
		}
	})},
	{name: "an empty config in entries", change: inEntries(func(_ *run, e state) {
		if e["config"] == nil {
			e["config"] = state{"voters": nil}
		}
	})},
	{name: "zeros on some servers", law: showsLess, change: inEntries(func(r *run, e state) {
		e["command"] = pick(r, state{"op": e["command"]}, state{"op": e["command"], "ttl": 0})
	})},
	{name: "commands as bytes or absent", law: showsLess, change: inEntries(func(r *run, e state) {
		e["command"] = pick[any](r, state{"op": e["command"]}, "00ff", nil)
	})},
	{name: "short tails", law: showsLess, applies: (*run).hasIndexes, change: inLogs(func(_ *run, log []any) []any { return log[len(log)-1:] })},
	{name: "only the end of the log", law: allowed, applies: (*run).hasIndexes, change: inStates(showOnlyEnd)},
	{name: "unreadable entries", law: showsLess, change: inLogs(func(r *run, log []any) []any {
		if r.IntN(4) == 0 {
			log[r.IntN(len(log))] = []any{true}
		}
		return log
	})},
	{name: "null for an empty log", change: inStates(func(_ *run, s state) {
		if log, has := s["log"].([]any); has && len(log) == 0 {
			s["log"] = nil
		}
	})},
	{name: "restarts as labels", applies: (*run).hasOnlyStates, change: (*run).labelRestarts},
	{name: "labels", change: (*run).label},
	{name: "the message beside the state", change: inStates(func(r *run, s state) {
		s["to"], s["request"] = s["server"], state{"term": r.IntN(9), "lastLogIndex": r.IntN(9), "votedFor": "x"}
	})},
	{name: "the application's data", change: inStates(func(r *run, s state) {
		s[pick(r, "kv", "state", "store")] = state{pick(r, "group", "server", "ts", "event", "tracecheck", "lastApplied"): 1.7e9 + r.IntN(99)}
		s["timer"], s["leader"], s["status"] = r.IntN(300), s["votedFor"], pick(r, "ok", "down", "leader")
	})},
	{name: "no promise, and gaps", law: showsLess, change: func(r *run) { delete(r.header, "wholeRun"); r.loseStates() }},
	{name: "an excerpt", law: showsLess, change: func(r *run) {
		delete(r.header, "wholeRun")
		delete(r.header, "voters")
		r.lines = r.lines[len(r.lines)/2:]
	}},
	{name: "begins late", law: showsLess, change: func(r *run) { r.lines = r.lines[r.IntN(len(r.lines)):] }},
	{name: "ends early", law: showsLess, applies: (*run).hasOnlyStates, change: func(r *run) { r.lines = r.lines[:1+r.IntN(len(r.lines))] }},
	{name: "numbered, with gaps", law: showsLess, change: func(r *run) { r.number(); r.loseStates() }},
	{name: "numbered, with a repeated batch", law: unclear, applies: (*run).hasOnlyStates, change: func(r *run) { r.number(); r.repeatBatch() }},
	{name: "a skipped number", law: harmless, change: func(r *run) {
		steps := slices.Repeat([]int{1}, len(r.lines))
		steps[r.IntN(len(steps))] = 2
		r.countBy(steps)
	}},
	{name: "a count of messages", law: harmless, change: func(r *run) {
		r.countBy(append(slices.Repeat([]int{1}, 12), slices.Repeat([]int{1, 3, 1, r.IntN(2), 1}, len(r.lines))...))
	}},
	{name: "numbered", applies: (*run).lacksNumbers, change: (*run).number},
	{name: "another counter", applies: (*run).lacksNumbers, change: (*run).countOtherwise},
	{name: "times in seconds", change: func(r *run) { r.stamp(time.Millisecond, time.RFC3339) }},
	{name: "each state twice", change: (*run).doubleStates},
	{name: "a file for each server", applies: (*run).hasWriters, change: func(r *run) { r.divide(time.Millisecond) }},
	{name: "files with a coarse clock", law: showsLess, applies: (*run).hasWriters, change: func(r *run) { r.divide(time.Millisecond / 4) }},
	{name: "a file begun anew", law: showsLess, applies: (*run).hasWriters, change: (*run).emptyAFile},
	{name: "sent again with their times", law: unclear, applies: (*run).isOneFileOfStates, change: func(r *run) {
		r.stamp(time.Millisecond, time.RFC3339Nano)
		r.repeatBatch()
	}},
	{name: "a clock that steps back", law: unclear, applies: (*run).isOneFileOfStates, change: func(r *run) {
		period := 1 + r.IntN(len(r.lines))
		for i, line := range r.lines {
			line["time"] = 1790000000000 + i%period
		}
	}},
	{name: "a misspelt key", law: showsLess, change: (*run).misspell},
	{name: "inside a key of a logger", law: harmless, applies: (*run).hasWriters, change: func(r *run) {
		key := pick(r, "raft", "fields", "state")
		for i, line := range r.lines {
			r.lines[i] = state{"level": "info", key: line}
		}
	}},
	{name: "flags for the header", applies: (*run).hasPlainHeader, change: (*run).useFlags},
	{name: "a shipper's keys", change: (*run).ship},
	{name: "rotated", change: (*run).rotate},
	{name: "behind a test runner", change: func(r *run) {
		r.preamble = pick(r, "collected 1 item\n\ntests/test_raft.py ", "running 1 test\ntest elects ... ", "=== RUN   TestElects\n", ".")
	}},
	{name: "another letter case", change: func(r *run) { r.spell = pick(r, capitalised, snakeCase, strings.ToLower, strings.ToUpper) }},
	{name: "shuffled keys", change: func(r *run) { r.shufflesKeys = true }},
	{name: "spaces and CRLF", change: func(r *run) { r.space, r.ending = " ", "\r\n" }},
}

func pick[T any](r *run, choices ...T) T { return choices[r.IntN(len(choices))] }

func isState(line state) bool { return line["role"] != nil }

func isRestart(line state) bool { return line["restart"] != nil || line["event"] == "restart" }

func writerOf(line state) string {
	return fmt.Sprint(cmp.Or(line["server"], line["restart"], line["crash"], line["from"], line["blocked"], line["unblocked"], ""))
}

func integer(value any) int {
	n, _ := strconv.Atoi(fmt.Sprint(value))
	return n
}

func inStates(change func(*run, state)) func(*run) {
	return func(r *run) {
		for _, line := range r.lines {
			if isState(line) {
				change(r, line)
			}
		}
	}
}

func inLogs(change func(*run, []any) []any) func(*run) {
	return inStates(func(r *run, s state) {
		if log, _ := s["log"].([]any); len(log) > 0 {
			s["log"] = change(r, log)
		}
	})
}

func inEntries(change func(*run, state)) func(*run) {
	return inLogs(func(r *run, log []any) []any {
		for _, e := range log {
			change(r, e.(state))
		}
		return log
	})
}

func (r *run) hasOnlyStates() bool {
	return !slices.ContainsFunc(r.lines, func(line state) bool { return line["call"] != nil })
}

func (r *run) isOneFileOfStates() bool { return r.fileOf == nil && r.hasOnlyStates() }

func (r *run) hasWriters() bool { return slices.ContainsFunc(r.lines, isState) }

func (r *run) lacksNumbers() bool { return r.lines[0]["seq"] == nil }

func (r *run) hasPlainHeader() bool {
	voters, _ := r.header["voters"].([]any)
	return len(r.header) == 3 && r.header["wholeRun"] == true && len(voters) > 0
}

func (r *run) hasIndexes() (has bool) {
	inEntries(func(_ *run, e state) { has = e["index"] != nil })(r)
	return has
}

// startsUncommitted reports whether the first state can show by a -1 how the log counts.
func (r *run) startsUncommitted() bool {
	first := slices.IndexFunc(r.lines, isState)
	return first >= 0 && integer(r.lines[first]["commitIndex"]) == 0 && r.hasOnlyStates()
}

func (r *run) countFromZero() {
	lower := func(_ *run, object state) {
		for _, key := range []string{"index", "commitIndex", "lastApplied", "snapshotIndex", "lastLogIndex"} {
			if object[key] != nil {
				object[key] = integer(object[key]) - 1
			}
		}
	}
	r.inAllObjects(lower)
}

// inAllObjects changes each state, its entries, and what it has stored.
func (r *run) inAllObjects(change func(*run, state)) {
	inEntries(change)(r)
	inStates(func(r *run, s state) {
		stored, _ := s["stored"].(state)
		change(r, s)
		change(r, stored)
	})(r)
}

func (r *run) addOptionalFields() {
	inEntries(func(r *run, e state) {
		if command, has := e["command"]; has {
			e["command"] = state{"op": command, pick(r, "ttl", "tags"): pick[any](r, nil, "", []any{}, state{"by": nil})}
		}
	})(r)
}

func showOnlyEnd(_ *run, s state) {
	s["lastLogIndex"], s["lastLogTerm"] = s["snapshotIndex"], s["snapshotTerm"]
	if log, _ := s["log"].([]any); len(log) > 0 {
		last := log[len(log)-1].(state)
		s["lastLogIndex"], s["lastLogTerm"] = last["index"], last["term"]
	}
	delete(s, "log")
}

func (r *run) labelRestarts() {
	restarts := map[string]bool{}
	r.lines = slices.DeleteFunc(r.lines, func(line state) bool {
		if name := writerOf(line); line["restart"] != nil {
			restarts[name] = true
		} else if isState(line) && restarts[name] {
			line["event"], restarts[name] = "restart", false
		}
		return line["restart"] != nil
	})
}

func (r *run) label() {
	key := pick(r, "event", "action", "msg", "type", "rpc", "step")
	inStates(func(r *run, s state) {
		if s[key] == nil {
			s[key], s["from"] = pick(r, "RequestVote", "AppendEntries", "Timeout", "BecomeLeader", "apply", "stop", "start election"), s["votedFor"]
		}
	})(r)
}

// loseStates drops some states, but not the first or the last of a server, which no number would miss.
func (r *run) loseStates() {
	left, seen := map[string]int{}, map[string]bool{}
	inStates(func(_ *run, s state) { left[writerOf(s)]++ })(r)
	r.lines = slices.DeleteFunc(r.lines, func(line state) bool {
		if !isState(line) {
			return false
		}
		name := writerOf(line)
		left[name]--
		isInner := seen[name] && left[name] > 0
		seen[name] = true
		return isInner && !isRestart(line) && r.IntN(7) == 0
	})
}

func (r *run) number() {
	last, first := map[string]int{}, r.IntN(2)
	for _, line := range r.lines {
		line["seq"] = first + last[writerOf(line)]
		last[writerOf(line)]++
	}
}

// countBy raises the counter of each line's server by the step for that line.
func (r *run) countBy(steps []int) {
	last := map[string]int{}
	for i, line := range r.lines {
		last[writerOf(line)] += steps[i]
		line["seq"] = last[writerOf(line)]
	}
}

// startsIdle reports whether the run begins with an empty state in term 0 of each voter, and each has further states.
func (r *run) startsIdle() bool {
	voters, _ := r.header["voters"].([]any)
	for _, line := range r.lines[:len(voters)] {
		log, _ := line["log"].([]any)
		goesOn := slices.ContainsFunc(r.lines[len(voters):], func(later state) bool { return isState(later) && writerOf(later) == writerOf(line) })
		if !isState(line) || integer(line["term"])+integer(line["snapshotIndex"])+len(log) > 0 || !goesOn {
			return false
		}
	}
	return len(voters) > 0 && r.hasOnlyStates()
}

// startInTermOne raises all terms, and leaves out the states that follow no step.
func (r *run) startInTermOne() {
	raise := func(_ *run, object state) {
		for _, key := range []string{"term", "lastLogTerm", "snapshotTerm"} {
			if n := integer(object[key]); n > 0 || key == "term" && object[key] != nil {
				object[key] = n + 1
			}
		}
	}
	r.lines = r.lines[len(r.header["voters"].([]any)):]
	r.inAllObjects(raise)
}

func (r *run) countOtherwise() {
	counter := pick(r,
		func(i int, _ state) any { return i + 1 },
		func(i int, _ state) any { return 3*i + r.IntN(3) },
		func(int, state) any { return 1 },
		func(int, state) any { return r.IntN(1000) },
		func(_ int, line state) any { return integer(line["commitIndex"]) },
		func(i int, _ state) any { return fmt.Sprint("r", i) },
	)
	for i, line := range r.lines {
		line["seq"] = counter(i, line)
	}
}

func (r *run) repeatBatch() {
	end := len(r.lines) - r.IntN(len(r.lines)/2+1)
	var batch []state
	for _, line := range r.lines[end-r.IntN(end/2+1) : end] {
		batch = append(batch, maps.Clone(line))
	}
	r.lines = slices.Insert(r.lines, end, batch...)
}

func (r *run) stamp(step time.Duration, layout string) {
	for i, line := range r.lines {
		line["time"] = time.Date(2026, 1, 5, 10, 0, 0, 8e8, time.UTC).Add(time.Duration(i) * step).Format(layout)
	}
}

func (r *run) doubleStates() {
	var lines []state
	for _, line := range r.lines {
		if lines = append(lines, line); isState(line) && !isRestart(line) {
			lines = append(lines, maps.Clone(line))
		}
	}
	r.lines = lines
}

// divide gives each server a file, with times in milliseconds.
func (r *run) divide(step time.Duration) {
	r.stamp(step, "2006-01-02T15:04:05.000Z")
	r.header["conventions"] = state{"inOrder": true}
	files := map[int]string{}
	anyServer := writerOf(r.lines[slices.IndexFunc(r.lines, isState)])
	for i, line := range r.lines {
		files[i] = "server-" + strings.ReplaceAll(cmp.Or(writerOf(line), anyServer), ":", "-") + ".ndjson"
	}
	r.fileOf = func(i int) string { return files[i] }
}

// emptyAFile loses all that a server has written before its last restart.
func (r *run) emptyAFile() {
	for i, line := range slices.Backward(r.lines) {
		if isRestart(line) && slices.ContainsFunc(r.lines[i:], isState) {
			isOwn := func(earlier state) bool { return writerOf(earlier) == writerOf(line) }
			r.lines = append(slices.DeleteFunc(slices.Clone(r.lines[:i]), isOwn), r.lines[i:]...)
			break
		}
	}
	r.divide(time.Millisecond)
}

func (r *run) misspell() {
	key := pick(r, "server", "role", "term", "votedFor", "commitIndex", "log", "lastApplied", "snapshotIndex", "config", "stored", "restart", "profile")
	typo, share := key[:1]+key[2:3]+key[1:2]+key[3:], pick(r, 1, 3, 30)
	for _, line := range append(slices.Clone(r.lines), r.header) {
		if value, has := line[key]; has && line["applied"] == nil && r.IntN(share) == 0 {
			line[typo] = value
			delete(line, key)
		}
	}
}

func (r *run) useFlags() {
	for _, voter := range r.header["voters"].([]any) {
		r.options.Voters = append(r.options.Voters, fmt.Sprint(voter))
	}
	r.options.WholeRun, r.header = true, nil
}

// ship adds the keys of a shipper, whose own times are those of its batches.
func (r *run) ship() {
	for i, line := range append([]state{r.header}, r.lines...) {
		if line != nil {
			maps.Copy(line, state{"@timestamp": 1790000000 + i/50, "cluster": "east", "host": "ci-7", "level": "info", "tags": []any{"raft"}, "file": "raft"})
		}
	}
}

func (r *run) rotate() {
	fileOf, pieces := r.fileOf, 2+r.IntN(2)
	total, seen := map[string]int{}, map[string]int{}
	names := make([]string, len(r.lines))
	for i := range r.lines {
		if names[i] = "trace.ndjson"; fileOf != nil {
			names[i] = fileOf(i)
		}
		total[names[i]]++
	}
	const shortest = 30 // a piece with its own header and only initial states would be another run
	for i, name := range names {
		if age := pieces - 1 - seen[name]*pieces/total[name]; age > 0 && total[name] >= shortest*pieces {
			names[i] += fmt.Sprint(".", age)
		}
		seen[name]++
	}
	r.fileOf, r.repeatsHeader = func(i int) string { return names[i] }, r.IntN(2) == 0
}

func capitalised(key string) string { return strings.ToUpper(key[:1]) + key[1:] }

var hump = regexp.MustCompile(`([a-z])([A-Z])`)

func snakeCase(key string) string { return strings.ToLower(hump.ReplaceAllString(key, "${1}_$2")) }
