package rows

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file knows what go test, pytest, cargo test and Maven print around the lines of a test. testdata/runners has their output.

// runner follows the headings of a test runner, and so knows which test has printed a line.
type runner struct {
	isKnown bool   // some heading has been seen
	test    string // the name of the current test, or of one copy of its output
	turned  bool   // a heading has come since the last step

	file string // whose lines these are, by a heading of tail or head; usually empty

	runOf map[string]int // the number of the run of each test that has a step

	// isUndivided: the lines may be from several tests, one after the other, with no heading between them.
	isUndivided bool
	threads     bool            // cargo test runs several tests at once, and does not capture what they print
	continued   map[string]bool // the parallel tests of Go that have not ended
	hasEnded    bool            // the heading has come after its test, so what later tests print follows without one
	wasOneTest  bool            // the last line says that the undivided lines are from one test

	isPytest bool           // its session has begun
	reports  bool           // its report has begun, which has a part for each test
	phases   map[string]int // how far each stream of that test has been shown
	quotes   bool           // the lines are pytest's own, and may quote the source of the test
}

// heading is a kind of line that a runner prints.
type heading struct {
	keyword string      // one of exactly four bytes would slow skimming down, by its stride
	pattern lazy.Regexp // captures one text
	take    func(r *runner, captured string)
}

var headings = []heading{
	{"=== RUN ", lazy.MustCompile(`^=== RUN +(\S+)$`), (*runner).begin},
	{"=== NAME ", lazy.MustCompile(`^=== NAME +(\S+)$`), (*runner).turnTo},
	{"=== CONT ", lazy.MustCompile(`^=== CONT +(\S+)$`), (*runner).continueInParallel},
	{"--- PASS: ", lazy.MustCompile(`^--- PASS: (\S+) \(`), (*runner).end},
	{"--- SKIP: ", lazy.MustCompile(`^--- SKIP: (\S+) \(`), (*runner).end},
	{"--- FAIL: ", lazy.MustCompile(`^--- FAIL: (\S+) \(`), (*runner).fail},

	{"collected ", lazy.MustCompile(`^(?:collecting \.\.\. )?collected (\d+) items?\b`), (*runner).beginPytest},
	{".py::", lazy.MustCompile(`^(\S+\.py::\S+)`), (*runner).beginListed},
	{"======== ", lazy.MustCompile(`^=+ (FAILURES|ERRORS|PASSES|warnings summary|short test summary info|test session starts) =+$`), (*runner).beginPart},
	{"_____ ", lazy.MustCompile(`^_+ (.+) _+$`), (*runner).beginReport},
	{"-- Captured ", lazy.MustCompile(`^-+ Captured (\w+ \w+) -+$`), (*runner).beginCopy},

	{"running ", lazy.MustCompile(`^running (\d+) tests?$`), (*runner).beginCargo},
	{" stdout ----", lazy.MustCompile(`^---- (\S+) stdout ----$`), (*runner).begin},
	{" ... ", lazy.MustCompile(`^test \S+ (?:- should panic )?\.\.\. (.*)`), (*runner).beginUncaptured},

	{"Running ", lazy.MustCompile(`^(?:\[INFO\] )?Running ([\w.$]*(?:Test|IT|Spec|Suite)[\w.$]*)$`), (*runner).beginClass},
	{"Tests run: ", lazy.MustCompile(`^(?:\[\w+\] )?Tests run: (\d+), .* Time elapsed`), (*runner).endClass},

	{"<==", lazy.MustCompile(`^==> (.+) <==$`), func(r *runner, file string) { r.file = file }},
}

// see takes the next line, and reports whether it has a heading.
func (r *runner) see(l *line) bool {
	r.wasOneTest = false
	if strings.HasPrefix(l.texts[0].text, "{") {
		return false
	}
	for _, h := range headings {
		if !strings.Contains(l.texts[0].text, h.keyword) {
			continue
		}
		for _, v := range l.texts {
			if m := h.pattern().FindStringSubmatch(v.text); m != nil {
				h.take(r, strings.Clone(m[1]))
				return true
			}
		}
	}
	return false
}

func (r *runner) turnTo(test string) {
	r.isKnown, r.test, r.turned = true, test, true
	r.isUndivided, r.threads, r.quotes, r.hasEnded = false, false, false, false
}

// begin starts a test. An earlier one of the same name was another run.
func (r *runner) begin(test string) {
	r.turnTo(test)
	delete(r.runOf, test)
}

func (r *runner) continueInParallel(test string) {
	r.turnTo(test)
	r.continued = lists.With(r.continued, test, true)
}

func (r *runner) end(test string) { delete(r.continued, test) }

// fail ends a test of Go. Without -v, this line is the heading of what the test has logged.
func (r *runner) fail(test string) {
	r.end(test)
	r.begin(test)
	r.hasEnded = true
}

func (r *runner) beginPytest(count string) {
	r.begin("")
	r.isPytest, r.isUndivided = true, count != "1"
}

// beginListed starts a test that pytest -v names. Its summaries name the tests once more.
func (r *runner) beginListed(test string) {
	if !r.quotes {
		r.begin(test)
	}
}

func (r *runner) beginPart(title string) {
	r.reports = title != "test session starts"
	r.quotes = r.reports
}

func (r *runner) beginReport(string) {
	if r.reports {
		r.phases, r.quotes = nil, true
	}
}

