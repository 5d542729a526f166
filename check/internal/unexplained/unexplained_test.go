package unexplained

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

// tallyOf reads lines. The line "start" is the start of a process, and "…" stands for a hundred calm lines.
func tallyOf(lines ...string) *Tally {
	t := &Tally{}
	for n, line := range lines {
		switch line {
		case "start":
			t.Explained(nil, true)
		case "…":
			for range 100 {
				t.See([]byte("10:00:00 [INFO]  all is well"), 0)
			}
		default:
			t.See([]byte(line), ingest.MakeRef(0, uint64(n+1)))
		}
	}
	return t
}

func never(int64) bool { return false }

// described returns the ranked messages of the logs of n1, n2 and so on.
func described(explains func(int64) bool, tallies ...*Tally) (all []string) {
	var logs []Log
	for k, t := range tallies {
		logs = append(logs, Log{Tally: t, Server: fmt.Sprint("n", k+1)})
	}
	for _, m := range Rank(logs, explains) {
		text := fmt.Sprintf("%s %s %d: %s", strings.Join(m.Servers, ","), m.Level, m.Count, m.Text)
		if m.Ordinary {
			text += " (ordinary)"
		}
		all = append(all, text)
	}
	return all
}

var layouts = map[string]string{
	`{"level":"warn","ts":"2026-03-02T10:00:00Z","msg":"disk odd","took":"1s","error":"bad \"sector\""}`:           `warning 1: disk odd: bad "sector"`,
	`    {"@level":"error","@message":"disk odd","@module":"agent"}`:                                               "error 1: disk odd",
	`{"t":{"$date":"2026-03-02"},"s":"W",  "c":"REPL","msg":"Disk odd.","attr":{"error":{"errmsg":"bad sector"}}}`: "warning 1: Disk odd: bad sector",
	`{"error":"bad sector","level": "WARNING", "message": "disk odd"}`:                                             "warning 1: disk odd: bad sector",
	"2026-03-02T10:00:00.1Z\twarn\tdisk odd":                                                                       "warning 1: disk odd",
	`2026-03-02T10:00:00.000Z [ERROR] core: disk odd`:                                                              "error 1: core: disk odd",
	`2026-03-02 10:00:00.000100 W | wal: disk odd`:                                                                 "warning 1: wal: disk odd",
	`[7] 2026/03/02 10:00:00.000001 [WRN] disk odd`:                                                                "warning 1: disk odd",
	`[2026-03-02 10:00:00,000] FATAL disk odd`:                                                                     "fatal 1: disk odd",
	`2026-03-02 10:00:00.000000+00:00 [warning] <0.216.0> disk odd`:                                                "warning 1: disk odd",
	`2026.03.02 10:00:00.000001 [ 41 ] {} <Error> Keeper: disk odd`:                                                "error 1: Keeper: disk odd",
	`WARN  2026-03-02 10:00:00,001 [shard 0] disk odd`:                                                             "warning 1: [shard 0] disk odd",
	`E0302 10:00:00.000001      41 disk.go:12] disk odd`:                                                           "error 1: disk.go:12] disk odd",
	`time="2026-03-02T10:00:00Z" level=warning msg="disk odd" error="bad sector"`:                                  "warning 1: disk odd: bad sector",
	`Mar 02 10:00:00 h1 db[70]: {"level":"error","msg":"disk odd"}`:                                                "error 1: disk odd",
	`thread 'main' panicked at src/disk.rs`:                                                                        "error 1: thread 'main' panicked at src/disk.rs",
	`{"msg":"an [ERROR] in a message","level":"info"}`:                                                             "",
	`2026-03-02T10:00:00.000Z [INFO]  core: set the level to [WARN], error=none`:                                   "",
	`2026-03-02 10:00:00 an error in prose, and LOG_LEVEL=ERROR`:                                                   "",
	`{"t":{"$date":"2026-03-02"},"s":"D2", "msg":"disk odd","attr":{"level":5}}`:                                   "",
	"\tat org.example.ERROR (Disk.java)":                                                                           "",
}

