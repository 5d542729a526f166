package html

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/skipped"
)

// A long log is skimmed, so its pieces have gaps. Only those of the pieces that the page shows are filled.

// gap is lines of a piece that were skipped.
type gap struct {
	run    skipped.Run
	before int // the row that ends the run; rows are the lines that were added
	lines  []skipped.Line
}

// added is where a row is from.
type added struct {
	at   lineNumber
	time int64 // see [skipped.Line]
}

// Skip takes the lines that were skipped before the next one. [Pieces.Skimmed] must be set.
func (p *Pieces) Skip(run skipped.Run) {
	for run.Lines > 0 {
		if p.lines == pieceLines {
			p.pack()
		}
		g := gap{before: len(p.rows)}
		g.run, run = run.Cut(uint64(pieceLines - p.lines))
		p.gaps = append(p.gaps, g)
		p.lines += int(g.run.Lines)
		p.total += g.run.Lines
	}
}

// fetch reads the skipped lines of the pieces that are held.
func (p *Pieces) fetch() error {
	var gaps []*gap
	var runs []skipped.Run
	for _, piece := range p.list {
		for i := range piece.gaps {
			gaps, runs = append(gaps, &piece.gaps[i]), append(runs, piece.gaps[i].run)
		}
	}
	if runs == nil {
		return nil
	}
	fetched, err := p.Skimmed.Fetch(runs, maxLine)
	for i, lines := range fetched {
		gaps[i].lines = lines
	}
	return err
}

// placed is a fetched line, and the row before which it stands.
type placed struct {
	*skipped.Line
	before int
}

// placeFetched sorts the fetched lines in among the rows. Other logs have gone on while a run was skipped.
func (piece *piece) placeFetched() []placed {
	all := make([]placed, 0, piece.Lines)
	for _, g := range piece.gaps {
		for i := range g.lines {
			line, before := &g.lines[i], g.before
			for before > 0 && line.Time != 0 && piece.rows[before-1].time > line.Time {
				before--
			}
			all = append(all, placed{line, before})
		}
	}
	slices.SortStableFunc(all, func(a, b placed) int { return cmp.Or(cmp.Compare(a.before, b.before), cmp.Compare(a.Time, b.Time)) })
	return all
}

// fill appends the text of a piece with its fetched lines, and widens its spans by them.
func (p *Pieces) fill(to []byte, piece *piece, rows []byte) []byte {
	var last lineNumber
	begin := func(at lineNumber) {
		to = at.appendTo(to, len(to) == 0 || !at.follows(last))
		p.spans[at.source].add(at.line)
		last = at
	}
	fetched := piece.placeFetched()
	addFetched := func(before int) {
		for ; len(fetched) > 0 && fetched[0].before == before; fetched = fetched[1:] {
			begin(lineNumber{p.numberOf(fetched[0].Source), fetched[0].Number})
			to = append(append(append(to, noAction...), fetched[0].Text...), '\n')
		}
	}
	for i, row := range piece.rows {
		addFetched(i)
		begin(row.at)
		withoutNumber := bytes.SplitN(rows, []byte("\t"), 3)[2]
		end := bytes.IndexByte(withoutNumber, '\n') + 1
		to, rows = append(to, withoutNumber[:end]...), withoutNumber[end:]
	}
	addFetched(len(piece.rows))
	piece.Spans = p.takeSpans()
	return to
}
