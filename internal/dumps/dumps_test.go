package dumps

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// FuzzEachLineOnce: however a text is arranged, no line is lost or repeated.
func FuzzEachLineOnce(f *testing.F) {
	const (
		segment  = "Dumping __cluster_metadata-0/0.log\nLog starting offset: 0\nbaseOffset: 0 lastOffset: 4\n| a\nbaseOffset: 5 lastOffset: 5\n"
		snapshot = "Dumping __cluster_metadata-0/5.checkpoint\nSnapshot end offset: 5, epoch: 1\nbaseOffset: 0 lastOffset: 9\n"
		foreign  = "Dumping orders-0/0.log\nbaseOffset: 0 lastOffset: 0\n"
	)
	f.Add("a warning\n" + snapshot + segment + foreign + segment + snapshot + "Dumping ")
	f.Add("baseOffset: 7 lastOffset: x\n" + segment)
	f.Fuzz(func(t *testing.T, text string) {
		in := ingest.File{Path: filepath.Join(t.TempDir(), "dump")}
		require.NoError(t, os.WriteFile(in.Path, []byte(text), 0o600))
		sections := Scan(in)
		if sections == nil {
			return
		}
		var want, got []spec.Ref
		src, err := in.Open(0)
		require.NoError(t, err)
		defer src.Close()
		for rec := new(ingest.Record); src.Next(rec); {
			want = append(want, rec.Ref)
		}
		for _, replica := range Replicas(sections) {
			r := replica.Open()
			for line, err := r.Next(); err != io.EOF; line, err = r.Next() {
				require.NoError(t, err)
				got = append(got, line.Ref)
			}
			r.Close()
		}
		require.ElementsMatch(t, want, got)
	})
}