// beginCopy turns to what a test has written to stdout, to stderr or to its logger. Each may show the same run, and goes on from the
// test's setup to its call.
func (r *runner) beginCopy(title string) {
	stream, name, _ := strings.Cut(title, " ")
	phase := 1 + slices.Index([]string{"setup", "call", "teardown"}, name)
	if before := r.phases[stream]; before == 0 || phase <= before {
		r.begin(stream)
	} else {
		r.turnTo(stream)
	}
	r.phases = lists.With(r.phases, stream, phase)
}

func (r *runner) beginCargo(count string) {
	r.begin("")
	r.threads = count != "1"
}

// beginUncaptured starts a test of cargo that runs alone, and prints right behind its name. If its result stands there, it has ended.
func (r *runner) beginUncaptured(rest string) {
	if rest != "ok" && rest != "FAILED" && !strings.HasPrefix(rest, "ignored") {
		r.begin("")
	}
}

// beginClass starts a class of Java. Maven prints nothing between its tests.
func (r *runner) beginClass(name string) {
	r.begin(name)
	r.isUndivided = true
}

func (r *runner) endClass(count string) { r.wasOneTest = count == "1" }

// interleaves reports whether a line may be from any of several tests that run at once.
func (r *runner) interleaves(l *line) bool {
	return r.threads || len(r.continued) > 1 && !l.isOfLogger
}

// runOfParent returns the run of the nearest test of Go that has steps, and of which the current one is a subtest.
func (r *runner) runOfParent() (run int, found bool) {
	for test := r.test; !found && strings.Contains(test, "/") && !r.isPytest; {
		test = test[:strings.LastIndexByte(test, '/')]
		run, found = r.runOf[test]
	}
	return run, found
}

// progressBefore returns the length of the results that pytest -s has printed before the first line of the next test, or 0.
func (r *runner) progressBefore(text string, isServer func(string) bool) int {
	rest := strings.TrimLeft(text, ".F")
	if rest == text {
		return 0
	}
	word := rest[:lengthOfRun(rest, isWordByte)]
	beginsLine := isServer(word) && !r.isKnown // with -q, no heading has named the runner
	if r.isPytest && r.isUndivided {
		beginsLine = word == "" || isDigit(word[0]) || isServer(word)
	}
	if beginsLine && rest != "" {
		return len(text) - len(rest)
	}
	return 0
}

var (
	// ofLogger matches the place in the source that t.Log and pytest put before a message.
	ofLogger = lazy.MustCompile(`^(?:[\w.-]+\.go:\d+:|[A-Z]+ +\S+\.py:\d+|[\w.-]+\.py +\d+ [A-Z]+) `)

	// ofTest matches the name of a test whose first line follows at once.
	ofTest = lazy.MustCompile(`^(?:\S+\.py(?:::\S+|:\d+:?)?|test \S+ (?:- should panic )?\.\.\.) `)

	// ofLevel matches what Python's logging puts before a message unless it is told otherwise.
	ofLevel = lazy.MustCompile(`^(?:DEBUG|INFO|WARNING|ERROR|CRITICAL):[\w.-]+:`)
)

// prefixOfRunner returns the length of what a test runner has put before a text, or 0.
func prefixOfRunner(text string) (length int, isOfLogger bool) {
	const longest = 200
	head := text[:min(len(text), longest)]
	if strings.Contains(head, ".go:") || strings.Contains(head, ".py") || strings.HasPrefix(head, "test ") {
		if length = len(ofLogger().FindString(head)); length > 0 {
			return length, true
		}
		length = len(ofTest().FindString(head))
	}
	return max(length, len(ofLevel().FindString(head))), false
}

// crashes are the lines with which a runtime or a runner reports a panic, or an exception that nobody has caught.
var crashes = []struct {
	keyword string
	pattern lazy.Regexp

	mayBeAssertion bool // a test that merely fails prints it too, so the run need not be cut short
}{
	{"panic: ", lazy.MustCompile(`^panic: `), false},
	{"fatal error", lazy.MustCompile(`^(fatal error: |# A fatal error)`), false},
	{"Fatal Python error", lazy.MustCompile(`^Fatal Python error`), false},
	{"terminate called", lazy.MustCompile(`^terminate called`), false},
	{"Exception in thread", lazy.MustCompile(`^(\S+ \w+Warning: )?Exception in thread`), false},
	{" panicked at ", lazy.MustCompile(`^thread '(<unnamed>|main|[^']*[- ][^']*)'.* panicked at `), false},
	{" panicked at ", lazy.MustCompile(`^thread .* panicked at `), true},
	{"Traceback (most", lazy.MustCompile(`^Traceback \(most recent call last\)`), true},
	{"<<< ERROR!", lazy.MustCompile(`<<< ERROR!$`), false},
	{"Error: ", lazy.MustCompile(`^(E +)?(Index|Key|Type|Value|Attribute|Name|Runtime|Recursion|ZeroDivision|Range|Reference)Error: `), false},
	{"Error: ", lazy.MustCompile(`^E +[\w.]+Error: `), true},
}

// crashIn reports whether a line says that the program has crashed.
func crashIn(l *line) (isCrash, mayBeAssertion bool) {
	text := l.own().text
	for _, c := range crashes {
		if strings.Contains(text, c.keyword) && c.pattern().MatchString(text) {
			return !strings.Contains(text, "AssertionError"), c.mayBeAssertion
		}
	}
	return false, false
}

// keywordsOfRunners returns texts of which each heading and each crash has one.
func keywordsOfRunners() (texts []string) {
	for _, h := range headings {
		texts = append(texts, h.keyword)
	}
	for _, c := range crashes {
		texts = append(texts, c.keyword)
	}
	return texts
}
