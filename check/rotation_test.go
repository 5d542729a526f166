package check

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/inputtest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

// sampleFiles returns the files that match a pattern in the samples, unpacked.
func sampleFiles(t *testing.T, pattern string) (files []inputtest.File) {
	return unpackedFiles(t, filepath.Join("../samples", pattern))
}

func unpackedFiles(t *testing.T, pattern string) (files []inputtest.File) {
	paths, _ := filepath.Glob(pattern)
	require.NotEmpty(t, paths, pattern)
	for _, path := range paths {
		f := inputtest.File{Name: string(bytes.TrimSuffix([]byte(filepath.Base(path)), []byte(".gz")))}
		require.NoError(t, (&Job{Path: path}).Lines(func(line []byte) { f.Text = append(append(f.Text, line...), '\n') }))
		files = append(files, f)
	}
	return files
}

// gistOf returns the verdicts, the broken rules and the health of some reports.
func gistOf(reports []*report.Report) (gist []string) {
	for _, r := range reports {
		gist = append(gist, string(r.Summary.Verdict))
		for _, f := range r.Findings {
			if f.Verdict() == replay.Violation {
				gist = append(gist, f.Rule.ID)
			}
		}
		if r.Health != nil {
			gist = append(gist, fmt.Sprint(r.Health.Groups[0].Word))
		}
	}
	return slices.Compact(gist)
}

// rotatedAt cuts a file before some lines. So many lines are lost at each seam, or repeated if the number is negative.
func rotatedAt(f inputtest.File, lost int, cuts ...int) (pieces []inputtest.File) {
	lines, from := slices.Collect(bytes.Lines(f.Text)), 0
	for i, to := range slices.Sorted(slices.Values(cuts)) {
		pieces = append(pieces, inputtest.File{Name: fmt.Sprint(f.Name, ".", len(cuts)-i), Text: bytes.Join(lines[min(from, to):to], nil)})
		from = min(max(to+lost, 0), len(lines))
	}
	return append(pieces, inputtest.File{Name: f.Name, Text: bytes.Join(lines[from:], nil)})
}

var timeOfRecord = regexp.MustCompile(`^\{|\d\d:\d\d:\d\d`)

// recordStarts returns the lines before which a logger may rotate. It writes a message of several lines at once.
func recordStarts(f inputtest.File) (starts []int) {
	for i, line := range bytes.Split(f.Text, []byte("\n")) {
		if timeOfRecord.Match(line) {
			starts = append(starts, i)
		}
	}
	return starts
}

func TestALogInPiecesIsThatLog(t *testing.T) {
	t.Parallel()
	runs := 25
	if testing.Short() {
		runs = 2
	}
	for _, sample := range []string{
		"etcd-raft/crash/trace.*", "etcd-raft/mutant-double-vote/trace.*", "kraft/4.4-leader-killed/trace.*", "kraft/4.4-membership-nodes/nodes/*",
		"etcd-server/3.4-old-copies/trace/*", "hashicorp/vault-2.0-forced/trace/*", "hashicorp/consul-1.7-healthy-debug/trace/*",
		"nats-jetstream/2.15-members/trace/*", "dragonboat/4.0-healthy/trace/*",
	} {
		random, logs := rand.New(rand.NewPCG(1, 2)), sampleFiles(t, sample)
		whole := gistOf(reportsOn(t, logs, nil))
		for range runs {
			var exact, inexact []inputtest.File
			var cuts []int
			lost := random.IntN(11) - 5
			for _, f := range logs {
				starts := recordStarts(f)
				a, b := starts[random.IntN(len(starts))], starts[random.IntN(len(starts))]
				exact, inexact, cuts = append(exact, rotatedAt(f, 0, a, b)...), append(inexact, rotatedAt(f, lost, a, b)...), append(cuts, a, b)
			}
			assert.Equal(t, whole, gistOf(reportsOn(t, exact, nil)), "%s at %v", sample, cuts)
			if whole[0] != string(replay.Violation) {
				assert.NotContains(t, verdictsOf(reportsOn(t, inexact, nil)), replay.Violation, "%s at %v, %d lines lost", sample, cuts, lost)
			}
		}
	}
}

