package promise

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// survey finds out what one build offers, as a user would. Each offer is one line of text.
type survey struct {
	*testing.T
	tree    string // the checkout
	program string
	offers  map[string]bool
}

// programs has the program of each checkout that was built. They are in programFolder.
var (
	programs      = map[string]string{}
	programFolder string
)

func TestMain(m *testing.M) {
	var err error
	if programFolder, err = os.MkdirTemp("", "promise"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(programFolder)
	m.Run()
}

func newSurvey(t *testing.T, tree string) *survey {
	if testing.Short() {
		t.Skip("it starts the program a thousand times; make test-releases runs it")
	}
	tree, err := filepath.Abs(tree)
	require.NoError(t, err)
	if programs[tree] == "" {
		program := filepath.Join(programFolder, fmt.Sprint(len(programs)), "tracecheck.exe")
		out, err := exec.Command("go", "build", "-C", tree, "-ldflags=-w", "-o", program, "./cmd/tracecheck").CombinedOutput()
		require.NoError(t, err, "%s", out)
		programs[tree] = program
	}
	return &survey{T: t, tree: tree, program: programs[tree], offers: map[string]bool{}}
}

func (s *survey) all() []string {
	s.command()
	s.exitStatuses()
	s.rules()
	s.adapters()
	s.reports()
	s.metrics()
	s.schemas()
	s.yamlKeys()
	return slices.Sorted(maps.Keys(s.offers))
}

func (s *survey) offer(words ...string) {
	s.offers[strings.Join(strings.Fields(strings.Join(words, " ")), " ")] = true
}

// run returns what the program prints on standard output, and its exit status.
func (s *survey) run(dir string, args ...string) (string, int) {
	c := exec.Command(s.program, args...)
	c.Dir = dir
	out, err := c.Output()
	require.NotNil(s, c.ProcessState, err)
	return string(out), c.ProcessState.ExitCode()
}

// checkSample checks a trace in its folder, with the arguments that are stored beside it.
func (s *survey) checkSample(trace string, flags ...string) (string, int) {
	dir, arguments := filepath.Dir(trace), []string{filepath.Base(trace)}
	if text, err := os.ReadFile(filepath.Join(dir, "arguments")); err == nil {
		arguments = strings.Fields(string(text))
	}
	return s.run(dir, slices.Concat([]string{"check"}, flags, arguments)...)
}

func (s *survey) glob(pattern string) []string {
	paths, err := filepath.Glob(filepath.Join(s.tree, pattern))
	require.NoError(s, err)
	return paths
}

func (s *survey) read(path string) []byte {
	text, err := os.ReadFile(path)
	require.NoError(s, err)
	return text
}

var (
	commandLine = regexp.MustCompile(`(?m)^  ([a-z]+) `)
	flagLine    = regexp.MustCompile(`(?m)^ +(?:(-\w), )?(--[\w-]+)(?: (\w+))?  `)
)

// command lists a command with its flags and subcommands.
func (s *survey) command(path ...string) {
	name := strings.Join(path, " ")
	s.offer("command tracecheck", name)
	help, _ := s.run("", append(path, "--help")...)
	if name == "check" { // its --help describes only the common flags
		help, _ = s.run("", "help", "check")
	}
	_, flags, _ := strings.Cut(help, "\nUsage:\n") // check lists its flags under several headings
	for _, flag := range flagLine.FindAllStringSubmatch(flags, -1) {
		s.offer("flag", name, flag[2], flag[3])
		if flag[1] != "" {
			s.offer("flag", name, flag[1], "is", flag[2])
		}
	}
	for _, section := range strings.Split(flags, "\n\n")[1:] { // the commands stand under several headings too
		if strings.HasPrefix(section, "Examples:") || strings.HasPrefix(section, "Aliases:") {
			continue
		}
		for _, command := range commandLine.FindAllStringSubmatch(section, -1) {
			s.command(append(slices.Clone(path), command[1])...)
		}
	}
}

func (s *survey) healthy() string {
	return filepath.Join(s.tree, "samples/etcd-raft/replication/trace.ndjson")
}

func (s *survey) faulty() string {
	return filepath.Join(s.tree, "samples/etcd-raft/mutant-double-vote/trace.ndjson")
}

func (s *survey) exitStatuses() {
	dir := s.TempDir()
	healthy := s.read(s.healthy())
	require.NoError(s, os.WriteFile(filepath.Join(dir, "cut"), healthy[:len(healthy)-100], 0o644))
	require.NoError(s, os.WriteFile(filepath.Join(dir, "empty"), nil, 0o644))
	for what, argument := range map[string]string{
		"a healthy trace": s.healthy(), "a violation": s.faulty(), "an unknown flag": "--nonsense",
		"a cut line": "cut", "a missing file": "missing", "an empty file": "empty",
	} {
		_, status := s.run(dir, "check", argument)
		s.offer("exit", fmt.Sprint(status), "for", what)
	}
}

func (s *survey) rules() {
	var rules []struct{ ID, Name string }
	out, _ := s.run("", "rules", "-o", "json")
	require.NoError(s, json.Unmarshal([]byte(out), &rules))
	for _, r := range rules {
		s.offer("rule", r.ID, r.Name)
	}
	s.keys("rules", []byte(out))
}

var adapterRow = regexp.MustCompile(`(?m)^│ ([a-z][\w-]*) +│`)

func (s *survey) adapters() {
	out, _ := s.run("", "adapters")
	for _, row := range adapterRow.FindAllStringSubmatch(out, -1)[1:] { // the first is the head of the table
		s.offer("adapter", row[1])
	}
}

// reports lists the keys that the JSON outputs have for any sample, with the types of their values.
func (s *survey) reports() {
	report := filepath.Join(s.TempDir(), "report.json")
	for _, trace := range s.glob("samples/*/*/trace*") {
		findings, _ := s.checkSample(trace, "-o", "json="+report, "-o", "ndjson")
		s.keys("report", s.read(report))
		s.keys("findings", []byte(findings))
	}
	for _, disks := range append(s.glob("samples/etcd-disks"), s.glob("samples/kraft-metadata/*/trace")...) {
		out, _ := s.run("", "survivors", "-o", "json", disks)
		s.keys("survivors", []byte(out))
	}
	out, _ := s.run("", "timeline", "-o", "json", s.faulty())
	s.keys("timeline", []byte(out))
}

// keys lists the keys of all JSON values in a text.
func (s *survey) keys(output string, text []byte) {
	var walk func(path string, value any)
	walk = func(path string, value any) {
		switch value := value.(type) {
		case nil:
		case map[string]any:
			for key, inner := range value {
				walk(path+"."+key, inner)
			}
		case []any:
			for _, inner := range value {
				walk(path+"[]", inner)
			}
		default:
			s.offer("json", output, path, fmt.Sprintf("%T", value))
		}
	}
	for decoder := json.NewDecoder(bytes.NewReader(text)); decoder.More(); {
		var value any
		require.NoError(s, decoder.Decode(&value))
		walk("", value)
	}
}

var (
	metricsURL = regexp.MustCompile(`http://127\.0\.0\.1:\d+/metrics`)
	series     = regexp.MustCompile(`(?m)^(tracecheck_\w+)\{(.*)\} `)
	label      = regexp.MustCompile(`(\w+)="`)
)

// metrics lists the series that are served for a trace with a violation, an inconclusive finding and a repeated line.
func (s *survey) metrics() {
	trace := s.read(filepath.Join(s.tree, "samples/etcd-raft/mutant-wrong-prev-term/trace.ndjson"))
	first, _, _ := bytes.Cut(trace, []byte("\n"))
	path := filepath.Join(s.TempDir(), "trace.ndjson")
	require.NoError(s, os.WriteFile(path, slices.Concat(first, []byte("\n"), trace), 0o644))

	watcher := exec.Command(s.program, "check", "--follow", "--metrics", "127.0.0.1:0", path)
	stderr, err := watcher.StderrPipe()
	require.NoError(s, err)
	require.NoError(s, watcher.Start())
	defer func() {
		_ = watcher.Process.Kill()
		_ = watcher.Wait()
	}()
	url := ""
	for lines := bufio.NewScanner(stderr); url == "" && lines.Scan(); {
		url = metricsURL.FindString(lines.Text())
	}
	require.NotEmpty(s, url)

	lines := bytes.Count(trace, []byte("\n"))
	allRead := regexp.MustCompile(fmt.Sprintf(`verdict="checked"} (%d|%d)\n`, lines, lines+1)) // the repeated line may count
	var page []byte
	require.Eventually(s, func() bool {
		answer, err := http.Get(url)
		if err != nil {
			return false
		}
		defer answer.Body.Close()
		page, _ = io.ReadAll(answer.Body)
		return allRead.Match(page)
	}, time.Minute, 50*time.Millisecond)
	for _, found := range series.FindAllStringSubmatch(string(page), -1) {
		for _, name := range label.FindAllStringSubmatch(found[2], -1) {
			s.offer("metric", found[1], "has the label", name[1])
		}
	}
}

// schemas lists the keys and the words of the published schemas. Other tests hold the program to these.
func (s *survey) schemas() {
	for _, path := range s.glob("docs/*.schema.json") {
		var walk func(value any)
		walk = func(value any) {
			switch value := value.(type) {
			case map[string]any:
				properties, _ := value["properties"].(map[string]any)
				for key := range properties {
					s.offer("schema", filepath.Base(path), "key", key)
				}
				words, _ := value["enum"].([]any)
				for _, word := range words {
					s.offer("schema", filepath.Base(path), "word", fmt.Sprint(word))
				}
				walk(slices.Collect(maps.Values(value)))
			case []any:
				for _, inner := range value {
					walk(inner)
				}
			}
		}
		var schema any
		require.NoError(s, json.Unmarshal(s.read(path), &schema))
		walk(schema)
	}
}

var yamlTag = regexp.MustCompile("`yaml:\"([\\w-]+)")

// yamlKeys lists the keys of mappings. A key that no struct has is refused.
func (s *survey) yamlKeys() {
	for _, format := range []string{"mapping", "binding"} {
		for _, path := range s.glob("adapters/" + format + "/*.go") {
			for _, tag := range yamlTag.FindAllSubmatch(s.read(path), -1) {
				s.offer(format, "key", string(tag[1]))
			}
		}
	}
}
