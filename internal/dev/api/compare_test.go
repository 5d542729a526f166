package api

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	ourType = regexp.MustCompile(`«[^»]+»`)
	plain   = strings.NewReplacer("«", "", "»", "", modulePath+".", "tracecheck.").Replace
)

// compare walks two surfaces side by side. It returns the uses that no longer compile, the names that are new, and today's names for the others.
func compare(old, now surface) (broken, added []string, kept map[string]bool) {
	kept = map[string]bool{}
	became := map[string]string{imports: imports} // today's name of each owner
	for queue := []string{imports}; len(queue) > 0; queue = queue[1:] {
		owner := queue[0]
		before, after := old[owner], now[became[owner]]
		for _, use := range slices.Sorted(maps.Keys(before)) {
			is, exists := after[use]
			if !exists {
				broken = append(broken, plain(owner+use+" is gone"))
				continue
			}
			// The first way to a type says what it has become. All others must agree, or their values no longer fit together.
			was, types := before[use], ourType.FindAllString(is, -1)
			hasSameForm := ourType.ReplaceAllString(was, "T") == ourType.ReplaceAllString(is, "T")
			for i, name := range ourType.FindAllString(was, -1) {
				if hasSameForm && became[name] == "" {
					became[name], queue = types[i], append(queue, name)
				}
			}
			if !hasSameForm || ourType.ReplaceAllStringFunc(was, func(name string) string { return became[name] }) != is {
				broken = append(broken, plain(fmt.Sprintf("%s%s was %s, and is %s", owner, use, was, is)))
			}
		}
		for use := range after {
			if _, existed := before[use]; existed {
				kept[plain(became[owner]+use)] = true
			} else if isName := !strings.Contains(use, " "); isName {
				added = append(added, plain(became[owner]+use))
			}
		}
	}
	slices.Sort(added)
	return broken, slices.Compact(added), kept
}

// library is a module whose only package leads to internal types. A line "-- PATH" begins each file.
const library = `-- go.mod
module ` + modulePath + `
go 1.26
-- report/report.go
package report
import health "` + modulePath + `/internal/first"
type Report struct{ Health *health.Health }
func Worst() health.Word { return "" }
type Writer interface{ Write(r *Report) }
const Schema = 1
-- internal/first/health.go
package health
type Health struct{ Groups map[string][]*assessment }
type assessment struct{ group; Word Word }
type group struct{ Impaired bool }
type Word string
type Other string
func (Word) Shown(all bool) {}
type Unreached struct{ Field int }
`

func surfaceOfText(t *testing.T, text string) surface {
	tree := t.TempDir()
	for _, file := range strings.Split(text, "-- ")[1:] {
		name, source, _ := strings.Cut(file, "\n")
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(tree, name)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(tree, name), []byte(source), 0o644))
	}
	return surfaceOf(importable(t, tree, "."))
}

func TestChangesAreFound(t *testing.T) {
	old := surfaceOfText(t, library)
	for _, c := range []struct{ from, to, broken, added string }{
		{from: "Impaired bool", broken: "internal/first.assessment.Impaired is gone"},
		{from: "Impaired bool", to: "Impaired int", broken: "internal/first.assessment.Impaired was var bool, and is var int"},
		{from: "Impaired bool", to: "Impaired bool; list []int", broken: "internal/first.assessment with == is gone"},
		{from: "Shown", to: "shown", broken: "internal/first.Word.Shown is gone; internal/first.Word.Shown without a pointer is gone"},
		{from: "(Word)", to: "(*Word)", broken: "internal/first.Word.Shown without a pointer is gone"},
		{from: "Word Word", to: "Word Other", broken: "internal/first.assessment.Word was var internal/first.Word, and is var internal/first.Other"},
		{from: "Report struct{", to: "Report struct{ part }; type part struct{", broken: "report.Report.Health in a literal is gone"},
		{from: "= 1", to: "= 2", broken: "report.Schema was const untyped int = 1, and is const untyped int = 2"},
		{
			from: "interface{", to: "interface{ Close();", added: "report.Writer.Close",
			broken: "report.Writer as a type was interface(Write func(*report.Report)), and is interface(Close func, Write func(*report.Report))",
		},
		{from: "Impaired bool", to: "Impaired, Slow bool", added: "internal/first.assessment.Slow"},
		{from: "internal/first", to: "internal/second"},
		{from: "assessment", to: "judgement"},
		{from: "Report struct{", to: "Report = moved; type moved struct{"},
		{from: "all bool", to: "every bool"},
		{from: "Field int"},
	} {
		require.Contains(t, library, c.from)
		broken, added, _ := compare(old, surfaceOfText(t, strings.ReplaceAll(library, c.from, c.to)))
		assert.Equal(t, c.broken, strings.Join(broken, "; "), "%s -> %s", c.from, c.to)
		assert.Equal(t, c.added, strings.Join(added, "; "), "%s -> %s", c.from, c.to)
	}
}
