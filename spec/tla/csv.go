package tla

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// csvRead is CSVRead(columns, delimiter, path): a record of strings for each line of a file, also for its header.
func (o *outside) csvRead(call *syntax.Expr, args []eval) eval {
	var known results
	return func(f *frame) value.Value {
		given := []value.Value{args[0](f), args[1](f), args[2](f)}
		return known.evaluate(f, given, func(*frame) value.Value {
			path, isKnown := given[2].Text()
			if !isKnown || o.ReadText == nil {
				return value.Unknown
			}
			text, err := o.ReadText(path)
			if err != nil {
				o.err = cmp.Or[error](o.err, &syntax.Error{Place: call.Place, Message: err.Error()})
				return value.Unknown
			}
			f.spend(len(text) / 256)
			return csvRecords(string(text), given[0], given[1])
		})
	}
}

// csvRecords splits a text as TLC does, which knows no quotation marks. A line is unknown unless it has one field for
// each column.
func csvRecords(text string, columns, delimiter value.Value) value.Value {
	names, areNames := columnNames(columns)
	between, _ := delimiter.Text()
	isPlain := between != "" && regexp.QuoteMeta(between) == between // TLC takes it for a regular expression
	if !areNames || !isPlain {
		return value.Unknown
	}
	var records []value.Value
	for line := range strings.Lines(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)) {
		var fields []value.Value
		for field := range strings.SplitSeq(strings.TrimSuffix(line, "\n"), between) {
			fields = append(fields, value.String(field))
		}
		record := value.Unknown
		if len(fields) == len(names) {
			record = value.Record(slices.Clone(names), fields)
		}
		records = append(records, record)
	}
	return value.Tuple(records...)
}

// columnNames returns the strings in a sequence; ok is false if it has anything else, or one of them twice.
func columnNames(columns value.Value) (names []string, ok bool) {
	items, ok := value.Elements(columns)
	for _, item := range items {
		name, isText := item.Text()
		if !isText || slices.Contains(names, name) {
			return nil, false
		}
		names = append(names, name)
	}
	return names, ok
}