func TestARotationJustBeforeTheFault(t *testing.T) {
	t.Parallel()
	for i, f := range append(sampleFiles(t, "etcd-raft/mutant-*/trace.*"), sampleFiles(t, "kraft/3.9-wiped-static/trace.*")...) {
		whole := reportsOn(t, []inputtest.File{f}, nil)
		require.Equal(t, 1, report.ExitCodeOf(whole))
		assert.Equal(t, gistOf(whole), gistOf(reportsOn(t, rotatedAt(f, 0, int(whole[0].Findings[0].Pos.Line)-1), nil)), "sample %d", i)
	}
}

// TestSeamsThatSeemToChangeTheServer: etcd's servers start one after the other, and Vault goes from its id to its address.
func TestSeamsThatSeemToChangeTheServer(t *testing.T) {
	for sample, cuts := range map[string][]int{"etcd-raft/mutant-double-vote/trace.*": {14, 26}, "hashicorp/vault-2.0-forced/trace/*": {98}} {
		logs := sampleFiles(t, sample)
		pieces := append(rotatedAt(logs[0], 0, cuts...), logs[1:]...)
		assert.Equal(t, gistOf(reportsOn(t, logs, nil)), gistOf(reportsOn(t, pieces, nil)), sample)
	}
}

func TestRunsThatAreNamedLikePieces(t *testing.T) {
	for _, pair := range [][2]string{{"etcd-raft/crash", "etcd-raft/split-vote"}, {"kraft/4.4-leader-killed", "kraft/4.4-snapshots"}} {
		a, b := sampleFiles(t, pair[0]+"/trace.*")[0].Text, sampleFiles(t, pair[1]+"/trace.*")[0].Text
		for _, texts := range [][2][]byte{{a, b}, {b, a}} {
			runs := []inputtest.File{{Name: "raft.log.1", Text: texts[0]}, {Name: "raft.log", Text: texts[1]}}
			assert.Equal(t, []replay.Verdict{replay.Conforms, replay.Conforms}, verdictsOf(reportsOn(t, runs, nil)), pair)
		}
	}
}

// TestPiecesThatDoNotAdjoin: what comes a day later may be the end of another run, so only a fault within one piece is sure.
func TestPiecesThatDoNotAdjoin(t *testing.T) {
	verdictAfterADay := func(sample string, offset int) []replay.Verdict {
		logs := sampleFiles(t, "etcd-raft/"+sample+"/trace.*")
		if findings := reportsOn(t, logs, nil)[0].Findings; findings != nil {
			offset += int(findings[0].Pos.Line)
		}
		pieces := rotatedAt(logs[0], 0, offset)
		pieces[1].Text = bytes.ReplaceAll(pieces[1].Text, []byte(`"ts":17000`), []byte(`"ts":17001`))
		return verdictsOf(reportsOn(t, pieces, nil))
	}
	assert.Equal(t, []replay.Verdict{replay.Conforms}, verdictAfterADay("crash", 100))
	assert.Equal(t, []replay.Verdict{replay.Inconclusive}, verdictAfterADay("mutant-hardstate-lost", -1))
	assert.Equal(t, []replay.Verdict{replay.Violation}, verdictAfterADay("mutant-hardstate-lost", 0))
	assert.Equal(t, []replay.Verdict{replay.Violation}, verdictAfterADay("mutant-wrong-prev-term", 0))

	// These are parts of two correct runs of etcd's raft, with synthetic times. In both, server 1 leads term 4.
	assert.Equal(t, []replay.Verdict{replay.Inconclusive}, verdictsOf(reportsOn(t, unpackedFiles(t, "testdata/two-runs/*"), nil)))
}

// TestKubeletsNumbers has synthetic lines. 10.log is the life after 9.log, and each life may be rotated.
func TestKubeletsNumbers(t *testing.T) {
	piece := func(name string, second int, text string) inputtest.File {
		line := fmt.Appendf(nil, `{"level":"info","ts":"2026-03-02T10:00:%02d.000Z","msg":%q}`+"\n", second, text)
		return inputtest.File{Name: "pods/prod_etcd-0_f232f045/etcd/" + name, Text: line}
	}
	const starts = "newRaft 8e9e05c52164694d [peers: [], term: %d, commit: 9, applied: 0, lastindex: 9, lastterm: 3]"
	for term, isFaulty := range map[int]bool{6: false, 3: true} {
		reports := reportsOn(t, []inputtest.File{
			piece("9.log.20260302-100002", 1, fmt.Sprintf(starts, 5)),
			piece("9.log", 2, "8e9e05c52164694d became follower at term 6"),
			piece("10.log", 9, fmt.Sprintf(starts, term)),
		}, nil)
		require.Len(t, reports, 1)
		assert.Regexp(t, `100002 \+ .*9.log \+ .*10.log`, reports[0].Files)
		assert.Equal(t, isFaulty, len(reports[0].Findings) > 0, "term %d", term)
	}
}

