// Package layers holds the test of which package may import which.
package layers

import (
	"cmp"
	"fmt"
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const module = "github.com/tracecheck/tracecheck"

// may says what each room may import of this module; arrows point downwards
// only. A room is a folder with all that is below it, unless a longer path has
// its own line.
//
//	cmd, tracecheck.go ─▶ check ─▶ report ─▶ replay ─▶ invariants ─▶ spec
//	                        │         └────▶ ingest ────────────────▶ spec
//	                        ├────▶ adapters/* ─▶ adapters ─▶ ingest, spec
//	                        ├────▶ order ─▶ spec
//	                        └────▶ story ─▶ spec
var may = map[string][]string{
	".":           {"check", "report", "manual"}, // the public package
	"spec":        {},
	"conventions": {}, // internal/conventions
	"ruletopic":   {}, // internal/ruletopic
	"invariants":  {"spec"},
	"replay":      {"stall", "startover", "invariants", "judge", "assume", "spec"},
	"order":       {"spec"},
	"ingest":      {"dumps", "skipped", "recordjson", "asked", "systems", "survivors", "states", "advice", "assume", "spec"},
	"survivors":   {"systems", "states", "advice", "assume"},
	"states":      {"assume"}, // internal/states
	"adapters":    {"envelope", "systems", "ingest", "spec"},
	"names":       {"ingest", "spec"},                                             // adapters/internal/names
	"fragment":    {"ingest"},                                                     // adapters/internal/fragment
	"header":      {"skipped", "names", "oldnames", "ingest", "adapters", "spec"}, // adapters/internal/header
	"entry":       {"names", "adapters", "spec"},                                  // adapters/internal/entry
	"recording":   {"entry", "header", "fragment", "names", "plain", "adapters", "adapters/*", "ingest", "spec"},
	"plain":       {"entry", "header", "fragment", "names", "adapters", "ingest", "spec"}, // adapters/internal/plain, the adapter for plain JSON
	"startover":   {"spec"},                                                               // internal/startover
	"envelope":    {},                                                                     // adapters/internal/envelope
	"rows":        {"startover", "envelope", "names", "adapters", "ingest", "spec"},       // adapters/internal/rows
	"draft":       {"rows", "plain", "names", "adapters", "ingest", "spec"},               // adapters/internal/draft
	"adapters/*":  {"calltext", "header", "envelope", "rows", "draft", "fragment", "dumps", "recordjson", "names", "plain", "health", "asked", "assume", "adapters", "ingest", "jepsen", "states", "spec", "oldnames"},
	"asked":       {},                 // internal/asked
	"jepsen":      {},                 // internal/jepsen
	"dumps":       {"ingest", "spec"}, // internal/dumps
	"recordjson":  {"spec"},           // internal/recordjson
	"skipped":     {},                 // internal/skipped
	"oldnames":    {},
	"census":      {}, // internal/census
	"calltext":    {"spec"},
	"stall":       {"spec"},
	"huntstep":    {},
	"huntserver":  {}, // authors link it into their servers
	"lists":       {},
	"hidden":      {},                            // internal/hidden
	"prose":       {},                            // internal/prose
	"systems":     {"spec"},                      // internal/systems
	"advice":      {"systems", "spec", "assume"}, // internal/advice
	"health":      {"advice", "spec"},            // internal/health
	"assume":      {"spec"},                      // internal/assume
	"judge":       {"assume"},                    // internal/judge
	"report":      {"stall", "huntstep", "health", "assume", "advice", "story", "survivors", "states", "replay", "ingest", "spec", "skipped"},
	"check":       {"dumps", "recording", "oldnames", "health", "advice", "systems", "asked", "judge", "assume", "report", "jepsen", "survivors", "states", "story", "replay", "order", "ingest", "adapters", "adapters/*", "spec", "skipped"},
	"checkpoint":  {"ingest"},
	"samples":     {},
	"manual":      {"ingest"}, // internal/manual
	"docs":        {"manual"},
	"examples":    {"recorders", "huntserver", "."},
	"dev":         {"systems", "check", "jepsen", "report", "survivors", "ingest", "invariants", "spec", "adapters/*"}, // internal/dev: test support, which no other room may import
	"testtrace":   {"check", "report", "spec"},
	"recorders":   {"testtrace"}, // modules of their own, which the program never imports
	// The story is recorded, then found, then told. Telling names the types of the record only as the finders hand them on.
	"story/limit":   {},
	"story/record":  {"story/limit", "spec", "assume"},
	"story/phrase":  {"story/record", "story/limit", "spec"},
	"story/present": {"health", "story/record", "story/limit", "spec", "advice", "assume"},
	"story/find":    {"health", "story/present", "story/record", "story/limit", "spec", "advice", "assume"},
	"story":         {"health", "story/find", "story/present", "story/record", "story/phrase", "story/limit", "spec", "assume"},
	// The command is flags, terminal and signals. All else that it needs is in a package below cmd/tracecheck/internal.
	"cmd": {".", "docs", "manual",
		"cmd/drafting", "cmd/steps", "cmd/source", "cmd/member", "cmd/saved", "cmd/metrics", "cmd/tlc", "cmd/hunt", "cmd/child", "cmd/script", "cmd/power", "cmd/lostmetadata",
		"health", "advice", "check", "report", "story", "survivors", "replay", "ingest", "adapters", "adapters/*", "samples", "spec", "invariants", "oldnames", "skipped",
	},
	"cmd/tlc":     {"check", "report", "replay", "spec"},
	"cmd/steps":   {"check", "report", "calltext", "spec"},
	"cmd/power":   {},
	"cmd/child":   {"cmd/power"},
	"cmd/script":  {"cmd/power"},
	"cmd/hunt":    {"stall", "huntstep", "cmd/child", "cmd/script", "cmd/power", "advice", "check", "report", "replay", "ingest", "adapters", "adapters/*", "spec"},
	"cmd/ask":     {"systems", "asked", "ingest"},
	"cmd/source":  {"systems", "cmd/ask", "check", "ingest"},
	"cmd/metrics": {"health", "check", "report", "story", "ingest", "adapters", "spec", "oldnames"},
	"cmd/member":  {"cmd/source", "cmd/saved", "cmd/metrics", "check", "checkpoint", "report", "replay", "ingest"},
	"cmd/saved":   {"recording", "adapters/*", "cmd/upgrade", "check", "checkpoint", "report", "replay", "invariants", "ingest", "adapters", "spec"},
	"cmd/upgrade": {"check", "checkpoint", "report", "replay", "invariants", "ingest", "adapters", "adapters/*", "spec", "oldnames"},

	"cmd/drafting":     {"skipped", "check", "report", "replay", "ingest", "adapters", "adapters/*", "spec"},
	"cmd/lostmetadata": {"check", "survivors", "replay", "adapters/*"},
}

// forAll are the rooms that every other one may import.
var forAll = []string{"prose", "lists", "hidden", "conventions", "ruletopic", "census"}

// standardOnly are the rooms that import nothing but the standard library and
// what may says.
var standardOnly = []string{
	"spec", "invariants", "order", "replay", "stall", "survivors", "states", "assume", "judge", "conventions", "ruletopic",
	"story", "story/find", "story/present", "story/record", "story/phrase", "story/limit", "census",
}

// never are packages of the standard library that the reference machine and what
// stands on it do without: they neither read nor write, know no time and start
// nothing.
var never = []string{"os", "io", "net", "log", "time", "sync", "unsafe", "math/rand"}

// network are the beginnings of the imports that reach other machines. Neither the command nor check has any.
var network = []string{"net/http", "github.com/segmentio/kafka-go", "github.com/twmb/franz-go/pkg/kgo", "github.com/prometheus/"}

// kafkaClients are the modules that speak Kafka's protocol. They would double the foreign code in a program that only checks files.
var kafkaClients = []string{"github.com/twmb/franz-go", "github.com/segmentio/kafka-go"}

// TestNoKafkaClient: neither the library nor a recorder compiles one, through any import.
func TestNoKafkaClient(t *testing.T) {
	isClient := func(imported string) bool {
		return slices.ContainsFunc(kafkaClients, func(client string) bool { return strings.HasPrefix(imported, client) })
	}
	for _, dir := range []string{".", "rpcrecorder", "huntserver", "adapters/etcdraft/recorder", "adapters/hashicorp/recorder"} {
		for imported, by := range foreignImports(t, dir) {
			if isClient(imported) {
				t.Errorf("%s must compile no Kafka client, but %s imports %s", dir, by, imported)
			}
		}
	}
	require.True(t, slices.ContainsFunc(slices.Collect(maps.Keys(foreignImports(t, "cmd/tracecheck"))), isClient), "the search misses those of the command")
}

// foreignImports returns what a package and those of ours below it import of others, each with one package that does so.
func foreignImports(t *testing.T, dir string) map[string]string {
	foreign, context := map[string]string{}, build.Default
	context.BuildTags = []string{"with_tla"} // the recorder for etcd has its whole code only with it
	for dirs, next := []string{dir}, 0; next < len(dirs); next++ {
		p, err := context.ImportDir(filepath.Join("..", "..", "..", dirs[next]), 0)
		require.NoError(t, err)
		for _, imported := range p.Imports {
			if inside, ours := strings.CutPrefix(imported+"/", module+"/"); !ours {
				foreign[imported] = dirs[next]
			} else if inside = filepath.Clean(inside); !slices.Contains(dirs, inside) {
				dirs = append(dirs, inside)
			}
		}
	}
	return foreign
}

// TestImports reads the imports of every file that is built into the program.
// Tests may look at whatever they need.
func TestImports(t *testing.T) {
	root := filepath.Join("..", "..", "..")
	files := 0
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (strings.HasPrefix(d.Name(), ".") && d.Name() != ".." || d.Name() == "testdata") {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		files++
		rel, err := filepath.Rel(root, filepath.Dir(path))
		if err != nil {
			return err
		}
		for _, wrong := range wrongImports(t, filepath.ToSlash(rel), path) {
			t.Errorf("%s: %s", path, wrong)
		}
		return nil
	})
	require.NoError(t, err)
	require.Greater(t, files, 50, "the walk has not seen the project")
}

