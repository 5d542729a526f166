package check

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/inputtest"
	"github.com/tracecheck/tracecheck/report"
)

var (
	formClusters = flag.String("forms.clusters", "", "TestForms: a pattern for the folders of clusters, in place of the usual few")
	formPairs    = flag.Int("forms.pairs", 4, "TestForms: how many pairs of forms to try on each cluster")
	formAll      = flag.Bool("forms.all", false, "TestForms: try every form on every cluster, and not on every third")
	formSeed     = flag.Uint64("forms.seed", 1, "TestForms: chooses the pairs")
	formMatch    = flag.String("forms.match", "", "TestForms: try only the forms and pairs whose names match")
	formKeep     = flag.String("forms.keep", "", "TestForms: keep the inputs with a wrong verdict in this folder")
)

// usualClusters are healthy and faulty, and are read by each kind of adapter.
var usualClusters = []string{
	"testdata/forms/*", "../samples/kraft/4.4-wiped-disk/nodes", "../samples/nuraft/double-vote/trace", "../samples/mongodb/8.3-members/trace",
}

// TestForms: the logs of a cluster get the same verdict in each form, and in pairs of forms. A form that destroys
// something may prevent a verdict, but it never turns a violation into a pass, or a healthy run into a violation.
func TestForms(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	patterns := usualClusters
	if *formClusters != "" {
		patterns = []string{*formClusters}
	}
	random := rand.New(rand.NewPCG(*formSeed, 0))
	match := regexp.MustCompile(*formMatch)
	var plainExits []int
	for n, folder := range glob(t, patterns...) {
		files := logsIn(t, folder)
		plain := checkFiles(t, files)
		plainExits = append(plainExits, plain.exit)
		coarse := wholeSeconds.Match(files[0].Text)
		for k, form := range append(inputtest.All(), pairs(random, *formPairs)...) {
			due := *formAll || (k+n)%3 == 0 || k >= len(inputtest.All())
			if !due || !match.MatchString(form.Name) {
				continue
			}
			written := form.Write(slices.Clone(files))
			got := checkFiles(t, written)
			if form.Stage <= inputtest.Joined && !strings.Contains(form.Name, "CRI in parts") {
				assert.Empty(t, got.misplaced(written), "%s as %s", folder, form.Name)
			}
			if !got.allowed(plain, form.Lossy || form.Repeats && coarse) {
				t.Errorf("%s as %s: exit %d %s, but plain %d %s", folder, form.Name, got.exit, got.says, plain.exit, plain.says)
				if *formKeep != "" {
					require.NoError(t, inputtest.Save(filepath.Join(*formKeep, filepath.Base(filepath.Dir(folder))+"-"+filepath.Base(folder), form.Name), written))
				}
			}
		}
	}
	if *formClusters == "" {
		require.Subset(t, plainExits, []int{0, 1}, "some clusters are healthy, and some faulty")
	}
}

// wholeSeconds finds a time without a fraction at the beginning of a line.
var wholeSeconds = regexp.MustCompile(`(?m)^\S{10,14} \d\d:\d\d:\d\d `)

// pairs returns some forms that are one form after another.
func pairs(random *rand.Rand, n int) (all []inputtest.Form) {
	single := inputtest.All()
	for len(all) < n {
		first, second := single[random.IntN(len(single))], single[random.IntN(len(single))]
		if first.Precedes(second) {
			all = append(all, first.Then(second))
		}
	}
	return all
}

// answer is what a user gets for some files.
type answer struct {
	exit  int
	says  string // the verdict and the rules of each trace
	cause bool   // something says why there is no verdict

	quotes map[report.Position][]byte // the lines of the violations; the files are named as in their folder
}

var (
	colours   = regexp.MustCompile(`(\x1b|\\+u001b|#033)[^m]*m`)
	firstTime = regexp.MustCompile(`^(\w{3} [ \d]\d |\S{10}T)[\d:.Z+-]+ `) // a line without a time gets that of its wrapper
	phrases   = regexp.MustCompile(`[\w .:-]+`)                            // no form escapes them
)

// misplaced returns the positions of the violations whose lines are not there in the user's files.
func (a answer) misplaced(files []inputtest.File) (wrong []report.Position) {
	for at, quote := range a.quotes {
		f := files[slices.IndexFunc(files, func(f inputtest.File) bool { return f.Name == at.Source })]
		line := colours.ReplaceAll(bytes.Split(f.Text, []byte("\n"))[at.Line-1], nil)
		quote = firstTime.ReplaceAll(quote, nil)
		phrase := slices.MaxFunc(phrases.FindAll(quote, -1), func(a, b []byte) int { return len(a) - len(b) })
		spread := bytes.HasPrefix(f.Text, []byte("[\n")) && bytes.HasPrefix(quote, []byte("{")) // over many lines of indented JSON
		beginsRecord := string(bytes.TrimSpace(line)) == "["
		if !bytes.Contains(line, phrase) && !spread && !beginsRecord {
			wrong = append(wrong, at)
		}
	}
	return wrong
}

func (a answer) allowed(plain answer, lossy bool) bool {
	undecided := a.exit == 3 || a.exit == 4
	return a.exit == plain.exit || lossy && undecided && a.cause
}

func checkFiles(t *testing.T, files []inputtest.File) (a answer) {
	folder, err := os.MkdirTemp("", "forms")
	require.NoError(t, err)
	defer os.RemoveAll(folder)
	require.NoError(t, inputtest.Save(folder, files))
	reports, err := Files([]string{folder}, Options{Apart: func(string) { a.cause = true }})
	require.NoError(t, err)
	var says []string
	a.quotes = map[report.Position][]byte{}
	for _, r := range reports {
		says = append(says, fmt.Sprint(r.Summary.Verdict))
		for _, f := range r.Findings {
			if !slices.Contains(says, f.Rule.ID) {
				says = append(says, f.Rule.ID)
			}
			a.cause = a.cause || f.Rule.Quality()
			if name, err := filepath.Rel(folder, f.Pos.Source); err == nil && !f.Rule.Quality() && len(f.Line) > 0 {
				a.quotes[report.Position{Source: filepath.ToSlash(name), Line: f.Pos.Line}] = f.Line
			}
		}
		a.cause = a.cause || r.Incomplete != "" || r.Lines.Unrecognised > 0
	}
	a.exit, a.says = report.ExitCodeOf(reports), strings.Join(says, " ")
	return a
}

func glob(t testing.TB, patterns ...string) (paths []string) {
	for _, pattern := range patterns {
		found, err := filepath.Glob(pattern)
		require.NoError(t, err)
		require.NotEmpty(t, found, pattern)
		paths = append(paths, found...)
	}
	return paths
}

// logsIn reads the logs of a folder, which may be compressed.
func logsIn(t testing.TB, folder string) []inputtest.File {
	files, err := inputtest.Read(folder)
	require.NoError(t, err)
	require.NotEmpty(t, files, folder)
	return files
}
