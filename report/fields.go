package report

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/tidwall/gjson"
)

// A finding quotes a line, and underlines the values that matter. Their byte ranges are the spans. If a line of JSON is too wide,
// [window] uses this file to shorten it by dropping whole fields, so that no key or value is cut in the middle.

// piece is a part of a quoted line, in bytes.
type piece struct{ from, to int }

// wholeFields returns the fields of a JSON object that fit into width columns: those with a span, and then others from
// the left. It returns nil if the line is no object, or if no field with a span fits.
func wholeFields(line []byte, spans [][2]int, width int) []piece {
	if !bytes.HasPrefix(line, []byte("{")) || !json.Valid(line) {
		return nil
	}
	fields := fieldsOf(gjson.ParseBytes(line), line, []piece{{0, 1}, {len(line) - 1, len(line)}})
	var kept []piece
	keep := func(field []piece) {
		more, columns := joinPieces(slices.Concat(kept, field))
		if columns <= width {
			kept = more
		}
	}
	for _, field := range fields {
		if slices.ContainsFunc(spans, func(s [2]int) bool { return s[0] < field[0].to && s[1] > field[0].from }) {
			keep(field)
		}
	}
	if kept == nil && len(spans) > 0 {
		return nil
	}
	for _, field := range fields {
		keep(field)
	}
	return kept
}

// fieldsOf lists the fields of an object and of those in it. Each is its own piece, followed by the brackets around it.
func fieldsOf(object gjson.Result, line []byte, around []piece) (fields [][]piece) {
	const deepest, most = 8, 256
	for key, v := range object.ForEach {
		end := v.Index + len(v.Raw)
		next := len(line) - len(bytes.TrimLeft(line[end:], ", "))
		if v.IsObject() && len(v.Raw) > len("{}") && len(around) < 2*deepest {
			fields = append(fields, fieldsOf(v, line, append([]piece{{key.Index, v.Index + 1}, {end - 1, next}}, around...))...)
		} else {
			fields = append(fields, append([]piece{{key.Index, next}}, around...))
		}
		if len(fields) >= most {
			break
		}
	}
	return fields
}

// joinPieces sorts pieces and merges those that touch. A gap between two takes one column.
func joinPieces(pieces []piece) (joined []piece, columns int) {
	slices.SortFunc(pieces, func(a, b piece) int { return a.from - b.from })
	for _, p := range pieces {
		if n := len(joined); n > 0 && p.from <= joined[n-1].to {
			joined[n-1].to = max(joined[n-1].to, p.to)
		} else {
			joined = append(joined, p)
		}
	}
	for _, p := range joined {
		columns += p.to - p.from + 1
	}
	return joined, columns - 1
}