// TestAGapInWhichALeaderStepsDown has a synthetic trace. The gap may hold both ends of an acknowledgement, but no second vote.
func TestAGapInWhichALeaderStepsDown(t *testing.T) {
	trace := sampleFiles(t, "etcd-raft/replication/trace.*")[0]
	const proposes = `"name":"Replicate","nid":"(\d)","state":\{"term":(\d+),"vote":"\d","commit":\d+\},"role":"StateLeader","log":(\d+),(.*\n)`
	event := regexp.MustCompile(`(?m)^(.*)` + proposes)
	at := event.FindSubmatchIndex(trace.Text)
	require.NotNil(t, at)
	for vote, want := range map[string]replay.Verdict{"$2": replay.Inconclusive, "0": replay.Violation} {
		follows := `$1"name":"Ready","nid":"$2","state":{"term":$3,"vote":"` + vote + `","commit":50},"role":"StateFollower","log":50,$5`
		text := event.Expand(bytes.Clone(trace.Text[:at[1]]), []byte(follows), trace.Text, at)
		assert.Equal(t, []replay.Verdict{want}, verdictsOf(reportsOn(t, []inputtest.File{{Name: trace.Name, Text: text}}, nil)), vote)
	}
}

func TestAPieceThatBeginsWithALaggingServer(t *testing.T) {
	piece := func(name string, lagging, term int) inputtest.File {
		text := []byte(`{"tracecheck":1,"voters":["a","b","c"]}` + "\n")
		for i, term := range []int{lagging, term, term} {
			text = fmt.Appendf(text, `{"server":"%c","role":"follower","term":%d,"votedFor":null,"commitIndex":0,"log":[]}`+"\n", 'a'+i, term)
		}
		return inputtest.File{Name: name, Text: text}
	}
	reports := reportsOn(t, []inputtest.File{piece("states.2", 1, 1), piece("states.1", 1, 2), piece("states", 1, 3)}, nil)
	require.Len(t, reports, 1)
	assert.Regexp(t, `states.2 \+ .*states.1 \+ `, reports[0].Files)
}

// verdictsOfPieces checks two files that are named like the pieces of one trace.
func verdictsOfPieces(t *testing.T, older, newer string) []replay.Verdict {
	return verdictsOf(reportsOn(t, []inputtest.File{{Name: "trace.1", Text: []byte(older)}, {Name: "trace", Text: []byte(newer)}}, nil))
}

func TestRunsOfCallsThatAreNamedLikePieces(t *testing.T) {
	elections := func(firstTerm int, candidates string) string {
		text := headerOfThree
		for i, candidate := range candidates {
			text += fmt.Sprintf(`{"from":"%c","to":"c","call":"RequestVote","request":{"Term":%d,"LastLogIndex":0,"LastLogTerm":0},`+
				`"reply":{"Term":%[2]d,"VoteGranted":true}}`+"\n", candidate, firstTerm+i)
		}
		return text
	}
	assert.Equal(t, []replay.Verdict{replay.Conforms, replay.Conforms}, verdictsOfPieces(t, elections(1, "ab"), elections(1, "ba")))
	assert.Equal(t, []replay.Verdict{replay.Violation}, verdictsOfPieces(t, elections(1, "ab"), elections(2, "ab")), "a second vote in term 2")
}

// followersIn returns the states of some servers in each of some terms.
func followersIn(servers string, terms ...int) (text string) {
	for _, term := range terms {
		for _, server := range servers {
			text += fmt.Sprintf(`{"server":"%c","role":"follower","term":%d,"votedFor":null,"commitIndex":0,"log":[]}`+"\n", server, term)
		}
	}
	return text
}

const headerOfThree = `{"tracecheck":1,"voters":["a","b","c"]}` + "\n"

func TestARunAfterAnIdleOne(t *testing.T) {
	idle := headerOfThree + followersIn("ab", 0, 0)
	assert.Len(t, verdictsOfPieces(t, idle, headerOfThree+followersIn("ab", 0, 1)), 2)
	assert.Len(t, verdictsOfPieces(t, idle, headerOfThree+followersIn("ab", 1, 2)), 1)
}

