package doctest

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const root = "../../.."

var (
	codeBlock = regexp.MustCompile("(?ms)^```.*?^```")
	link      = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading   = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInName = regexp.MustCompile(`[^\pL\pN_ -]`)
)

// prose returns a page without its code blocks.
func prose(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return codeBlock.ReplaceAllString(string(text), "")
}

// anchors returns the names that GitHub gives the headings of a page: "3. Read the answer" is "3-read-the-answer".
func anchors(t *testing.T, path string) (names []string) {
	for _, m := range heading.FindAllStringSubmatch(prose(t, path), -1) {
		names = append(names, strings.ReplaceAll(notInName.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return names
}

// markdownFiles returns the pages of the manual, and those beside the code.
func markdownFiles(t *testing.T) (paths []string) {
	foreign := []string{"bin", "dist", "node_modules", "target"}
	require.NoError(t, fs.WalkDir(os.DirFS(root), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		if entry.IsDir() && (strings.HasPrefix(entry.Name(), ".") || slices.Contains(foreign, entry.Name())) {
			return fs.SkipDir
		}
		if filepath.Ext(path) == ".md" {
			paths = append(paths, filepath.Join(root, path))
		}
		return nil
	}))
	require.Subset(t, paths, Pages(root))
	return paths
}

// TestWordLimits counts as wc -w does, so examples and the bars of tables count too. It counts all Markdown, so moving a page
// gains nothing.
func TestWordLimits(t *testing.T) {
	words := func(path string) int {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		return len(strings.Fields(string(text)))
	}
	assert.LessOrEqual(t, words(root+"/README.md"), 900, "the README is too long")

	total := 0
	for _, page := range markdownFiles(t) {
		total += words(page)
	}
	t.Log(total, "words")
	assert.LessOrEqual(t, total, 141_000, "the pages are too long")
}

// TestLinks: each link within the repository leads to a file, and to a heading if it names one.
func TestLinks(t *testing.T) {
	known := map[string][]string{}
	for _, page := range markdownFiles(t) {
		for _, m := range link.FindAllStringSubmatch(prose(t, page), -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			target := page
			path, anchor, _ := strings.Cut(m[1], "#")
			if path != "" {
				target = filepath.Join(filepath.Dir(page), path)
			}
			if _, err := os.Stat(target); !assert.NoError(t, err, "%s links to %s", page, m[1]) || anchor == "" {
				continue
			}
			if known[target] == nil {
				known[target] = anchors(t, target)
			}
			assert.True(t, slices.Contains(known[target], anchor), "%s links to %s, which has no such heading", page, m[1])
		}
	}
}

// TestEveryPageIsListed: docs/README.md links to each page.
func TestEveryPageIsListed(t *testing.T) {
	index := prose(t, root+"/docs/README.md")
	for _, page := range Pages(root) {
		name, inDocs := strings.CutPrefix(filepath.ToSlash(page), root+"/docs/")
		if inDocs && name != "README.md" {
			assert.True(t, strings.Contains(index, "]("+name), "docs/README.md does not list %s", name)
		}
	}
}

// TestEveryPackageHasAComment: the comments are the only list of the packages.
func TestEveryPackageHasAComment(t *testing.T) {
	list := exec.Command("go", "list", "-find", "-f", "{{if and .GoFiles (not .Doc)}}{{.ImportPath}}{{end}}", "./...")
	list.Dir = root
	without, err := list.Output()
	require.NoError(t, err)
	assert.Empty(t, strings.Fields(string(without)), "these packages have no comment")
}

// TestCountOfBugs: docs/bugs.md counts the recordings as they are. TestPublishedBugs holds each found-in.txt to the program.
func TestCountOfBugs(t *testing.T) {
	lists, err := filepath.Glob(root + "/samples/bugs/*/found-in.txt")
	require.NoError(t, err)
	fixed, err := filepath.Glob(root + "/samples/bugs/*/fixed.tar.gz")
	require.NoError(t, err)
	reported, withoutHistory := 0, 0
	for _, path := range lists {
		evidence := strings.Fields(prose(t, path))
		if len(evidence) > 0 {
			reported++
		}
		if slices.ContainsFunc(evidence, func(kind string) bool { return kind != "history" }) {
			withoutHistory++
		}
	}
	page := prose(t, root+"/docs/bugs.md")
	for _, want := range []string{
		fmt.Sprintf("%d of the %d are reported, %d of them without a history", reported, len(lists), withoutHistory),
		fmt.Sprintf("Of the %d runs with a fix", len(fixed)),
	} {
		assert.True(t, strings.Contains(page, want), "docs/bugs.md must say %q", want)
	}
}
