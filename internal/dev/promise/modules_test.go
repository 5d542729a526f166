package promise

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/explore"
	"github.com/tracecheck/tracecheck/spec/formal"
)

// TestReleasedModules: `spec modules` still writes each file that it wrote in a release, and a user's copy of that release's
// models fits today's modules. Packages spec and spec/kraft search the models.
func TestReleasedModules(t *testing.T) {
	today, written := newSurvey(t, "../../.."), t.TempDir()
	_, status := today.run("", "spec", "modules", written)
	require.Zero(t, status)
	lists, err := filepath.Glob("testdata/*/offers.txt")
	require.NoError(t, err)
	seen := map[string]bool{} // by name and text, since most files are the same in all releases
	for _, list := range lists {
		if !strings.Contains(string(today.read(list)), "command tracecheck spec modules\n") {
			continue
		}
		release := filepath.Base(filepath.Dir(list))
		old := filepath.Join(filesOf(t, release, "spec/formal"), "spec/formal")
		for _, specification := range formal.Specifications {
			folder := formal.Folder(specification)
			models, err := formal.Parse(folder, "MC"+specification)
			require.NoError(t, err)
			names, err := fs.Glob(os.DirFS(old), folder+"/*")
			require.NoError(t, err)
			require.NotEmpty(t, names)
			for _, name := range names {
				assert.FileExists(t, filepath.Join(written, name), "%s wrote it", release)
				text := string(today.read(filepath.Join(old, name)))
				isModel := path.Ext(name) == ".cfg" && path.Base(name) != specification+".cfg"
				if isModel && !seen[name+text] {
					seen[name+text] = true
					t.Run(release+"/"+name, func(t *testing.T) { explore.Compile(t, models, text) })
				}
			}
		}
	}
}