func TestStatesThatAreRepeatedAtASeam(t *testing.T) {
	older := headerOfThree + followersIn("bc", 3) + followersIn("a", 3, 4, 5)
	assert.Equal(t, []replay.Verdict{replay.Inconclusive}, verdictsOfPieces(t, older, followersIn("a", 4, 5, 6)))
	assert.Equal(t, []replay.Verdict{replay.Inconclusive}, verdictsOfPieces(t, older, headerOfThree+followersIn("a", 4, 5, 6)))
	assert.Equal(t, []replay.Verdict{replay.Violation}, verdictsOfPieces(t, older, followersIn("a", 4, 6)), "the term falls, and goes another way")
	assert.Equal(t, []replay.Verdict{replay.Violation}, verdictsOfPieces(t, older, followersIn("a", 6, 5, 6)), "it falls after the seam")
}

// TestASeamThatLosesAWholeEntry: with the proposal, all messages about the entry may be gone, up to its commit.
func TestASeamThatLosesAWholeEntry(t *testing.T) {
	trace := sampleFiles(t, "etcd-raft/snapshot/trace.*")[0].Text
	event := regexp.MustCompile(`(?m)^(.*)"name":"Replicate",(.*)"commit":\d+\},"role":"StateLeader","log":(\d+),(.*\n)`)
	all := event.FindAllSubmatchIndex(trace, -1)
	require.Greater(t, len(all), 1) // the first is the empty entry of the election
	at := all[1]
	last, err := strconv.Atoi(string(trace[at[6]:at[7]]))
	require.NoError(t, err)
	template := fmt.Appendf(nil, `$1"name":"Ready",$2"commit":%d},"role":"StateLeader","log":%[1]d,$4`, last+1)
	commits := string(event.Expand(nil, template, trace, at))
	assert.Equal(t, []replay.Verdict{replay.Inconclusive}, verdictsOfPieces(t, string(trace[:at[0]]), commits))
	assert.Equal(t, []replay.Verdict{replay.Violation}, verdictsOfPieces(t, string(trace[:at[1]]), commits))
}

func TestServersThatAreNamedLikePieces(t *testing.T) {
	logs := sampleFiles(t, "etcd-server/3.4-old-copies/trace/*")
	whole := gistOf(reportsOn(t, logs, nil))
	for i := range logs {
		logs[i].Name = fmt.Sprint("raft.log.", i+1)
	}
	assert.Equal(t, whole, gistOf(reportsOn(t, logs, nil)))
}

func TestAFileThatIsNamedTwice(t *testing.T) {
	folder := t.TempDir()
	require.NoError(t, inputtest.Save(folder, sampleFiles(t, "etcd-raft/crash/trace.*")))
	t.Chdir(folder)
	assert.Equal(t, onlyReport(t, "trace.ndjson").Lines, onlyReport(t, "trace.ndjson", "./trace.ndjson", folder).Lines)
}

// TestAPieceThatIsSpeltOtherwise: the middle piece is named first, by another path than that of its folder.
func TestAPieceThatIsSpeltOtherwise(t *testing.T) {
	for _, sample := range []string{"etcd-server/3.7-mixed", "etcd-server/3.4-old-copies"} {
		t.Run(sample, func(t *testing.T) {
			whole, folder := sampleFiles(t, sample+"/trace/*"), t.TempDir()
			want := gistOf(reportsOn(t, whole, nil))
			require.NoError(t, inputtest.Save(folder, append(rotatedAt(whole[0], 0, 60, 120), whole[1:]...)))
			t.Chdir(folder)
			for _, piece := range []string{"./n1.log.1", filepath.Join(folder, "n1.log.1")} {
				assert.Equal(t, want, gistOf([]*report.Report{onlyReport(t, piece, ".")}), piece)
			}
		})
	}
}

