package hunt_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// knownBug is a bug of an unchanged library, with a script that brings it out. internal/dev/bugs.md describes each.
type knownBug struct {
	script string
	env    string // a setting of hunt.sh that it needs; may be empty
	rule   string
	says   string // a part of the report that tells this bug from others
}

func TestMicroRaft(t *testing.T) {
	replayBugs(t, "microraft", []string{"java", "mvn"}, []knownBug{
		{script: "old-acknowledgement.json", rule: "C01", says: "but in the earlier term"},
		{script: "snapshot-keeps-tail.json", rule: "V10", says: "gets n.'s snapshot"},
	})
}

func TestRaftRS(t *testing.T) {
	replayBugs(t, "raft-rs", []string{"cargo"}, []knownBug{
		{script: "removed-leader.json", rule: "A07", says: "raft-0.7.0/src/raft.rs:(943|1055)"},
		{script: "priority.json", env: "PRIORITY=true", rule: "A07", says: "term should be set when sending MsgRequestPreVoteResponse"},
	})
}

// replayBugs builds an example with its hunt.sh, and expects each of its bugs.
func replayBugs(t *testing.T, example string, tools []string, bugs []knownBug) {
	for _, tool := range tools {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skipf("%s needs %s: %v", example, strings.Join(tools, " and "), err)
		}
	}
	tracecheck := filepath.Join(t.TempDir(), "tracecheck")
	build(t, "-C", "../..", "-o", tracecheck, "./cmd/tracecheck")
	for _, bug := range bugs {
		t.Run(bug.script, func(t *testing.T) {
			script := filepath.Join(example, "testdata", bug.script)
			cmd := exec.Command(filepath.Join(example, "hunt.sh"), "-o", "json", "--keep", t.ArtifactDir(), "--replay", script)
			cmd.Env = append(cmd.Environ(), "TRACECHECK="+tracecheck, bug.env)
			r := reportOf(t, cmd)
			if !r.breaks(bug.rule) || !regexp.MustCompile(bug.says).MatchString(r.text) {
				t.Fatalf("want %s, and a report that says %q:\n%s", bug.rule, bug.says, r.text)
			}
		})
	}
}
