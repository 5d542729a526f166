package report

import (
	"fmt"
	"path/filepath"
	"strings"
	"unicode/utf8"
)

// maxPlaceWidth is the widest position that gets a column. A wider one would push the text off the screen.
const maxPlaceWidth = 28

// why writes the evidence for the line at pos as a table. If the positions are long, each goes below its row.
func (w *writer) why(pos Position, lines []Evidence) {
	atWidth, whoWidth, whatWidth := 0, 0, 0
	for _, e := range lines {
		atWidth = max(atWidth, utf8.RuneCountInString(e.Pos.seenFrom(pos)))
		whoWidth = max(whoWidth, utf8.RuneCountInString(e.who()))
		if e.Change != "" {
			whatWidth = max(whatWidth, utf8.RuneCountInString(e.What))
		}
	}
	label := "why"
	for i, e := range lines {
		margin, what := fmt.Sprintf("  %-8s%d  ", label, i+1), e.What
		label = ""
		if e.Change != "" {
			what = fmt.Sprintf("%-*s  %s", whatWidth, e.What, e.Change)
		}
		if atWidth <= maxPlaceWidth {
			row := fmt.Sprintf("%s%*s  %-*s  %s", margin, atWidth, e.Pos.seenFrom(pos), whoWidth, e.who(), what)
			if row = strings.TrimRight(row, " "); w.columns == 0 || utf8.RuneCountInString(row) <= w.columns { // only a terminal breaks a long row
				w.printf("%s\n", row)
				continue
			}
		}
		separator := ": "
		if e.Peer == "" && strings.HasPrefix(e.Server, "node ") { // it is the subject of the sentence
			separator = " "
		}
		w.wrapped(margin, e.who()+separator+what)
		w.printf("%*sat %s\n", len(margin), "", e.Pos.seenFrom(pos))
	}
}

// who names the server of a line, and the other end of its message: "2 → 3".
func (e *Evidence) who() string {
	switch {
	case e.Peer == "":
		return e.Server
	case e.Sends:
		return e.Server + " → " + e.Peer
	}
	return e.Server + " ← " + e.Peer
}

// seenFrom formats a position without the file or the folder that it shares with another.
func (p Position) seenFrom(other Position) string {
	if p.Source == other.Source {
		return p.within()
	}
	p.Source = withoutSharedFolder(p.Source, other.Source)
	return p.String()
}

// withoutSharedFolder returns a path from the deepest folder that also holds another. Only a file beside the other one is left
// with nothing but its name.
func withoutSharedFolder(path, other string) string {
	if filepath.Dir(path) == filepath.Dir(other) {
		return filepath.Base(path)
	}
	for folder := filepath.Dir(other); folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		rest, isWithin := strings.CutPrefix(path, folder+string(filepath.Separator))
		if isWithin && rest != filepath.Base(path) {
			return rest
		}
	}
	return path
}
