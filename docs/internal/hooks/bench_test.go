package hooks

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// edits change the nth line of a trace so that it fits fewer templates. With "new-keys", no state fits any.
var edits = []struct {
	name string
	edit func(line string, n int) string
}{
	{"group-first", func(line string, _ int) string { return `{"group":"g",` + line[1:] }},
	{"changing-map", func(line string, n int) string {
		return strings.Replace(line, `"role"`, fmt.Sprintf(`"kv":{"k%d":1},"role"`, n), 1)
	}},
	{"new-keys", func(line string, n int) string {
		return strings.Replace(line, `"role"`, fmt.Sprintf(`"k%d":1,"role"`, n), 1)
	}},
}

// BenchmarkHooks checks what each hook really writes, and reports how many times as long each edit of that takes. Run it with -cpu 1.
func BenchmarkHooks(b *testing.B) {
	for _, project := range projects {
		b.Run(project.name, func(b *testing.B) {
			path := filepath.Join(project.run(b, 20_000), "long.ndjson")
			text := read(b, path)
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				require.NoError(b, check(b, path))
			}
			for _, e := range edits {
				var edited strings.Builder
				for n, line := range strings.Split(strings.TrimSpace(text), "\n") {
					edited.WriteString(e.edit(line, n) + "\n")
				}
				require.NoError(b, os.WriteFile(path, []byte(edited.String()), 0o600))
				start := time.Now()
				for range b.N {
					require.NoError(b, check(b, path))
				}
				b.ReportMetric(float64(time.Since(start))/float64(b.Elapsed()), "x-"+e.name)
			}
		})
	}
}
