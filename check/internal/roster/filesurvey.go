package roster

import (
	"bytes"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// FileSurvey is what a file shows before it is checked: its adapter, and who is who in it.
type FileSurvey struct {
	Survey
	Path    string
	File    ingest.File  // at that path
	Part    *ingest.Part // which log of a joined file; nil for an ordinary file
	Err     error        // why it cannot be read
	Adapter *decode.Choice
	Head    []byte // the text of the first lines; see [FileSurvey.wholeHead]
	cut     bool   // head has only the first few of them
	Whole   bool   // the survey has seen every line
}

// HeadLines is how many lines a preview reads at least.
const HeadLines = 2000

// SurveyFile previews one log of a joined file, or the whole file if part is nil.
func SurveyFile(in ingest.File, part *ingest.Part, name string, given *decode.Choice) *FileSurvey {
	g := &FileSurvey{Survey: Survey{Name: name}, Path: in.Path, File: in, Part: part, Adapter: given}
	g.read(g.telling)
	return g
}

func never() bool { return false }

// telling reports whether the lines so far show who wrote the log, and another server.
func (g *FileSurvey) telling() bool {
	if len(g.Acting) != 1 {
		return len(g.Acting) > 1
	}
	namesItself := g.Acting[0] != g.Name || slices.ContainsFunc(g.Ties, func(tie spec.Names) bool { return tie.Log != "" })
	return g.Steps >= HeadLines || namesItself && g.groups.List[0].Servers() > 1
}

// readAll surveys the log to its end.
func (g *FileSurvey) readAll() {
	if g.Err == nil && !g.Whole {
		g.read(never)
	}
}

// read surveys the log from its start, until the first lines are read and enough returns true.
func (g *FileSurvey) read(enough func() bool) {
	src, err := decode.OpenPart(g.File, g.Part, 0)
	if err != nil {
		g.Err = err
		return
	}
	defer src.Close()

	if g.Adapter, g.Err = decode.ChooseFor(src, g.Adapter); g.Err != nil {
		return
	}
	lines := src.Head(HeadLines)
	if !g.cut {
		g.Head = bytes.Join(lines, []byte("\n"))
	}
	lines = lines[:min(len(lines), decode.SniffLines)]
	g.Survey = NewSurvey(g.Adapter, g.Name, lines)
	defer g.end()
	var rec ingest.Record
	for read := 1; src.Next(&rec); read++ {
		g.See(&rec)
		if read%HeadLines == 0 && enough() {
			return
		}
	}
	g.Whole = true
}

// MostHeads is how many bytes the first lines of all files may take. A folder may have thousands of files.
const MostHeads = 4 << 20

// CutHead frees all but the first few lines.
func (g *FileSurvey) CutHead() {
	lines := bytes.SplitN(g.Head, []byte("\n"), tellingLines+1)
	if len(lines) > tellingLines {
		g.Head, g.cut = bytes.Join(lines[:tellingLines], []byte("\n")), true
	}
}

// wholeHead returns the text of the first lines. It reads them again if they were freed.
func (g *FileSurvey) wholeHead() []byte {
	if !g.cut {
		return g.Head
	}
	src, err := decode.OpenPart(g.File, g.Part, 0)
	if err != nil {
		return g.Head // the check reports it
	}
	defer src.Close()
	return bytes.Join(src.Head(HeadLines), []byte("\n"))
}

var logSuffix = regexp.MustCompile(`(?i)\.(gz|zst|bz2|xz|tar|tgz|txz|zip|csv|log|txt|text|out|json|ndjson|jsonl)$`)

// NameOf guesses the name of a server from the path of its log: "n1" for "logs/n1.log". If several logs have the same
// name, alone is false and the folder is used: "n1" for "n1/raft.log".
func NameOf(path string, alone bool) string {
	log := ingest.PieceOf(path).Log
	if !alone {
		log = filepath.Dir(log)
	}
	name := filepath.Base(log)
	for {
		short := logSuffix.ReplaceAllString(name, "")
		if short == name || short == "" {
			return name
		}
		name = short
	}
}
