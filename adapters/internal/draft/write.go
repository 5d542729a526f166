package draft

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// head is enough to finish a draft without the manual.
const head = `# A mapping says what the lines of a log mean. Use it with: tracecheck check -m FILE LOG...
#
# A row is a step and a line of the log with holes in it. Only rows are steps, only holes are values, and the first row that matches
# counts. A row in a comment is a guess: compare it with the program, correct its step and its holes, and take off the #.
#
#   *          is any text, as short as it can be. All else must match exactly, from the first character to the last
#   {name}     is a value. A server's own values are those after the step: for a line before the new term, write {currentTerm+1}
#   {key: …}   is a row for JSON. It matches a line that has these keys, each with such a text. Other keys do not matter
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
	for _, k := range d.kinds {
		if k.isIgnored {
			fmt.Fprintf(&out, "  - ignore: %s  # it nearly matches another row\n", k.row(d.isDecoration))
		}
	}
	if d.skipped > 0 {
		fmt.Fprintf(&out, "  # %s of this long log were not sorted into kinds.\n", prose.Plural(d.skipped, "later line"))
	}
	return out.String()
}

// Rows returns a row in a comment for each of the most frequent kinds, with its count and a sample.
func (d *Draft) Rows(most int) string {
	kinds := slices.SortedStableFunc(slices.Values(d.kinds), func(a, b *kind) int {
		return cmp.Or(cmp.Compare(b.nearnessToStep(), a.nearnessToStep()), cmp.Compare(b.lines, a.lines))
	})
	shown := kinds[:max(0, min(most, len(kinds)))]
	var out strings.Builder
	for _, k := range shown {
		commented := *k
		commented.step, commented.isSure = cmp.Or(k.step, "ignore"), false
		commented.write(&out, d.isDecoration)
	}
	if more := len(kinds) - len(shown); more > 0 {
		fmt.Fprintf(&out, "  # There are %s; --shapes shows more.\n", prose.Plural(more, "other kind"))
	}
	return out.String()
}

// nearnessToStep is 1 for a kind that seems to be about Raft, and 0 for any other.
func (k *kind) nearnessToStep() int { return min(len(k.step), 1) }

func (d *Draft) writeSettings(out *strings.Builder) {
	setting := func(isSet bool, line, comment string) {
		if !isSet {
			line = "# " + line
		}
		fmt.Fprintf(out, "%-55s # %s\n", line, comment)
	}
	if d.IsPartial() || slices.ContainsFunc(d.kinds, func(k *kind) bool { return k.step != "" && !k.isSure }) {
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
		areFew := len(s.values) > 1 && len(s.values) <= fewValues
		if areFew && areWords && s.hole != "server" && !isDecoration(s) {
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
