package find

import (
	"fmt"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
)

// maxSections is the most logs that are looked for in a file without prefixes. With more, it is read as one log whose
// time goes back.
const maxSections = 1000

// sections takes apart what `cat n1.log n2.log` has joined. A clock that is set back looks the same, so each section
// must name a server of its own, and all must be one cluster. Otherwise it returns none. src is the unread file.
func (o *Options) sections(f File, src *ingest.Source) []*ingest.Part {
	if o.Separate || len(o.Servers) > 0 || !decode.Ordinary(f.adapter) {
		return nil
	}
	head := src.Head(decode.SniffLines)
	sample, all := roster.NewBoundaries(f.adapter, head), roster.NewBoundaries(f.adapter, head)
	for i, line := range src.Sample() {
		sample.See(&ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+1))})
	}
	if len(sample.Starts()) == 0 && !src.Backwards() {
		return nil
	}
	var rec ingest.Record
	for all.Count() < maxSections && src.Next(&rec) {
		all.See(&rec)
	}
	starts := all.Starts()
	if len(starts) == 0 || len(starts) >= maxSections {
		return nil
	}
	parts := cutAt(f.File, starts)
	var logs []*roster.Log
	for _, p := range parts {
		l := roster.Read(f.File, p, f.adapter)
		if !l.NamesItself() {
			return nil
		}
		logs = append(logs, l)
	}
	if r := roster.Group(logs, false); len(r.Clusters) != 1 || len(r.Clusters[0].Servers) != len(parts) {
		return nil
	}
	return parts
}

// cutAt divides a file before some of its records, which are counted from 0. It returns nil if that fails.
func cutAt(in ingest.File, starts []int) []*ingest.Part {
	src, err := decode.OpenPart(in, nil, 0)
	if err != nil {
		return nil
	}
	defer src.Close()
	name, seen := "from line 1", 0
	parts, _ := ingest.SplitBy(src, func(rec *ingest.Record) string {
		if len(starts) > 0 && seen == starts[0] {
			_, line := ingest.SplitRef(rec.Ref)
			name, starts = fmt.Sprintf("from line %d", line), starts[1:]
		}
		seen++
		return name
	})
	return parts
}
