package ingest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestStamps(t *testing.T) {
	at := time.Date(2026, 12, 1, 5, 17, 20, 503e6, time.UTC)
	second := at.Truncate(time.Second)
	noYear := time.Date(1970, 12, 1, 5, 17, 20, 0, time.UTC)
	for line, want := range map[string]Stamp{
		`{"level":"info","ts":"2026-12-01T05:17:20.503Z","msg":"x"}`:                {at.UnixNano(), 1e6},
		`{"@level":"info","@timestamp":"2026-12-01T06:17:20.503000+01:00"}`:         {at.UnixNano(), 1e3},
		`{"seq":1,"ts":1796102240503000000,"node":"n1"}`:                            {at.UnixNano(), 1},
		`{"ts":1796102240.503,"msg":"x"}`:                                           {at.UnixNano(), 1e6},
		`{"time":1796102240503}`:                                                    {at.UnixNano(), 1e6},
		`{"time": "2026-12-01 02:17:20,503-0300"}`:                                  {at.UnixNano(), 1e6},
		`2026-12-01T05:17:20.503Z [INFO]  raft: x`:                                  {at.UnixNano(), 1e6},
		`    2026/12/01 05:17:20 [INFO] raft: x`:                                    {second.UnixNano(), 1e9},
		`2026-12-01 05:17:20.503 +0000 [x]`:                                         {at.UnixNano(), 1e6},
		`raft-0 | [2026-12-01 05:17:20,503] INFO`:                                   {at.UnixNano(), 1e6},
		`2026.12.01 05:17:20.503000 [ 9 ] {} <Warning> x`:                           {at.UnixNano(), 1e3},
		`Dec  1 05:17:20 host consul[17203]: raft: x`:                               {noYear.UnixNano(), 1e9},
		`I1201 05:17:20.000000   1 raft.go:3] x`:                                    {noYear.UnixNano(), 1e3},
		`LIBRAFT   1796102240503000000 src/start.c:143 x`:                           {at.UnixNano(), 1},
		`LIBDQLITE 1796102240503000000 conn__start:288 x`:                           {at.UnixNano(), 1},
		`611:M 01 Dec 2026 05:17:20.503 * x`:                                        {at.UnixNano(), 1e6},
		`611:01 Dec 05:17:20.000 x`:                                                 {noYear.UnixNano(), 1e6},
		`I261201 05:17:20.503000 17 raft/raft.go:9 x`:                               {at.UnixNano(), 1e3},
		`2026-12-01T05:17:20.503000000Z stdout F {"ts":"2026-12-01T05:17:19.000Z"}`: {at.UnixNano(), 1},
	} {
		var s Stamps
		for range 2 { // once searched for, once where it was
			got, ok := s.Read([]byte(line))
			require.True(t, ok, line)
			require.Equal(t, want, got, "%s: %s", line, time.Unix(0, got.Time).UTC())
		}
		require.Equal(t, want.Time > 1e18, want.HasYear())
		if !want.HasYear() {
			require.Equal(t, second.UnixNano(), want.InYear(2026).Time)
		}
	}
	var s Stamps
	for _, line := range []string{
		"", "{", `{"ts":12}`, `{"ts":null}`, "raft: 1234-56-78T00:00:00", "2026-12-01", "2026-13-01T05:17:20Z", "Dec", "I1201 ",
		`{"h_ts":17,"msg":"x"}`, "12026-12-01T05:17:20Z", `{"ts":17961022405030000001}`,
		"611:M 01 Dec 2026 05:17", "01 Dec 2026 05:17:20", "Date: Tue, 01 Dec 2026 05:17:20 +0000",
	} {
		_, ok := s.Read([]byte(line))
		require.False(t, ok, line)
	}
	for day := time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC); day.Year() < 2030; day = day.AddDate(0, 0, 1) {
		got, ok := s.Read([]byte(day.Format("2006/01/02 15:04:05")))
		require.True(t, ok)
		require.Equal(t, day.UnixNano(), got.Time)
	}
}

// TestYearOfRedis: a line without a year takes it from the lines before, also at New Year.
func TestYearOfRedis(t *testing.T) {
	var s Stamps
	var days []string
	for _, line := range []string{"7:M 31 Dec 2026 23:59:58.000 * x", "7:31 Dec 23:59:59.000 x", "7:01 Jan 00:00:01.000 x"} {
		got, ok := s.Read([]byte(line))
		require.True(t, ok, line)
		days = append(days, time.Unix(0, got.Time).UTC().Format(time.DateOnly))
	}
	require.Equal(t, []string{"2026-12-31", "2026-12-31", "2027-01-01"}, days)
}

func FuzzStamps(f *testing.F) {
	f.Add([]byte("2026-12-01T05:17:20.503Z"), []byte(`{"ts":1796102240.503}`))
	for _, rest := range []string{".7Z", ".789Z", ".7x9Z", ".789+01:00", ".1234567Z", ".123456789Z", ".Z", ",5Z", ".5+01:00", "Z"} {
		f.Add([]byte("2026-12-01T05:17:20.503Z a line"), []byte("2026-12-01T05:17:20"+rest+" another line"))
	}
	for _, lead := range []string{`{"level":"debug","ts":"`, `{"level":"err","ts":"`, `{"level":"debug","at":"`, `{"level":"notice","ts":"`} {
		f.Add([]byte(`{"level":"info","ts":"2026-12-01T05:17:20.503Z","msg":"a"}`), []byte(lead+`2026-12-01T05:17:20.7Z","ts":1796102240}`))
	}
	f.Fuzz(func(t *testing.T, a, b []byte) {
		var s, quick Stamps
		for _, line := range [][]byte{a, b, a} {
			stamp, _ := s.Read(line)
			require.Equal(t, stamp.Time, quick.timeOf(line))
		}
	})
}

func BenchmarkStamps(b *testing.B) {
	line := []byte(`{"level":"info","ts":"2026-12-01T05:17:20.503Z","msg":"trace","tag":"trace"}`)
	var s Stamps
	for b.Loop() {
		s.Read(line)
	}
}

// TestFraction: any number of decimal places, before any other byte.
func TestFraction(t *testing.T) {
	const digits = "9081726354"
	for places := 1; places <= len(digits); places++ {
		want, err := time.ParseDuration("0." + digits[:min(places, 9)] + "s")
		require.NoError(t, err)
		for c := range 256 {
			if line := append([]byte("."+digits[:places]), byte(c)); !digit(byte(c)) {
				nanos, grain, end := fraction(append(line, "12345678"...), 0)
				require.Equal(t, []int64{int64(want), grains[min(places, 9)], int64(1 + places)}, []int64{nanos, grain, int64(end)})
			}
		}
	}
}
