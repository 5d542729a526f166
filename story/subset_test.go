package story_test

import (
	"cmp"
	"fmt"
	"math/rand"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/corpus"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// healthy are runs of correct clusters, as one file or as one for each server.
var healthy = []string{
	"../samples/etcd-raft/prevote/trace.ndjson",
	"../samples/etcd-raft/restarts/trace.ndjson",
	"../samples/etcd-raft/split-vote/trace.ndjson",
	"../samples/etcd-server/kills-and-restarts/trace.log",
	"../samples/hashicorp/restarts-and-snapshots/trace.log",
	"../samples/hashicorp-wrapped/cluster/trace.ndjson",
	"../samples/native/instrument-your-raft/trace.ndjson",
	"../samples/ccf/reconfiguration/trace.ndjson",
	"../samples/kraft/3.9-majority-lost/trace.log",
	"../samples/kraft/4.4-truncation-trace/trace.log",
	"../samples/kraft/4.4-leader-paused/nodes/*",
	"../samples/kraft/3.9-truncation/nodes/*",
	corpus.Path("traces/etcd-server/*.gz"),
	corpus.Path("traces/hashicorp/tour3/*.text.log"),
	corpus.Path("traces/hashicorp-wrapped/tour3/all.ndjson"),
	corpus.Path("traces/etcd-raft/small-5n-partition.ndjson"),
	corpus.Path("traces/etcd-raft/small-3n-transfer.ndjson"),
}

// ownLogs names the files that are the log of one server after it, so that a part which never names it can be compared.
var ownLogs = map[string]string{"../samples/hashicorp/restarts-and-snapshots/trace.log": "n2.log"}

// TestSubsets: whatever lines or files of a healthy run are missing, no sentence about the
// rest is one that the whole run contradicts.
func TestSubsets(t *testing.T) {
	for _, pattern := range healthy {
		if pattern == "" {
			continue
		}
		t.Run(strings.TrimPrefix(filepath.Dir(pattern), "../"), func(t *testing.T) {
			paths, err := filepath.Glob(pattern)
			require.NoError(t, err)
			require.NotEmpty(t, paths)
			var files []file
			for _, path := range paths {
				files = append(files, read(t, path))
			}
			whole := tell(t, files)
			require.NotNil(t, whole.Group)
			for _, s := range whole.Head() {
				require.Empty(t, contradicts(t, whole, whole, s.Text), s.Text)
			}
			r := rand.New(rand.NewSource(1))
			runs := 60
			if testing.Short() {
				runs = 10
			}
			for k := range runs {
				part := thinned(r, files, k)
				if len(part) == 0 {
					continue
				}
				s := tell(t, part)
				if s == nil || s.Group == nil {
					continue
				}
				for _, sentence := range s.Head() {
					if why := contradicts(t, whole, s, sentence.Text); why != "" {
						t.Errorf("subset %d says %q: %s", k, sentence.Text, why)
					}
				}
			}
		})
	}
}

// file is a log with its name.
type file struct {
	name  string
	lines []string
}

func read(t *testing.T, path string) file {
	src, err := ingest.Open(path, 0)
	require.NoError(t, err)
	defer src.Close()
	f := file{name: cmp.Or(ownLogs[path], strings.TrimSuffix(filepath.Base(path), ".gz"))}
	var rec ingest.Record
	for src.Next(&rec) {
		f.lines = append(f.lines, string(rec.Data))
	}
	return f
}

// thinned takes lines away: at the front, at the end, from the middle, one by one, and whole
// files.
func thinned(r *rand.Rand, files []file, how int) (part []file) {
	for _, f := range files {
		n := len(f.lines)
		if len(files) > 1 && how%4 != 0 && r.Intn(3) == 0 {
			continue
		}
		lines := f.lines
		switch how % 5 {
		case 0:
			lines = lines[r.Intn(n):]
		case 1:
			lines = lines[:r.Intn(n)]
		case 2:
			from := r.Intn(n)
			lines = append(append([]string{}, lines[:from]...), lines[from+r.Intn(n-from):]...)
		case 3:
			keep := r.Float64()
			lines = nil
			for _, l := range f.lines {
				if r.Float64() < keep {
					lines = append(lines, l)
				}
			}
		}
		if len(lines) > 0 {
			part = append(part, file{f.name, lines})
		}
	}
	return part
}

func reportsOn(t *testing.T, files []file) []*report.Report {
	dir := t.TempDir()
	var paths []string
	for _, f := range files {
		path := filepath.Join(dir, f.name)
		require.NoError(t, os.WriteFile(path, []byte(strings.Join(f.lines, "\n")+"\n"), 0o644))
		paths = append(paths, path)
	}
	reports, err := check.Files(paths, check.Options{Options: replay.Options{MaxFindings: 1}})
	require.NoError(t, err)
	return reports
}

// tell returns the story of some logs; nil if they are not read as one trace, or show a violation.
func tell(t *testing.T, files []file) *story.Story {
	reports := reportsOn(t, files)
	if len(reports) != 1 || report.ExitCode(reports[0].Summary.Verdict) == 1 {
		return nil
	}
	return reports[0].Story
}

// claims are all sentences that there are. Each check says what the whole run has against it.
var claims = []struct {
	pattern string
	against func(whole, part *story.Story, m []string) string
}{
	{`^The leader changed (at least )?(once|twice|[\d,]+ times)(?: in .*)?\.$`, changes},
	{`^(?:[Ss]erver )?(\S+) stopped leading (?:term|epoch) (\d+) and moved to a later one\.$`, stood},
	{`^The leader was lost (?:once|twice|[\d,]+ times)\.(?: .*)?$`, func(w, p *story.Story, _ []string) string { return leadersKnown(w, p) }},
	{`^No other leader is seen\.$`, func(_, p *story.Story, _ []string) string {
		if slices.ContainsFunc(p.Reigns, func(r *story.Reign) bool { return r.Leader != p.Reigns[0].Leader }) {
			return "another one is"
		}
		return ""
	}},
	{`^(?:Server )?(\S+) led (?:term|epoch) (\d+)\.$`, func(w, p *story.Story, _ []string) string { return leadersKnown(w, p) }},
	{`^There were (?:at least )?[\d,]+ elections.*\.$`, func(w, p *story.Story, _ []string) string { return campaigned(w, p) + leadersKnown(w, p) }},
	{`^(?:[Ss]erver )?(\S+) had its vote requests rejected by (.*)\.$`, reasoned},
	{`^The only leader seen is (?:server )?(\S+?)(?: \(.*\))\.$`, func(w, p *story.Story, m []string) string { return leadersKnown(w, p) }},
	{`^The last leader seen is (?:server )?(\S+) \((?:term|epoch) (\d+)\)\.$`, func(w, p *story.Story, m []string) string { return leadersKnown(w, p) }},
	{`^(?:[Ss]erver )?(\S+) took over from (?:server )?(\S+?)(?: in (?:term|epoch) \d+)?(, which (?:restarted|had stopped).*?|, having campaigned.*)?(?:; nobody led for at least (.*))?\.$`, took},
	{`^(?:[Ss]erver )?(\S+) handed over to (?:server )?(\S+)\.$`, func(w, p *story.Story, m []string) string { return follows(w, m[1], m[2], story.HandedOver) }},
	{`^(?:[Ss]erver )?(\S+) stepped down because it heard from no majority.*\.$`, func(w, _ *story.Story, m []string) string {
		for _, r := range w.Reigns {
			if r.End == story.NoQuorum && w.Group.Label(r.Leader) == m[1] {
				return ""
			}
		}
		return "it did not"
	}},
	{`^[\d,]+ (?:later )?elections have no winner in these lines; .* campaigned\.$`, func(w, p *story.Story, m []string) string { return campaigned(w, p) }},
	{`^The (?:term|epoch) of (?:server )?(\S+) rose from (\d+) to (\d+)\b.*\.$`, rose},
	{`^.* campaign(?:s|ed) in (?:term|epoch) \d+(?:,)? and .* not seen to win.*\.$`, func(w, p *story.Story, m []string) string { return campaigned(w, p) }},
	{`^.* campaigned in (?:term|epoch) \d+, and none of them is seen to win\.$`, func(w, p *story.Story, m []string) string { return campaigned(w, p) }},
	{`^(?:[Ss]erver )?(\S+) was in (?:term|epoch) (\d+), and no line names a leader\.$`, stood},
	{`^(?:[Ss]erver )?(\S+) started with an empty log in (?:term|epoch) (\d+), and (?:server )?(\S+) leads (?:term|epoch) (\d+)\. If it was a member before, its data is lost\.$`, emptied},
	{`^(?:[Ss]erver )?(\S+) stepped down because (?:server )?(\S+) was in a later (?:term|epoch)\.$`, reasoned},
	{`^.* rejected a vote request from (?:server )?(\S+), believing that (.*)\.$`, reasoned},
	{`^(?:[Ss]erver )?(\S+) had its vote requests rejected because its log is behind that of (.*)\. It cannot win while a majority is ahead of it\.$`, reasoned},
}

func contradicts(t *testing.T, whole, part *story.Story, sentence string) string {
	if part.Unnamed != spec.Nil {
		name := part.Group.Label(part.Unnamed)
		sentence = strings.NewReplacer("This server", name, "this server", name).Replace(sentence)
	}
	if m := endsInOutage.FindStringSubmatch(sentence); m != nil && len(part.Incidents) == 0 {
		if why := noLaterLeader(part); why != "" {
			return why
		}
		sentence = m[1]
	}
	for _, m := range part.Troubles() {
		if gist(sentenceOf(part, m)) == gist(sentence) { // the head leaves out the lines that follow from an incident
			return troubled(whole, part, m)
		}
	}
	for _, c := range claims {
		if m := regexp.MustCompile(c.pattern).FindStringSubmatch(sentence); m != nil {
			for k := range m[1:] {
				m[k+1] = inWhole(whole, part, m[k+1])
			}
			return c.against(whole, part, m)
		}
	}
	require.Fail(t, "no claim is made of this sentence", sentence)
	return ""
}

// endsInOutage matches a headline that is followed by the sentence about an outage at the end of the logs.
var endsInOutage = regexp.MustCompile(`^(.*\.) No leader is seen after .*\.$`)

// noLaterLeader checks that no leader is first seen after the last outage began. That is only about these lines.
func noLaterLeader(part *story.Story) string {
	outage := part.Outages[len(part.Outages)-1]
	later := func(r *story.Reign) bool { return r.Seen.Time > outage.From.Time }
	if outage.To.Known() || slices.ContainsFunc(part.Reigns, later) {
		return "a later leader is seen"
	}
	return ""
}

// howMuch matches the end of a complaint, which says how often or how long.
var howMuch = regexp.MustCompile(`( for [\d.]+ \w+)?(: [^(]*)?( \(.*\))?\.$`)

func gist(sentence string) string { return howMuch.ReplaceAllString(sentence, "") }

// sentenceOf is a complaint as the head tells it.
func sentenceOf(s *story.Story, m *story.Moment) string {
	text := s.Says(m)
	if s.Unnamed != spec.Nil {
		text = strings.ReplaceAll(text, "this server", s.Group.Label(s.Unnamed))
	}
	if strings.HasPrefix(text, "server ") {
		text = "S" + text[1:]
	}
	return text + "."
}

// troubled holds a complaint against those of the whole run: there it is at least as long, as
// frequent, and about as many servers.
func troubled(whole, part *story.Story, m *story.Moment) string {
	if m.Complaint.Kind == spec.DropsLeader {
		leader := wholeName(whole, part, append(m.With, m.Server)[0])
		if !slices.ContainsFunc(whole.Reigns, func(r *story.Reign) bool { return name(whole, r.Leader) == leader }) {
			return leader + " never led"
		}
		return ""
	}
	if m.Complaint.Kind == spec.AsksFirst { // it may have campaigned in a line that is missing
		return ""
	}
	lines := uint64(0)
	longest := int64(0)
	for _, o := range whole.Moments {
		if o.Kind != story.Troubled || o.Complaint.Kind != m.Complaint.Kind {
			continue
		}
		if same(whole, o.Server, part, m.Server) {
			lines, longest = lines+o.Complaint.Lines, max(longest, o.Complaint.Took)
		}
	}
	if lines < m.Complaint.Lines || longest < m.Complaint.Took {
		return fmt.Sprintf("the whole run has only %d such lines, of %d ns", lines, longest)
	}
	return ""
}

// same compares servers. One that no line names is called by its file, such as n4.text.log.
func same(whole *story.Story, a spec.ID, part *story.Story, b spec.ID) bool {
	return name(whole, a) == wholeName(whole, part, b) || b == part.Unnamed && strings.HasPrefix(name(part, b), name(whole, a)+".")
}

func name(s *story.Story, id spec.ID) string { return s.Group.Label(id) }

// inWhole returns what the whole run calls a server of a part. The part may lack the line that gives a server its
// name, and then has only its id, its address or its file. Any other text is returned as it is.
func inWhole(whole, part *story.Story, text string) string {
	for k := range part.Group.Servers() {
		id := spec.ID(k + 1)
		if name(part, id) != text {
			continue
		}
		known := text
		if id == part.Unnamed {
			known, _, _ = strings.Cut(text, ".")
		}
		if found := whole.Group.Find(known); found != spec.Nil {
			return name(whole, found)
		}
	}
	return text
}

// wholeName is [inWhole] for an id of the part.
func wholeName(whole, part *story.Story, id spec.ID) string {
	return inWhole(whole, part, name(part, id))
}

// campaigned: every candidate of the part is one of the whole run.
func campaigned(whole, part *story.Story) string {
	for _, m := range part.Moments {
		if m.Kind != story.Election {
			continue
		}
		found := false
		for _, o := range whole.Moments {
			found = found || o.Kind == story.Election && o.Term == m.Term && (name(whole, o.Server) == wholeName(whole, part, m.Server) || strings.Contains(name(part, m.Server), ".log"))
		}
		if !found {
			return fmt.Sprintf("%s never campaigned in term %d", name(part, m.Server), m.Term)
		}
	}
	return ""
}

// rose: the server has been in both terms.
func rose(whole, part *story.Story, m []string) string {
	if why := stood(whole, part, []string{"", m[1], m[2]}); why != "" {
		return why
	}
	return stood(whole, part, []string{"", m[1], m[3]})
}

// stood: the server has been in the term that the part says.
func stood(whole, _ *story.Story, m []string) string {
	for _, l := range whole.Lanes {
		if l == nil {
			continue
		}
		for _, turn := range l.Turns {
			if (name(whole, l.ID) == m[1] || strings.Contains(m[1], ".log")) && fmt.Sprint(turn.Term) == m[2] {
				return ""
			}
		}
	}
	return "it never was"
}

// emptied: the line of the start says that the log is empty.
func emptied(whole, _ *story.Story, m []string) string {
	for _, o := range whole.Moments {
		if o.Kind == story.Start && (o.Empty || len(o.With) > 0) {
			return ""
		}
	}
	return "no server starts with an empty log"
}

// reasoned holds a reason against the lines of the whole run. The sentence quotes a line, so
// the whole run has it too.
func reasoned(whole, _ *story.Story, m []string) string {
	for _, r := range whole.Reigns {
		if strings.Contains(m[0], "stepped down") && name(whole, r.Leader) == m[1] && r.By != spec.Nil && name(whole, r.By) == m[2] {
			return ""
		}
	}
	for _, o := range whole.Moments {
		if (o.Kind == story.Over || o.Kind == story.Refused) && whole.Group.Label(o.Server) == m[1] {
			return ""
		}
	}
	return "no line says so"
}

func changes(whole, part *story.Story, m []string) string {
	n := map[string]int{"once": 1, "twice": 2}[m[2]]
	if n == 0 {
		n, _ = strconv.Atoi(strings.ReplaceAll(strings.TrimSuffix(m[2], " times"), ",", ""))
	}
	first, last := part.Reigns[0].Term, part.Reigns[len(part.Reigns)-1].Term
	really, leader := 0, ""
	for _, r := range whole.Reigns {
		if r.Term < first || r.Term > last {
			continue
		}
		name := whole.Group.Label(r.Leader)
		if leader != "" && name != leader {
			really++
		}
		leader = name
	}
	if really < n || m[1] == "" && really != n {
		return fmt.Sprintf("it changed %d times between terms %d and %d", really, first, last)
	}
	return leadersKnown(whole, part)
}

// leadersKnown says which leader of the part is none in the whole run.
func leadersKnown(whole, part *story.Story) string {
	for _, r := range part.Reigns {
		name := wholeName(whole, part, r.Leader)
		found := false
		for _, o := range whole.Reigns {
			found = found || o.Term == r.Term && (whole.Group.Label(o.Leader) == name || strings.Contains(name, ".log"))
		}
		if !found {
			return fmt.Sprintf("%s never led term %d", name, r.Term)
		}
	}
	return ""
}

func took(whole, part *story.Story, m []string) string {
	if m[4] != "" && gap(whole, m[2], m[1]) < gap(part, m[2], m[1]) {
		return "somebody led by then"
	}
	if why := follows(whole, m[2], m[1], story.NotSeen); why != "" {
		return why
	}
	kind, told := story.Start, strings.Contains(m[3], "restarted")
	if strings.Contains(m[3], "had stopped") {
		kind, told = story.Stop, true
	}
	for _, r := range whole.Reigns {
		if kind == story.Stop && r.End == story.Stopped && whole.Group.Label(r.Leader) == m[2] {
			return ""
		}
	}
	for _, o := range whole.Moments {
		for _, id := range append([]spec.ID{o.Server}, o.With...) {
			if o.Kind == kind && whole.Group.Label(id) == m[2] {
				return ""
			}
		}
	}
	if told {
		return "no line says so"
	}
	return ""
}

// gap is how long nobody led between two leaders of neighbouring terms, in nanoseconds.
func gap(s *story.Story, from, to string) (longest int64) {
	for k, r := range s.Reigns[1:] {
		before := s.Reigns[k]
		if name(s, before.Leader) == from && name(s, r.Leader) == to && r.Term == before.Term+1 {
			longest = max(longest, r.Won.Time-before.Until.Time)
		}
	}
	return longest
}

// follows says whether one leader followed another in the next term, and if asked how.
func follows(whole *story.Story, from, to string, how story.End) string {
	for k, r := range whole.Reigns[1:] {
		before := whole.Reigns[k]
		if whole.Group.Label(before.Leader) == from && whole.Group.Label(r.Leader) == to && r.Term == before.Term+1 &&
			(how == story.NotSeen || before.End == how) {
			return ""
		}
	}
	return "it did not"
}