// wrongImports says which imports of a file of the package at dir are not allowed.
func wrongImports(t *testing.T, dir, path string) (wrong []string) {
	src, err := os.ReadFile(path)
	require.NoError(t, err)
	return judge(t, dir, path, src)
}

func judge(t *testing.T, dir, path string, src []byte) (wrong []string) {
	file, err := parser.ParseFile(token.NewFileSet(), path, src, parser.ImportsOnly)
	require.NoError(t, err)
	from := room(dir)
	allowed, known := may[from]
	if !known {
		return []string{fmt.Sprintf("the room %s is not in the plan", from)}
	}
	for _, spec := range file.Imports {
		imported, err := strconv.Unquote(spec.Path.Value)
		require.NoError(t, err)
		inside, ours := strings.CutPrefix(imported+"/", module+"/")
		inside = cmp.Or(strings.TrimSuffix(inside, "/"), ".")
		to := room(inside)
		switch {
		case ours && to != from && !slices.Contains(forAll, to) && !slices.Contains(allowed, to):
			wrong = append(wrong, fmt.Sprintf("%s must not import %s", from, to))
		case ours && to == from && dir != inside && from == "adapters/*":
			wrong = append(wrong, "an adapter must not import another")
		case !ours && slices.Contains(standardOnly, from) && strings.Contains(strings.Split(imported, "/")[0], "."):
			wrong = append(wrong, fmt.Sprintf("%s imports only the standard library, not %s", from, imported))
		case (from == "cmd" || from == "check") && slices.ContainsFunc(network, func(n string) bool { return strings.HasPrefix(imported, n) }):
			wrong = append(wrong, fmt.Sprintf("%s knows no network and must not import %s", from, imported))
		case slices.Contains(standardOnly, from) && slices.Contains(never, imported):
			wrong = append(wrong, fmt.Sprintf("%s is pure and must not import %s", from, imported))
		}
	}
	return wrong
}

