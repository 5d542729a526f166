package kafkatest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestRaftClient replays the scripts with which Kafka's unchanged Raft client shows the faults of internal/dev/bugs.md.
func TestRaftClient(t *testing.T) {
	if !*withAccidents {
		t.Skip("it is played with -accidents")
	}
	needJava(t)
	example, err := filepath.Abs("../../../examples/hunt/kafka")
	must(t, err)
	t.Run("refused-snapshot", func(t *testing.T) { refusesSnapshot(t, example) })
	checker := build(t)
	for _, c := range []struct{ script, setting, says string }{
		{"missed-voters", "CLEAN_AT_ONCE=false", "violation M09 .*n0 won term 3 with the voters of entry 0.*violation H09 .*stale read"},
		{"no-last-epoch", "CLEAN_AT_ONCE=true", "alarm A07 .*n0 ended by itself.*Log doesn't have a last fetch epoch"},
		{"late-acknowledgement", "CLEAN_AT_ONCE=false", "alarm A07 .*n0 ended by itself.*Unexpected acknowledgement from non-voter 2"},
	} {
		t.Run(c.script, func(t *testing.T) {
			cmd := exec.Command(example+"/hunt.sh", "--replay", example+"/testdata/"+c.script+".json", "--keep", t.TempDir())
			cmd.Env = append(os.Environ(), "TRACECHECK="+checker.binary, c.setting)
			if out, err := cmd.CombinedOutput(); exitCode(err) != 1 || !says(string(out), c.says) {
				t.Errorf("want exit 1 and /%s/, got %v\n%s", c.says, err, out)
			}
		})
	}
}

// refusesSnapshot asks a server that does not lead for a snapshot. Kafka cannot serialize the refusal, and the server must go on.
func refusesSnapshot(t *testing.T, example string) {
	withoutHunt := filepath.Join(t.TempDir(), "run") // it gets "hunt", "--" and the server's command
	must(t, os.WriteFile(withoutHunt, []byte("#!/bin/sh\nshift 2\nexec \"$@\"\n"), 0o755))
	cmd := exec.Command(example + "/hunt.sh")
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "TRACECHECK="+withoutHunt)
	cmd.Stdin = strings.NewReader(`{"src":"c0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]}}
{"now":0,"src":"c0","body":{"type":"tick","seed":1}}
{"now":1000,"src":"n1","body":{"type":"other","api":59,"asks":7,"wire":"AAAAAwAQAAACE19fY2x1c3Rlcl9tZXRhZGF0YQIAAAAAAAAAFAAAAAAAAACvAAAAFAAAAAAAAAAAAAEAEAAAAAAAAAAHAAAAAAAAAAMAAQAFBWh1bnQ="}}
`)
	const want = `NullPointerException.*"this.unalignedRecords" is null.*"answers":7`
	if out, err := cmd.CombinedOutput(); err != nil || !says(string(out), want) {
		t.Errorf("want exit 0 and /%s/, got %v\n%s", want, err, out)
	}
}
