package draft

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/internal/names"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/rows"
)

// head is enough to finish a draft without the manual.
const head = `# A mapping says what the lines of a log mean. Use it with: tracecheck check -m FILE LOG...
#
# A row is a step and a line of the log with holes in it. Only rows are steps, only holes are values, and the first row that fits
# counts. A row in a comment is a guess: compare it with the program, correct its step and its holes, and take off the #.
#
#   *          is any text, as short as it can be. All else must fit exactly, from the first character to the last
#   {name}     is a value. A server's own values are those after the step: for a line before the new term, write {currentTerm+1}
#   {key: …}   is a row for JSON. It fits a line that has these keys, each with such a text. Other keys do not matter
#   with:      beside a step gives values that its line lacks, as in: with: {voteGranted: true}
#
#   Timeout             it becomes a candidate         {currentTerm} {ownLastIndex} {ownLastTerm}
#   VoteAccepted        it grants its vote             {candidateId} {currentTerm} {candidateLastIndex} {candidateLastTerm}
#   BecomeLeader        it wins                        {currentTerm} {ownLastIndex}
#   BecomeFollower      it steps down                  {currentTerm}
#   ClientRequest       as leader, it adds an entry    {index} {currentTerm} {command}
#   Append              it writes a leader's entries   {index} {entryTerm} {command}; for several, {fromIndex} and {entries}, a list or a count
#   Truncate            it removes entries             {fromIndex}
#   AdvanceCommitIndex  it commits                     {commitIndex} {currentTerm}
#   Apply               it applies an entry            {index} {command} {entryTerm}
#   Snapshot            it takes or loads one          {index} {entryTerm}
#   Restart             its process starts             {currentTerm} {votedFor} {ownLastIndex}
#   Observe             it only shows values           {currentTerm} {role} {votedFor} {ownLastIndex} {ownLastTerm} {commitIndex}
#
# Other events: Stop, BecomePreCandidate, ChangeConfiguration, BeginRun (a test starts a new cluster), and ignore. Recover is a Restart,
# and ChangeRole, UpdateTerm and Persist are an Observe.
# Messages: SendRequestVote and SendAppendEntries with {to}; HandleRequestVote and HandleAppendEntries with {from}; those four with
# Response at their end. All need {messageTerm}, and take {voteGranted} {success} {prevLogIndex} {prevLogTerm} {entries}
# {leaderCommit} {matchIndex}. If one line has a request and its answer, it is a Handle with the result. Heartbeat is like AppendEntries.
#
# Any row takes {server}, {group} and the holes of Observe. A line without {server} is from the server of its file.
# The length of a log is no index once a snapshot has replaced its beginning. With a dummy entry 0, write {ownLastIndex-1} for it.
# One row for each step is enough. If two lines announce one election, only one of them is its Timeout.
# See in the source that each value is what its hole says: a vote with the term from before it would be a false violation.
# tracecheck help mapping has the rest.

`

// Finish gives each kind its row. Call it after the last line.
func (d *Draft) Finish() {
	areNamed := d.findServers()
	d.entry = d.findEntry()
	for _, k := range d.kinds {
		k.guessStep(d.entry)
		hasServer := slices.Contains(k.holes(), "server") || !areNamed && len(d.Files) > 1
		k.isSure = k.isSure && (hasServer || k.step == "BeginRun")
	}
	d.joinRuns()
	d.keepOneTimeout()
}

// joinRuns makes one kind of the starts of all tests.
func (d *Draft) joinRuns() {
	var first *kind
	d.kinds = slices.DeleteFunc(d.kinds, func(k *kind) bool {
		if k.step != "BeginRun" {
			return false
		}
		if first = cmp.Or(first, k); first != k {
			first.lines += k.lines
		}
		return first != k
	})
}

// keepOneTimeout leaves the start of an election to the last kind that has its term, since each line for it would raise the term.
func (d *Draft) keepOneTimeout() {
	var kept *kind
	for _, k := range d.kinds {
		if k.step != "Timeout" || !k.isSure {
			continue
		}
		switch {
		case kept == nil:
			kept = k
		case slices.Contains(k.holes(), "currentTerm") || !slices.Contains(kept.holes(), "currentTerm"):
			kept.isSure, kept = false, k
		default:
			k.isSure = false
		}
	}
}