// room is the line of may that a folder belongs to.
func room(dir string) string {
	top, below, deeper := strings.Cut(dir, "/")
	if inner, is := strings.CutPrefix(dir, "cmd/tracecheck/internal/"); is {
		name, _, _ := strings.Cut(inner, "/")
		return "cmd/" + name
	}
	if name, is := strings.CutPrefix(dir, "story/internal/"); is {
		return "story/" + name
	}
	switch dir {
	case "adapters/internal/jsonline", "adapters/internal/scan":
		return "adapters"
	case "adapters/recording":
		return "recording"
	}
	if name, is := strings.CutPrefix(dir, "adapters/internal/"); is && may[name] != nil {
		return name
	}
	if top == "internal" {
		name, _, _ := strings.Cut(below, "/")
		return name
	}
	if top == "rpcrecorder" || top == "adapters" && strings.HasSuffix(below, "/recorder") {
		return "recorders"
	}
	if top == "adapters" && deeper && below != "jsonline" {
		return "adapters/*"
	}
	return top
}

// TestWrongImportsAreSeen: the rule above is one that can be broken.
func TestWrongImportsAreSeen(t *testing.T) {
	for _, c := range []struct{ dir, imports, want string }{
		{"spec", module + "/replay", "spec must not import replay"},
		{"spec", "os", "spec is pure and must not import os"},
		{"invariants", "github.com/tidwall/gjson", "invariants imports only the standard library, not github.com/tidwall/gjson"},
		{"replay", module + "/adapters", "replay must not import adapters"},
		{"replay", module + "/ingest", "replay must not import ingest"},
		{"adapters", module + "/adapters/ccf", "adapters must not import adapters/*"},
		{"adapters/ccf", module + "/adapters/native", "an adapter must not import another"},
		{"report", module + "/adapters", "report must not import adapters"},
		{"check", module, "check must not import ."},
		{".", module + "/replay", ". must not import replay"},
		{"adapters/etcdraft", module + "/adapters/etcdraft/recorder", "adapters/* must not import recorders"},
		{"cmd/tracecheck", module + "/adapters/etcdraft/recorder", "cmd must not import recorders"},
		{"cmd/tracecheck", module + "/checkpoint", "cmd must not import checkpoint"},
		{"cmd/tracecheck", "net/http", "cmd knows no network and must not import net/http"},
		{"cmd/tracecheck/internal/saved", module + "/cmd/tracecheck/internal/member", "cmd/saved must not import cmd/member"},
		{"story/internal/record", module + "/story/internal/find", "story/record must not import story/find"},
		{"story/internal/record", module + "/story/internal/phrase", "story/record must not import story/phrase"},
		{"story/internal/find", module + "/story", "story/find must not import story"},
		{"story", module + "/internal/advice", "story must not import advice"},
		{"check", module + "/internal/dev/simulate", "check must not import dev"},
		{"cellar", "fmt", "the room cellar is not in the plan"},
	} {
		src := fmt.Appendf(nil, "package p\n\nimport _ %q\n", c.imports)
		require.Equal(t, []string{c.want}, judge(t, c.dir, "p.go", src))
	}
	for _, c := range []struct{ dir, imports string }{
		{"cmd/tracecheck", module + "/adapters/ccf"},
		{"adapters/ccf", module + "/adapters"},
		{"spec", "sort"},
	} {
		src := fmt.Appendf(nil, "package p\n\nimport _ %q\n", c.imports)
		require.Empty(t, judge(t, c.dir, "p.go", src))
	}
}

