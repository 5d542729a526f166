package kafkatest

import (
	"os/exec"
	"testing"
)

// unitTests runs the Java tests that internal/dev/bugs.md offers to Kafka's maintainers. Each passes its control, and then fails.
func unitTests(t *testing.T, r Release) {
	for file, want := range map[string]string{
		"MissedVotersTest.java":   `without a truncation: passed.*AssertionError: after a truncation: .* the replica counts \[1, 2, 3\]`,
		"CandidateAgainTest.java": `without a campaign: passed.*AssertionError: after a lost election: voter 1 restarts as a candidate of epoch 1`,
	} {
		t.Run(file, func(t *testing.T) {
			out, err := exec.Command("java", "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir="+t.TempDir(), "-cp", r.classpath(), "testdata/"+file).CombinedOutput()
			if exitCode(err) != 1 || !says(string(out), want) {
				t.Errorf("want exit 1 and /%s/, got %v\n%s", want, err, out)
			}
		})
	}
}
