package lab

import (
	"bytes"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/tracecheck/tracecheck/internal/dev/incidenttest"
	"github.com/tracecheck/tracecheck/internal/dev/inputtest"
)

// A judge runs tracecheck on recordings, and keeps a score for each system.
type judge struct {
	program string
	// onlyGrave fails a test only for a crash or a false violation. Other wrong answers are logged.
	onlyGrave bool

	mu     sync.Mutex
	scores map[string]*score
	sound  map[string][]inputtest.File // by system: the logs of the latest run without an accident
}

type score struct {
	runs, conform, wrong   int // of the runs without an accident
	confirmed, unconfirmed int // leaders that those reports tell
	accidents, found       int

	leaders, followers incidenttest.Share // their faults, in all runs
}

func (j *judge) judge(t *testing.T, system, folder string) {
	run, err := incidenttest.Read(filepath.Join(folder, incidenttest.Name))
	if err != nil {
		t.Fatal(err)
	}
	logs, _ := filepath.Glob(filepath.Join(folder, "n?.log.gz"))
	if len(logs) == 0 {
		t.Fatalf("%s has no logs", folder)
	}
	out, exit, stderr := j.check(t, logs...)
	grade := run.Judge(out, exit)
	leaders, followers, falseIncidents := run.JudgeIncidents(out)
	grade.Wrong = append(grade.Wrong, falseIncidents...)
	switch wrong := strings.Join(grade.Wrong, "\n"); {
	case wrong == "":
	case j.onlyGrave && !grade.Grave:
		t.Logf("wrong, but neither a crash nor a false violation: %s", wrong)
	default:
		t.Errorf("%s\n%.2000sthe recording is in %s", wrong, stderr, folder)
	}
	if run.Accident && !grade.Found {
		t.Log("the accident is not found")
	}
	if len(grade.Unconfirmed) > 0 {
		t.Logf("the status API did not show that %v", grade.Unconfirmed)
	}
	if !*clocks {
		j.judgeBundles(t, system, folder, run)
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.scores[system] == nil {
		j.scores[system] = &score{}
	}
	j.scores[system].add(run, grade)
	j.scores[system].leaders.Add(leaders)
	j.scores[system].followers.Add(followers)
}

// check runs tracecheck on some paths, and returns its report in JSON.
func (j *judge) check(t *testing.T, paths ...string) (out []byte, exit int, stderr string) {
	var errors bytes.Buffer
	cmd := exec.Command(j.program, append([]string{"check", "-q", "-o", "json"}, paths...)...)
	cmd.Stderr = &errors
	out, err := cmd.Output()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return out, cmd.ProcessState.ExitCode(), errors.String()
}

func (s *score) add(run *incidenttest.Run, grade incidenttest.Grade) {
	if run.Accident {
		s.accidents++
		if grade.Found {
			s.found++
		}
		return
	}
	s.runs++
	s.confirmed += grade.Confirmed
	s.unconfirmed += len(grade.Unconfirmed)
	if grade.Verdict == "conforms" {
		s.conform++
	}
	if len(grade.Wrong) > 0 {
		s.wrong++
	}
}

// print prints the table of ../lab.md.
func (j *judge) print() {
	if len(j.scores) == 0 {
		return
	}
	fmt.Println("| system | runs without an accident | wrong | conform | leaders confirmed | unconfirmed | accidents found | leaders' faults told, vaguely, of | followers' |")
	fmt.Println("| --- | --- | --- | --- | --- | --- | --- | --- | --- |")
	for _, system := range slices.Sorted(maps.Keys(j.scores)) {
		s := j.scores[system]
		fmt.Printf("| %s | %d | %d | %d | %d | %d | %d of %d | %s | %s |\n",
			system, s.runs, s.wrong, s.conform, s.confirmed, s.unconfirmed, s.found, s.accidents, counts(s.leaders), counts(s.followers))
	}
}

func counts(s incidenttest.Share) string { return fmt.Sprintf("%d, %d, %d", s.Told, s.Vague, s.Done) }