// Withdraw turns the row of a line into a comment, and says why above it. It returns false if that line has no row.
func (d *Draft) Withdraw(line []byte, why string) bool {
	text := strings.TrimSpace(string(line))
	if text == "" {
		return false
	}
	d.read(text)
	k := d.byKey[string(d.key)]
	if k == nil || !k.isSure {
		return false
	}
	k.isSure, k.remark = false, why
	return true
}

// WithdrawAll turns all rows into comments.
func (d *Draft) WithdrawAll() {
	for _, k := range d.kinds {
		k.isSure = false
	}
}

// HasRows reports whether any row of a step is no comment.
func (d *Draft) HasRows() bool {
	return slices.ContainsFunc(d.kinds, func(k *kind) bool { return k.isSure && k.step != "BeginRun" })
}

// IsOfStates reports whether most lines are JSON without an event, or have the states of several servers.
func (d *Draft) IsOfStates() bool {
	states := 0
	for _, k := range d.kinds {
		hasMembers := slices.ContainsFunc(k.columns, func(s *slot) bool {
			outermost, inner, _ := strings.Cut(s.path, ".")
			return names.KeyOf(outermost) == names.Members && (strings.Contains(inner, ".") || strings.HasPrefix(s.values[0], "[{"))
		})
		if k.isJSON && (k.titles == nil && k.step == "Observe" || hasMembers) {
			states += k.lines
		}
	}
	return 2*states > d.lines
}

// String returns the mapping.
func (d *Draft) String() string {
	var out strings.Builder
	out.WriteString(head)
	d.writeSettings(&out)
	out.WriteString("steps:\n")
	var unlikely []*kind
	for _, k := range d.kinds {
		if k.step == "" {
			unlikely = append(unlikely, k)
		} else {
			k.write(&out, d.isDecoration)
		}
	}
	const mostUnlikely = 300
	if unlikely != nil {
		out.WriteString("  # These kinds seem to be no steps. Look among them for the start of the process.\n")
	}
	for _, k := range unlikely[:min(len(unlikely), mostUnlikely)] {
		fmt.Fprintf(&out, "  # - ignore: %s  # %d×\n", k.row(d.isDecoration), k.lines)
	}
	if more := len(unlikely) - mostUnlikely; more > 0 {
		fmt.Fprintf(&out, "  # There are %s like these.\n", prose.Plural(more, "more kind"))
	}
	if d.skipped > 0 {
		fmt.Fprintf(&out, "  # %s of this long log were not sorted into kinds.\n", prose.Plural(d.skipped, "later line"))
	}
	return out.String()
}

func (d *Draft) writeSettings(out *strings.Builder) {
	setting := func(isSet bool, line, comment string) {
		if !isSet {
			line = "# " + line
		}
		fmt.Fprintf(out, "%-55s # %s\n", line, comment)
	}
	if slices.ContainsFunc(d.kinds, func(k *kind) bool { return k.step != "" && !k.isSure }) {
		setting(true, "draft: true", "nothing passes until you have decided on the guesses, and deleted this line")
	}
	setting(d.countsFromZero(), "firstIndex: 0", "if the first entry has index 0, and an empty log ends at -1")
	setting(d.votesForZero(), "none: [0]", "further words for no server")
	setting(false, `servers: {"10.0.0.1:7000": n1, node1: n1}`, "other names of a server, also that of its file")
	setting(false, `every: "* [{server}] *"`, "holes that any line may fill")
	setting(d.entry != "", "entry: "+quoted(cmp.Or(d.entry, "{Term:{entryTerm} Command:{command}}")), "how each entry within {entries} is printed")
	out.WriteString("\n")
}

func (k *kind) write(out *strings.Builder, isDecoration func(*slot) bool) {
	const longestExample = 400
	fmt.Fprintf(out, "  # %d× %s\n", k.lines, excerpt(k.example, longestExample))
	if few := k.fewValues(isDecoration); few != "" {
		fmt.Fprintf(out, "  #    %s\n", few)
	}
	if k.remark != "" {
		fmt.Fprintf(out, "  #    %s\n", excerpt(k.remark, longestExample))
	}
	comment := "# "
	if k.isSure {
		comment = ""
	}
	fmt.Fprintf(out, "  %s- %s: %s\n\n", comment, k.step, k.row(isDecoration))
}

