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

// TestMessagesInJSON: a message that a system writes as text means the same within the JSON of a logger.
func TestMessagesInJSON(t *testing.T) {
	inJSON := func(message string) []byte {
		return []byte(`{"log.level":"WARN","message":"` + message + `","process.thread.name":"JRaft-Closure-1"}`)
	}
	var l Listener
	_, note := l.Hear(inJSON("Cannot open channel to 2 at election address zk2:3888"))
	require.Equal(t, "zk2:3888", note.Other)

	const leaders = "Another peer 10.0.0.2:8081 declares that it is the leader at term 3 which was occupied by leader 10.0.0.1:8081"
	const truncation = `Can\u0027t truncate logs before appliedId\u003dLogId [index\u003d14, term\u003d3], lastIndexKept\u003d11`
	for line, quoted := range map[string]string{
		string(inJSON(leaders + ".")): leaders,
		string(inJSON(truncation)):    truncation,

		`{"message":"stopped","error":{"stack_trace":"in C:\\new\n` + leaders + `\n\tat NodeImpl.java"}}`: leaders,
	} {
		alarm, ok := FindAlarm([]byte(line))
		require.True(t, ok, line)
		require.Equal(t, quoted, line[alarm.From:alarm.To])
		require.NotContains(t, alarm.Means, `"`)
		require.Equal(t, alarm.Rule, ruleOf(l.Hear([]byte(line))))
	}
}
