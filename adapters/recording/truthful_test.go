package recording_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/report"
)

// sloppyRun is a synthetic run of three servers whose followers copy their leader's entries with a bug.
type sloppyRun struct {
	*rand.Rand
	copyEntries func(own, leaders []int) []int
	logs        [3][]int
	commits     [3]int
	steps       []string
	logOfStep   [][]int
}

func (r *sloppyRun) record(id int, role string, term, leader int) {
	log := strings.Trim(fmt.Sprint(r.logs[id]), "[]")
	r.steps = append(r.steps, fmt.Sprintf("%c %s %d %c %d abc %s", 'a'+id, role, term, 'a'+leader, r.commits[id], log))
	r.logOfStep = append(r.logOfStep, slices.Clone(r.logs[id]))
}

// playTerm lets the better of two servers win, append, and perhaps replicate and commit a part.
func (r *sloppyRun) playTerm(term int) {
	rank := func(id int) []int { return []int{append([]int{0}, r.logs[id]...)[len(r.logs[id])], len(r.logs[id])} }
	pair := r.Perm(3)[:2]
	slices.SortFunc(pair, func(a, b int) int { return slices.Compare(rank(a), rank(b)) })
	voter, leader := pair[0], pair[1]
	r.record(leader, "candidate", term, leader)
	r.record(voter, "follower", term, leader)
	other := 3 - voter - leader
	r.record(leader, "leader", term, leader)
	abstain := func(id int) {
		r.record(id, "follower", term, leader)
		if id == other {
			r.steps[len(r.steps)-1] = strings.Replace(r.steps[len(r.steps)-1], fmt.Sprintf(" %c ", 'a'+leader), " - ", 1)
		}
	}
	abstain(other)
	r.logs[leader] = append(r.logs[leader], slices.Repeat([]int{term}, 1+r.IntN(3))...)
	r.record(leader, "leader", term, leader)
	if follower, n := r.IntN(3), 1+r.IntN(len(r.logs[leader])); follower != leader {
		r.logs[follower] = r.copyEntries(r.logs[follower], r.logs[leader][:n])
		abstain(follower)
		if r.logs[leader][n-1] == term {
			r.commits[leader] = max(r.commits[leader], n)
			r.record(leader, "leader", term, leader)
		}
	}
	r.record(leader, "follower", term, leader)
}

func playSloppily(seed uint64, copyEntries func(own, leaders []int) []int) *sloppyRun {
	r := &sloppyRun{Rand: rand.New(rand.NewPCG(seed, 0)), copyEntries: copyEntries}
	for term := range 8 {
		r.playTerm(term + 1)
	}
	return r
}

func keepSuffix(own, leaders []int) []int {
	return slices.Concat(leaders, own[min(len(own), len(leaders)):])
}

// What a finding says that a line has, that line has.
func TestFindingsAgreeWithTheirLines(t *testing.T) {
	entry, checked := regexp.MustCompile(`(\d+)@(\d+)`), 0
	for name, bug := range map[string]func(own, leaders []int) []int{
		"keeps the suffix": keepSuffix,
		"keeps a conflict": func(own, leaders []int) []int { return keepSuffix(leaders, own) },
		"always truncates": func(_, leaders []int) []int { return slices.Clone(leaders) },
	} {
		for seed := range uint64(20) {
			r := playSloppily(seed, bug)
			for _, f := range findingsOf(t, "", strings.Join(r.steps, ";"), false, false) {
				for _, why := range f.Why {
					log := r.logOfStep[why.Pos.Line-2]
					for _, e := range entry.FindAllStringSubmatch(why.What+" "+why.Change, -1) {
						index, _ := strconv.Atoi(e[1])
						checked++
						assert.True(t, index == 0 || index <= len(log) && strconv.Itoa(log[index-1]) == e[2],
							"%s, seed %d: %s cites %s on line %d, which has %v", name, seed, f.Rule.ID, e[0], why.Pos.Line, log)
					}
				}
			}
		}
	}
	assert.Positive(t, checked)
}

func TestKeptSuffixAccusesOnlyItsServer(t *testing.T) {
	faulty := 0
	for seed := range uint64(30) {
		findings := findingsOf(t, "", strings.Join(playSloppily(seed, keepSuffix).steps, ";"), false, false)
		for _, f := range findings {
			faulty++
			assert.Contains(t, findings[0].Message, "must truncate", "seed %d", seed)
			assert.Equal(t, findings[0].Pos, f.Pos, "seed %d: %s", seed, f.Message)
		}
	}
	require.Positive(t, faulty)

	const kept = aLeads + "a leader 1 a 1 abc 1 1 1; b candidate 2 b 0 abc 1; c follower 2 b 0 abc; b leader 2 b 0 abc 1 2 2 2; a follower 2 - 1 abc 1 2 1;"
	assert.NotContains(t, brokenRules(t, "", kept+"b leader 2 b 2 abc 1 2 2 2", false), "C01")
	assert.Contains(t, brokenRules(t, "", kept+"b leader 2 b 4 abc 1 2 2 2", false), "C01", "nobody else has that many entries")
	assert.Contains(t, brokenRules(t, "", kept+"b leader 2 b 3 abc 1 2 2 2", false), "C01", "the kept entry is no copy")
}

func TestFindingFitsANarrowTerminal(t *testing.T) {
	f := findingsOf(t, "", aLeads+"a leader 1 a 2 abc 1 1", false, false)[0]
	widest := func(columns int) (n int) {
		var text strings.Builder
		require.NoError(t, report.Text(&text, f, report.TextOptions{Width: columns}))
		for _, line := range strings.Split(text.String(), "\n")[1:] { // scripts read the first line, so it stays whole
			n = max(n, len([]rune(line)))
		}
		return n
	}
	assert.LessOrEqual(t, widest(50), 50)
	assert.Greater(t, widest(0), 80)
}

func TestEvidenceCallsAGuessedRestartAGuess(t *testing.T) {
	for restart, want := range map[string]string{"": "seems to restart", "a restarts;": "restarts"} {
		var deeds []string
		for _, f := range findingsOf(t, "", aLeads+restart+"a follower 1 a 0 abc 1; a candidate 1 a 0 abc 1; a leader 1 a 0 abc 1", false, false) {
			for _, why := range f.Why {
				deeds = append(deeds, why.What)
			}
		}
		assert.Contains(t, deeds, want)
	}
}
