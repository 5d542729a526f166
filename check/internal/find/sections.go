package find

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
)

const (
	// maxSections is the most logs that are looked for in a file without prefixes. With more, it is read as one log whose
	// time goes back.
	maxSections = 1000
	// fewSections is how many there may be if some do not name their server.
	fewSections = 64
)

// sections takes apart what `cat n1.log n2.log`, a ticket or the transcript of a terminal has joined. A clock that is set
// back looks the same. So each section must be the log of a server of its own, which its lines or its heading name, or else
// a copy of some lines of another. All must be one cluster. Otherwise it returns none. src is the unread file.
func (o *Options) sections(f File, src *ingest.Source) []*ingest.Part {
	if o.Separate || len(o.Servers) > 0 || !decode.Ordinary(f.adapter) {
		return nil
	}
	found := boundariesOf(f, src)
	if found == nil {
		return nil
	}
	if parts := o.cutAt(f, found.Starts(true)); parts != nil || decode.MergedByTime(f.adapter) {
		return parts
	}
	return o.cutAt(f, found.Starts(false)) // where one server's lines end, another may have replaced it in the same log
}

// cutAt returns the sections between some boundaries, without the copies. It returns nil unless they are one cluster.
func (o *Options) cutAt(f File, starts []roster.Boundary) []*ingest.Part {
	logs := sectionLogs(f, starts)
	if logs == nil {
		return nil
	}
	named := roster.ByHeadings(starts, logs)
	if !slices.EqualFunc(named, starts, func(a, b roster.Boundary) bool { return a.Record == b.Record }) {
		if logs = sectionLogs(f, named); logs == nil {
			return nil
		}
	}
	for i, l := range logs {
		if named[i].Name != "" {
			l.Part.Name = named[i].Name
		}
	}
	r := roster.Group(logs, false)
	if len(r.Clusters) != 1 || len(r.Clusters[0].Servers)+len(r.Copies) != len(logs) {
		return nil
	}
	var parts []*ingest.Part
	for i, l := range logs {
		if slices.Contains(r.Copies, l) {
			continue
		}
		if l.MayBeSeveral() || !l.NamesItself() && named[i].Name == "" && len(r.Clusters[0].Servers) > 1 {
			return nil
		}
		parts = append(parts, l.Part)
	}
	if len(parts) == 1 && parts[0] == logs[0].Part { // lines were sent again, which the decoder skips and reports
		return nil
	}
	if len(parts) == 1 {
		parts[0].Name = roster.NameOf(f.Path, true)
	}
	if len(r.Copies) > 0 {
		o.note(fmt.Sprintf("%s: skipped the section %s, because the file has the same lines again", f.Path, r.Copies[0].Part.Origin().Host))
	}
	return parts
}

// boundariesOf searches a file for boundaries, if a sample of its lines has one. Otherwise it returns nil.
func boundariesOf(f File, src *ingest.Source) *roster.Boundaries {
	head := src.Head(decode.SniffLines)
	sample := roster.NewBoundaries(f.adapter, head, decode.MergedByTime(f.adapter))
	for i, line := range src.Sample() {
		sample.See(&ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+1))})
	}
	if sample.Starts(true) == nil && !src.Backwards() {
		return nil
	}
	all := roster.NewBoundaries(f.adapter, head, true)
	var rec ingest.Record
	for all.Count() < maxSections && src.Next(&rec) {
		all.See(&rec)
	}
	if all.Count() >= maxSections {
		return nil
	}
	return all
}

// sectionLogs divides a file and surveys its sections. It returns nil if that fails, or cannot lead to a cluster.
func sectionLogs(f File, starts []roster.Boundary) (logs []*roster.Log) {
	if starts == nil {
		return nil
	}
	src, err := decode.OpenPart(f.File, nil, 0)
	if err != nil {
		return nil
	}
	defer src.Close()
	name, seen, rest := "", 0, starts
	parts, _ := ingest.SplitBy(src, func(rec *ingest.Record) string {
		if len(rest) > 0 && seen == rest[0].Record {
			_, line := ingest.SplitRef(rec.Ref)
			name, rest = fmt.Sprintf("from line %d", line), rest[1:]
		}
		seen++
		return name
	})
	if len(parts) != len(starts) {
		return nil
	}
	for _, p := range parts {
		l := roster.Read(f.File, p, f.adapter)
		if l.Section = true; !l.NamesItself() && len(parts) > fewSections {
			return nil
		}
		logs = append(logs, l)
	}
	return logs
}