// steps says which of each other the packages for the steps of a log's path may import. None imports check.
var steps = map[string][]string{
	"standing": {},
	"decode":   {"standing"},
	"logname":  {},
	"pipe":     {"decode"},
	"userspec": {"decode", "kraftcheck"},
	"roster":   {"logname", "decode"},
	"find":     {"logname", "roster", "decode"},
	"merge":    {"roster", "decode"},
	"alias":    {},
	"events":   {},
	"leaders":  {"events"},
	"verdict":  {"standing", "decode"},
	"drive":    {"verdict", "leaders", "events", "alias", "find", "merge", "roster", "userspec", "decode"},
	"live":     {"logname", "drive", "events", "merge", "find", "roster", "pipe", "decode"},
}

func TestStepsOfCheck(t *testing.T) {
	for step, allowed := range steps {
		p, err := build.ImportDir(filepath.Join("..", "..", "..", "check", "internal", step), 0)
		require.NoError(t, err)
		require.NotContains(t, p.Imports, module+"/check", step)
		for _, imported := range p.Imports {
			if other := strings.TrimPrefix(imported, module+"/check/internal/"); steps[other] != nil {
				require.Contains(t, allowed, other, "%s must not import it", step)
			}
		}
	}
}

// TestNoRoomMayImportDev keeps test support out of the program, whatever else the plan comes to allow.
func TestNoRoomMayImportDev(t *testing.T) {
	for from, allowed := range may {
		require.NotContains(t, slices.Concat(allowed, forAll), "dev", from)
	}
}