// TestAJournalThatWasJustRotated: a piece of one line loses its prefix as the others do.
func TestAJournalThatWasJustRotated(t *testing.T) {
	for _, sample := range []string{"hashicorp/nomad-1.11-mixed", "hashicorp/vault-2.0-old-copy"} {
		files := sampleFiles(t, sample+"/trace/*")
		dated := regexp.MustCompile(`(?m)^ *2026-12-(\d\d)T([\d:.]+)Z.*\n`)
		lines := dated.FindAll(files[2].Text, -1)
		files[2].Text = dated.ReplaceAll(bytes.Join(lines, nil), []byte("Dec $1 $2 n3 agent[7]: $0"))
		pieces := append(rotatedAt(files[2], 0, len(lines)-1), files[:2]...)
		assert.Equal(t, gistOf(reportsOn(t, files, nil)), gistOf(reportsOn(t, pieces, nil)), sample)
	}
}

// TestAContainersPieceOfOneLine: with its prefix, it would seem to be from another server.
func TestAContainersPieceOfOneLine(t *testing.T) {
	for _, prefix := range []string{"n3-1  | ", "[pod/n3/nomad] "} {
		files := sampleFiles(t, "hashicorp/nomad-1.11-mixed/trace/*")
		lines := regexp.MustCompile(`(?m)^ *2026-12-.*\n`).FindAll(files[2].Text, -1)
		files[2].Text = append([]byte(prefix), bytes.Join(lines, []byte(prefix))...)
		whole := reportsOn(t, files, nil)
		for _, starts := range [][]int{{len(lines) - 1}, {len(lines) / 2, len(lines)/2 + 1}} {
			pieces := reportsOn(t, append(rotatedAt(files[2], 0, starts...), files[:2]...), nil)
			assert.Equal(t, gistOf(whole), gistOf(pieces), prefix)
			assert.Len(t, incidentsIn(pieces), len(incidentsIn(whole)), prefix)
			assert.Equal(t, whole[0].Summary.Servers, pieces[0].Summary.Servers, prefix)
		}
	}
}

func TestLogsSideBySideInAnyOrder(t *testing.T) {
	servers, _ := filepath.Glob("testdata/side-by-side/*/server.log.gz")
	controllers, _ := filepath.Glob("testdata/side-by-side/*/controller.log.gz")
	for _, paths := range [][]string{slices.Concat(servers, controllers), slices.Concat(controllers, servers)} {
		assert.Equal(t, replay.Conforms, onlyReport(t, paths...).Summary.Verdict)
	}
}

// TestJournalsAcrossNewYear reads real journals of Consul and Nomad, whose times are shifted.
func TestJournalsAcrossNewYear(t *testing.T) {
	whole := unpackedFiles(t, "testdata/new-year/*")
	banner := regexp.MustCompile(`.*Region: global`).FindIndex(whole[0].Text)
	at := bytes.Count(whole[0].Text[:banner[0]], []byte("\n"))
	withQuietPiece := append(rotatedAt(whole[0], 0, at, at+2), whole[1:]...)
	for _, files := range [][]inputtest.File{whole, withQuietPiece} {
		reports := reportsOn(t, files, nil)
		assert.Equal(t, []string{"conforms", "works", "conforms", "works"}, gistOf(reports))
		for _, i := range incidentsIn(reports) {
			assert.WithinDuration(t, time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), time.Unix(0, i.From.Time), time.Hour)
		}
	}
}

// TestRotationAcrossNewYear reads real runs of NATS and Nomad, whose times are stretched and show no year. Days lie between the pieces.
func TestRotationAcrossNewYear(t *testing.T) {
	for name, want := range map[string]int{"healthy": 0, "wiped": 1} {
		reports := reportsOn(t, unpackedFiles(t, "testdata/rotated-at-new-year/"+name+"/*"), nil)
		assert.Len(t, reports, 1, name)
		wiped := 0
		for _, i := range incidentsIn(reports) {
			if i.Kind == story.Wiped {
				wiped++
			}
		}
		assert.Equal(t, want, wiped, name)
	}
}

// TestJournalsOfSevenMonths reads real runs of etcd and Vault, whose times are stretched. Only etcd's lines have years, and not its first.
// The third server of Vault begins in August.
func TestJournalsOfSevenMonths(t *testing.T) {
	for _, name := range []string{"dated", "yearless"} {
		reports := reportsOn(t, unpackedFiles(t, "testdata/seven-months/"+name+"/*"), nil)
		assert.Equal(t, []string{"conforms", "works"}, gistOf(reports), name)
		require.NotEmpty(t, incidentsIn(reports))
		for _, i := range incidentsIn(reports) {
			assert.Equal(t, time.August, time.Unix(0, i.From.Time).UTC().Month(), name)
		}
	}
}
