package check

import (
	"bytes"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// preview is what the first lines of a file show: which server wrote it, and which others it names.
type preview struct {
	path     string
	part     *ingest.Part // which log of a joined file; nil for an ordinary file
	err      error        // why it cannot be read
	adapter  *Choice
	acting   []string        // the servers that wrote the lines; the log of one server has one at most
	known    map[string]bool // every server that the lines name
	declared string          // the cluster as the header declares it; see [adapters.Declaring]
	head     []byte          // the text of the first lines
	first    ingest.Stamp    // of the first line that has a time; zero if none has
	reversed bool            // the newest line comes first, and a compressed file cannot be read from its end
}

// previewLines is how many lines a preview reads.
const previewLines = 2000

// previewFile previews a file. name is the server to assume if the lines name none.
func previewFile(path, name string, given *Choice) *preview {
	return previewPart(path, nil, name, given)
}

// previewPart previews one log of a joined file, or the whole file if part is nil.
func previewPart(path string, part *ingest.Part, name string, given *Choice) *preview {
	g := &preview{path: path, part: part, known: make(map[string]bool)}
	src, err := openPart(path, part, 0)
	if err != nil {
		g.err = err
		return g
	}
	defer src.Close()
	if g.adapter, g.err = chooseFor(src, given); g.err != nil {
		return g
	}
	lines := src.Head(previewLines)
	g.head = bytes.Join(lines, []byte("\n"))
	g.reversed = ingest.NewestFirst(lines[:min(len(lines), sniffLines)])
	g.first = firstStamp(lines)
	groups := &spec.Groups{}
	d := g.adapter.New(groups)
	introduce(d, name, src)
	var a spec.Action
	for i, line := range lines {
		a.Reset()
		rec := ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+1))}
		if len(line) == 0 || d.Decode(&rec, &a).Verdict != adapters.Checked || a.Server == spec.Nil {
			continue
		}
		if server := groups.List[a.Group].NameOf(a.Server); !slices.Contains(g.acting, server) {
			g.acting = append(g.acting, server)
		}
		if d, ok := d.(adapters.Declaring); ok && g.declared == "" {
			g.declared = d.Declared()
		}
	}
	for _, group := range groups.List {
		for id := 1; id <= group.Servers(); id++ {
			g.known[group.NameOf(spec.ID(id))] = true
		}
	}
	return g
}

// firstStamp returns the time of the first line that has one, or zero.
func firstStamp(lines [][]byte) (stamp ingest.Stamp) {
	var s ingest.Stamps
	for _, line := range lines {
		if stamp, ok := s.Read(line); ok {
			return stamp
		}
	}
	return stamp
}

// introduce tells a decoder which server wrote the lines, in case they do not say it.
func introduce(d adapters.Decoder, name string, src *ingest.Source) {
	if d, ok := d.(adapters.Introduced); ok {
		d.Introduce(name, src.Head(sniffLines))
	}
}

// names reports whether the first lines mention a server, as a member or anywhere in their text. A short name such as
// "1" counts only as a member.
func (g *preview) names(server string) bool {
	if g.known[server] {
		return true
	}
	if len(server) < 2 || plainNumber.MatchString(server) {
		return false
	}
	// Match whole words only: n1 is not in n10.
	for rest := g.head; ; {
		at := bytes.Index(rest, []byte(server))
		if at < 0 {
			return false
		}
		end := at + len(server)
		if (at == 0 || !wordByte(rest[at-1])) && (end == len(rest) || !wordByte(rest[end])) {
			return true
		}
		rest = rest[end:]
	}
}

var plainNumber = regexp.MustCompile(`^[0-9a-f]{1,3}$`)

func wordByte(c byte) bool {
	return c == '_' || c == '-' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
}

var logSuffix = regexp.MustCompile(`(?i)\.(gz|zst|bz2|log|txt|text|out|json|ndjson|jsonl)$`)

// nameOf guesses the name of a server from the path of its log: "n1" for "logs/n1.log". If several logs have the same
// name, alone is false and the folder is used: "n1" for "n1/raft.log".
func nameOf(path string, alone bool) string {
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