// fewValues lists the words that each place has, such as roles and results.
func (k *kind) fewValues(isDecoration func(*slot) bool) string {
	const longest = 30
	var lists []string
	add := func(name string, s *slot) {
		areWords := s.all(func(value string) bool {
			return !isID(value) && len(value) <= longest && !slices.Contains(decorations, value)
		})
		if len(s.values) > 1 && len(s.values) <= fewValues && areWords && s.hole != "server" && !isDecoration(s) {
			lists = append(lists, cmp.Or(name, "a word")+" is "+strings.Join(s.values, " or "))
		}
	}
	for _, s := range k.columns {
		add(s.path, s)
	}
	for _, t := range k.titles {
		for i, s := range t.slots {
			add(lastWords(t.fixed[i], 1), s)
		}
	}
	return excerpt(strings.Join(lists, "; "), longestSentence)
}

// ofLogger matches the keys that a logger adds.
var ofLogger = lazy.MustCompile(`(?i)time$|(^|[._@])(time|ts$|date|level|lvl|severity|version|caller|source|pid|host|thread|logger|stack|seq|nanos|module|process|origin)`)

// isDecoration reports whether a key is one of the logger, or has the same value on all lines that have it.
func (d *Draft) isDecoration(s *slot) bool {
	if s.path == "" || s.hole != "" {
		return false
	}
	differs := func(k *kind) bool {
		other := k.column(s.path)
		return other == nil || !slices.Equal(other.values, s.values)
	}
	return ofLogger().MatchString(s.path) || len(s.values) == 1 && !slices.ContainsFunc(d.kinds, differs)
}

// row returns a kind in the notation of rows.
func (k *kind) row(isDecoration func(*slot) bool) string {
	if !k.isJSON {
		return quoted(k.titles[0].pattern())
	}
	var fields []string
	add := func(path, pattern string) {
		isListed := slices.ContainsFunc(fields, func(field string) bool { return strings.HasPrefix(field, keyText(path)+": ") })
		if !isListed && strings.IndexFunc(path, isUnprintable) < 0 { // JSON may repeat a key, and YAML may not
			fields = append(fields, keyText(path)+": "+quoted(pattern))
		}
	}
	for _, t := range k.titles {
		add(t.path, t.pattern())
	}
	for _, s := range k.columns {
		if s.lines >= k.lines && !isDecoration(s) || k.titles == nil && fields == nil {
			add(s.path, s.pattern())
		}
	}
	return "{" + strings.Join(fields, ", ") + "}"
}

func (s *slot) pattern() string {
	if s.hole == "" {
		return "*"
	}
	return s.prefix + "{" + s.hole + "}"
}

// stars matches several stars with nothing but punctuation between them, as in a date and its time.
var stars = lazy.MustCompile(`\*([ \t:,./\[\]|+-]*\*)+`)

func (t *title) pattern() string {
	text := asLiteral(t.fixed[0])
	for i, s := range t.slots {
		text += s.pattern() + asLiteral(t.fixed[i+1])
	}
	return stars().ReplaceAllString(loggersPrefix().ReplaceAllString(text, "*"), "*")
}

// loggersPrefix matches a word before the time of a line. A check of several files takes it off, as if a collector had put it there.
var loggersPrefix = lazy.MustCompile(`^[\w.-]+:\*`)

// asLiteral keeps a text of the log from being taken for holes. A star stands for what a row cannot spell.
func asLiteral(text string) string {
	text = rows.Marks().ReplaceAllStringFunc(text, func(mark string) string {
		if mark == "*" {
			return mark
		}
		return "{*}"
	})
	return strings.Map(func(r rune) rune {
		if isUnprintable(r) && r != '\t' {
			return '*'
		}
		return r
	}, text)
}

func isUnprintable(r rune) bool { return !strconv.IsPrint(r) || r == utf8.RuneError }

// quoted writes a text as YAML. It must have no character that is unprintable, except for tabs.
func quoted(text string) string {
	if strings.Contains(text, `"`) && !strings.ContainsAny(text, "'\t") {
		return "'" + text + "'"
	}
	return strconv.Quote(text)
}

var plainKey = lazy.MustCompile(`^[A-Za-z_][\w.]*$`)

func keyText(path string) string {
	if plainKey().MatchString(path) {
		return path
	}
	return quoted(path)
}

// excerpt returns a text for a comment, without the bytes that YAML or a terminal would act on.
func excerpt(text string, longest int) string {
	if len(text) > longest {
		text = strings.ToValidUTF8(text[:longest], "") + "…"
	}
	return strings.Map(func(r rune) rune {
		if r == '\t' {
			return ' '
		}
		if isUnprintable(r) {
			return '?'
		}
		return r
	}, text)
}
