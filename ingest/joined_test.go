package ingest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestParts: which logs a file holds, and the lines of each with the numbers that they have in
// the file. A line without a prefix belongs to the one before it.
func TestParts(t *testing.T) {
	for text, want := range map[string]string{
		"n1-1  | a\nn2-1  | b\nn1-1  |   c\n":                                                                  "n1-1: 1 a, 3   c; n2-1: 2 b",
		"\x1b[36mn1_1    |\x1b[0m a\n\x1b[33mn2_1    |\x1b[0m b\n":                                             "n1_1: 1 a; n2_1: 2 b",
		"[pod/db-0/db] a\ngoes on\n[pod/db-1/db] b\n[pod/db-1/db] c\n" + strings.Repeat("[pod/db-1/db] \n", 9): "db-0: 1 a, 2 goes on; db-1: 3 b, 4 c",
		"[pod/db-0/db] a\n[pod/db-0/side] b\n[pod/db-1/db] c\n":                                                "db-0/db: 1 a; db-0/side: 2 b; db-1: 3 c",
		"db-0 db a\ndb-1 db b\n":                                                                               "db-0: 1 a; db-1: 2 b",
		"Dec  1 05:17:20 h1 db[7]: a\nDec  1 05:17:21 h2 db[8]: 2026-12-01T05:17:21Z b\n":                      "h1: 1 Dec  1 05:17:20 a; h2: 2 2026-12-01T05:17:21Z b",
		"Dec  1 05:17:20 h1 db1[7]: a\nDec  1 05:17:21 h1 db2[8]: b\n":                                         "db1: 1 Dec  1 05:17:20 a; db2: 2 Dec  1 05:17:21 b",
		"a.log:7:x\na.log-8-y\n--\nb.log.1:7:z\n":                                                              "a.log: 1 x, 2 y, 3 --; b.log.1: 4 z",
		"a.log:12:30:01 x\na.log:12:30:02 y\n":                                                                 "a.log: 1 12:30:01 x, 2 12:30:02 y",
		"==> a.log <==\nx\n\n==> b.log <==\ny\n":                                                               "a.log: 2 x; b.log: 5 y",
		"INFO | a\nERROR | b\n":                                                                                "",
		"2026-05-06|10:00:00.001|INFO |[VOTE REQ]\n2026-05-06|10:00:00.002|INFO |[VOTE REQ]\n":                 "",
		"INFO  2026-07-22 13:50:44,891 [shard 0:main] raft - up\nWARN  2026-07-22 13:50:45 [shard 0] x\n":      "",
	} {
		path := filepath.Join(t.TempDir(), "joined.log")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
		parts := Parts(path)
		NameParts(parts, false)
		var got []string
		for _, p := range parts {
			s, err := p.Open(path, 0)
			require.NoError(t, err)
			var lines []string
			for rec := (Record{}); s.Next(&rec); {
				if _, n := SplitRef(rec.Ref); len(rec.Data) > 0 {
					lines = append(lines, string('0'+rune(n))+" "+string(rec.Data))
				}
			}
			require.NoError(t, s.Err())
			require.NoError(t, s.Close())
			got = append(got, p.Name+": "+strings.Join(lines, ", "))
		}
		require.Equal(t, want, strings.Join(got, "; "), text)
	}
}

// TestShortNames: what all names have in common tells no servers apart.
func TestShortNames(t *testing.T) {
	parts := []*Part{{origin: Origin{Container: "raft-n1-1"}}, {origin: Origin{Container: "raft-n2-1"}}}
	NameParts(parts, true)
	require.Equal(t, []string{"n1", "n2"}, []string{parts[0].Name, parts[1].Name})
}
