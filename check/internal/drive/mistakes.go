package drive

import (
	"bytes"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// mistakes reports the mistakes in a line.
func (d *Driver) mistakes(rec *ingest.Record, out *adapters.Outcome) error {
	for i := range out.Mistakes {
		m := &out.Mistakes[i]
		f := d.Checker.Mistake(m.Rule, rec.Ref, m.About, m.Text)
		if f == nil {
			continue
		}
		var word [2]int // where the mistake is in the line
		if at := bytes.Index(rec.Data, []byte(m.Word)); at >= 0 {
			word = [2]int{at, at + len(m.Word)}
		}
		if err := d.list(rec, f, word); err != nil {
			return err
		}
	}
	return nil
}

// nearMisses reports the rows of a mapping that have matched no line, although they nearly match one.
func (d *Driver) nearMisses() error {
	rows := d.trace.Groups.Rows
	if rows == nil {
		return nil
	}
	for _, miss := range rows.Misses {
		if miss.Ref == 0 {
			continue
		}
		rec := &ingest.Record{Ref: spec.Ref(miss.Ref), Data: []byte(miss.Line)}
		m := adapters.Mistake{Rule: adapters.UnknownValue, About: miss.Row, Word: miss.Word, Text: miss.Text}
		if err := d.mistakes(rec, &adapters.Outcome{Mistakes: []adapters.Mistake{m}}); err != nil {
			return err
		}
	}
	return nil
}

// atEnd reports the findings that can only be decided at the end of the trace.
func (d *Driver) atEnd() error {
	if err := d.nearMisses(); err != nil {
		return err
	}
	for _, f := range d.Checker.AtEnd() {
		if err := d.list(&ingest.Record{}, f); err != nil {
			return err
		}
	}
	return nil
}

// lose counts a line that was not understood as missing. If it is a call between states, the next call says so, and no state is lost.
func (d *Driver) lose(a *spec.Action) {
	if _, isCall := a.Own.(*spec.Call); !isCall {
		d.Checker.Gap()
	}
}