func TestLayouts(t *testing.T) {
	for line, want := range layouts {
		got := strings.Join(described(never, tallyOf(line)), "")
		require.Equal(t, want, strings.TrimPrefix(got, "n1 "), line)
		again := strings.Join(described(never, tallyOf(line, line)), "") // the second time, its level is known by its place
		require.Equal(t, strings.Replace(got, " 1:", " 2:", 1), again, line)
	}
}

func TestGrouping(t *testing.T) {
	require.Equal(t, []string{
		`n1 warning 3: put failed: key=a from=10.0.0.1:80 in 'orders' /data/a error=denied`,
		`n1 warning 1: put failed: key=a from=10.0.0.1:80 in 'orders' /data/a error=full`,
	}, described(never, tallyOf(
		`[WARN] put failed: key=a from=10.0.0.1:80 in 'orders' /data/a error=denied`,
		`[WARN] put failed: key=b from=10.0.0.2:81 in 'mail' /data/b error=denied`,
		`[WARN] put failed: key=a from=10.0.0.1:80 in 'orders' /data/a error=full`,
		`[WARN] put failed: key=c from=h7 in 'jobs' /c error=denied`,
	)))
}

func TestContinuedMessages(t *testing.T) {
	require.Equal(t, []string{"n1 error 1: append failed: CorruptRecordException: bad record", "n1 warning 1: these are odd: a and b"},
		described(never, tallyOf(
			"10:00:00 ERROR append failed.", "org.apache.kafka.CorruptRecordException: bad record", "\tat Log.append(Log.java)",
			"10:00:01 WARN these are odd:", "  a and b",
		)))
}

func TestRanking(t *testing.T) {
	const banner, everywhere = "[WARN] this is no setup for production", "[WARN] the cache is cold"
	require.Equal(t, []string{
		"n2 error 1: the license has run out",
		"n1 warning 1: the key service says no",
		"n1,n2 info 300: all is well",
		"n1,n2 warning 2: the cache is cold",
		"n1 warning 1: this flag is unknown",
		"n2 warning 1: rejecting vote request since we have a leader (ordinary)",
		"n1,n2 warning 3: this is no setup for production (ordinary)",
	}, described(never,
		tallyOf(banner, "start", "[WARN] this flag is unknown", "…", everywhere, "[WARN] the key service says no"),
		tallyOf("start", banner, "…", everywhere, "[ERROR] the license has run out", "[WARN] rejecting vote request since we have a leader", "…", "start", banner),
	))
}

// TestFloodFromTheFirstLine: a log that was rotated during the trouble begins with it, on every server.
func TestFloodFromTheFirstLine(t *testing.T) {
	var lines []string
	for range 20 {
		lines = append(lines, "[WARN] the pool is used up", "…")
	}
	require.Equal(t, []string{"n1,n2 warning 40: the pool is used up", "n1,n2 info 4000: all is well"}, described(never, tallyOf(lines...), tallyOf(lines...)))
}

func TestSymptoms(t *testing.T) {
	log := tallyOf("[ERROR] the call timed out", "[WARN] the key service says no")
	require.Equal(t, []string{"n1 warning 1: the key service says no", "n1 error 1: the call timed out"}, described(never, log))
	require.Equal(t, []string{"n1 warning 1: the key service says no", "n1 error 1: the call timed out (ordinary)"},
		described(func(int64) bool { return true }, log))
}

func TestMemoryIsBounded(t *testing.T) {
	lines := []string{"[ERROR] the first cause"}
	for n := range 20 * maxGroups {
		lines = append(lines, "[WARN] no user "+strings.Map(func(digit rune) rune { return digit - '0' + 'a' }, fmt.Sprint(n)))
	}
	log := tallyOf(append(lines, "[ERROR] a late one")...)
	require.LessOrEqual(t, len(log.groups), maxGroups)
	require.Equal(t, []string{"n1 error 1: the first cause", "n1 error 1: a late one"}, described(never, log)[:2])
}

func FuzzTally(f *testing.F) {
	for line := range layouts {
		f.Add(line, line[:len(line)/2])
	}
	f.Fuzz(func(t *testing.T, first, second string) {
		log := tallyOf(first, second, first)
		for _, m := range Rank([]Log{{Tally: log}}, never) {
			require.NotEmpty(t, m.Level)
			require.LessOrEqual(t, m.Count, uint64(3))
			require.NotContains(t, m.Text, "\n")
		}
	})
}
