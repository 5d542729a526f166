package adapters

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

func ruleOf(rule *spec.Rule, _ spec.Note) *spec.Rule    { return rule }
func kindOf(_ *spec.Rule, note spec.Note) spec.NoteKind { return note.Kind }

func TestOtherProgramsOfAJournal(t *testing.T) {
	const damage = "panic: freepages: failed to get all reachable pages (page 120: multiple references)"
	of := func(program, text string) []byte { return []byte("Mar 02 10:00:05 cp1 " + program + "[90]: " + text) }
	l := Listener{Adapter: "etcd-server"}
	require.Nil(t, ruleOf(l.Hear(of("containerd", damage))))
	require.Equal(t, LogDamaged, ruleOf(l.Hear(of("etcd", damage))))
	require.Equal(t, LogDamaged, ruleOf(l.Hear([]byte(damage))))

	l.Step(of("start.sh", "8e9e05c52164694d became leader at term 4"))
	require.Equal(t, LogDamaged, ruleOf(l.Hear(of("start.sh", damage))))
	require.Equal(t, spec.Dies, kindOf(l.Hear(of("start.sh", "panic: nil map"))))
	require.Equal(t, spec.NoNote, kindOf(l.Hear(of("containerd", "panic: nil map"))))
	require.Equal(t, spec.LinesDropped, kindOf(l.Hear(of("systemd-journald", "Suppressed 5 messages from etcd.service"))))
}

func TestOtherSystemInALog(t *testing.T) {
	death := []byte("[2031-03-04 17:20:00,510] ERROR Unexpected exception, exiting abnormally (org.apache.zookeeper.server.ZooKeeperServerMain)")
	for adapter, want := range map[string]spec.NoteKind{"kraft": spec.NoNote, "": spec.Dies, "a mapping of the user": spec.Dies} {
		l := Listener{Adapter: adapter}
		require.Equal(t, want, kindOf(l.Hear(death)), adapter)
	}
}
