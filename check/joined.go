package check

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Joined is [Plan] for a saved copy of standard input. It returns nil unless the file holds the logs of several
// servers. called is its name in reports. If the logs stay separate, note says so.
func Joined(path, called string, o Options) (jobs []*Job, note string) {
	f := o.look(ingest.File{Path: path})
	o.noteOthers(f)
	if len(f.parts) == 0 || f.parts[0].Whole {
		return nil, ""
	}
	for _, p := range f.parts {
		p.File = called
	}
	jobs, note, _ = o.planTogether([]file{f}) // it fails only for named servers
	return jobs, note
}

// maySplit reports whether to look for several logs in a file. Even if logs are to stay separate, an export is taken
// apart, or its lines would lose their origins.
func (o *Options) maySplit(src *ingest.Source) bool {
	switch {
	case o.Fields != ingest.Fields{}:
		return true
	case o.Separate && (o.Spec != nil || o.DecodeOnly || src.Form() == ""):
		return false
	}
	return src.NamesOrigins()
}

// split finds the logs in a file by what the lines say about their origin. in is the file as it must be opened.
func (o *Options) split(f *file, in ingest.File) {
	all, err := ingest.Split(in, o.Fields)
	f.err = err
	if len(all) == 0 {
		return
	}
	f.adapters = map[*ingest.Part]*Choice{}
	for _, p := range all {
		f.adapters[p] = o.adapterFor(f.File, p)
	}
	known := slices.DeleteFunc(slices.Clone(all), func(p *ingest.Part) bool { return f.adapters[p] == nil })
	if o.Fields == (ingest.Fields{}) && o.needsPrefix(*f, known) {
		return
	}
	f.parts = withNamesakes(known, all)
	switch {
	case len(known) == 0 && o.Fields != ingest.Fields{}:
		f.parts = all[:1] // so that the refusal quotes the line, and not the record
	case len(known) == 0 || len(f.parts) == len(all):
	case len(f.parts) == 1 && oneHost(all):
		f.parts[0].Whole = true // what systemd and the kernel say may be the cause
	default:
		f.others = len(all) - len(f.parts)
	}
	nameParts(f.parts, false)
}

// withNamesakes returns the known logs, and those of the others that may be from servers of the same cluster: their
// origins differ only by numbers, or they are from the same program on another host. Such a log is not skipped.
func withNamesakes(known, all []*ingest.Part) []*ingest.Part {
	kindOf := func(p *ingest.Part) ingest.Origin {
		o := p.Origin()
		if o.Pod != "" || o.Container != "" || o.Path != "" {
			o.Host = ""
		}
		for _, name := range []*string{&o.Host, &o.Pod, &o.Container, &o.File, &o.Path} {
			*name = unnumbered(*name)
		}
		return o
	}
	kinds := map[ingest.Origin]bool{}
	for _, p := range known {
		kinds[kindOf(p)] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(p *ingest.Part) bool { return !kinds[kindOf(p)] })
}

// checkFields fails if the user has named a field that no file has. The lines of all servers would be read as one log.
// It also says when a field should be named.
func (o *Options) checkFields(files []file) error {
	var line, host bool
	for _, f := range files {
		for p := range f.adapters {
			line = line || p.Exported()
			host = host || p.Origin().Host != ""
		}
		if f.err != nil && !f.foreign { // that comes first
			return nil
		}
	}
	switch only := files[0]; {
	case o.Fields.Line != "" && !line:
		return fmt.Errorf("--line-field: no record has a field %q", o.Fields.Line)
	case o.Fields.Host != "" && !host:
		return fmt.Errorf("--host-field: no record has a field %q", o.Fields.Host)
	case len(files) == 1 && only.document && only.adapters == nil && only.adapter != nil && only.adapter.ordinary():
		o.note(only.Path + ": no known field says which server wrote a line; if there are several, name the fields with --line-field and --host-field")
	}
	return nil
}

// noteOthers says how many logs of a file are skipped.
func (o *Options) noteOthers(f file) {
	if f.others > 0 {
		o.note(fmt.Sprintf("%s: skipped %s %s that no adapter recognises", f.Path, humanize.Comma(int64(f.others)), english.PluralWord(f.others, "log", "")))
	}
}

func oneHost(parts []*ingest.Part) bool {
	host := parts[0].Origin().Host
	return host != "" && !slices.ContainsFunc(parts, func(p *ingest.Part) bool { return p.Origin().Host != host })
}

// nameParts is [ingest.NameParts], but a part that came from a file gets the name that the file would give it.
func nameParts(parts []*ingest.Part, short bool) {
	ingest.NameParts(parts, short)
	folders := map[string]string{} // by the name of a log; empty if it is in several
	for _, p := range parts {
		name, folder := base(p.Path()), filepath.Dir(p.Path())
		if other, seen := folders[name]; seen && other != folder {
			folder = ""
		}
		folders[name] = folder
	}
	for _, p := range parts {
		if p.Path() != "" {
			p.Name = nameOf(p.Path(), folders[base(p.Path())] != "")
		}
		p.Name = cmp.Or(p.Name, nameOf(p.File, true))
	}
}

// partLogs returns the logs of a file that holds several, and a job for each that cannot be read.
func (o *Options) partLogs(f file) (logs []*serverLog, unread []*Job) {
	type place struct {
		ingest.Origin
		adapter string
	}
	var places []place
	at := map[place][][]*preview{} // the files of each server there
	for _, p := range f.parts {
		named := *p // a copy, because the parts may be renamed
		g := previewPart(f.File, &named, p.Name, f.adapterOf(p))
		if g.err != nil {
			err := g.err
			if errors.As(err, new(Unknown)) {
				err = Unknown{fmt.Errorf("%s: the log of %s is named like those that are checked, but %w", p.File, p.Name, errForeign)}
			}
			unread = append(unread, &Job{Path: p.File, err: err})
			continue
		}
		where := place{serverOf(g), g.adapter.Name}
		if at[where] == nil {
			places = append(places, where)
		}
		i := slices.IndexFunc(at[where], func(files []*preview) bool {
			return where.Origin != ingest.Origin{} && !slices.ContainsFunc(files, func(other *preview) bool { return !mayBeOneServer(g.named(), other.named()) })
		})
		if i < 0 {
			at[where] = append(at[where], []*preview{g})
		} else {
			at[where][i] = append(at[where][i], g)
		}
	}
	for _, where := range places {
		for _, files := range at[where] {
			g := o.merged(files)
			logs = append(logs, newLog(g.name, []*preview{g}))
		}
	}
	return logs, unread
}

// serverOf returns the origin of a part without what tells apart the files of one server: the pieces of a rotated log,
// and the logs that it writes side by side.
func serverOf(g *preview) ingest.Origin {
	origin := g.part.Origin()
	for _, path := range []*string{&origin.File, &origin.Path} {
		if *path == "" {
			continue
		}
		*path = ingest.PieceOf(*path).Log
		if slices.Contains(g.adapter.Beside, base(*path)) {
			*path = filepath.Dir(*path)
		}
	}
	return origin
}

// merged makes one part of those of one server.
func (o *Options) merged(files []*preview) *preview {
	first := files[0]
	if len(files) == 1 {
		return first
	}
	var parts []*ingest.Part
	for _, g := range files {
		parts = append(parts, g.part)
	}
	return previewPart(first.file, ingest.Merge(parts), first.name, first.adapter)
}

// named returns the servers that wrote the lines, without one that only has the name that was assumed.
func (s *survey) named() []string {
	return slices.DeleteFunc(slices.Clone(s.acting), func(server string) bool { return server == s.name })
}

func (l *serverLog) named() (servers []string) {
	for _, g := range l.files {
		servers = append(servers, g.named()...)
	}
	return slices.Compact(servers)
}

// shareAdapters gives a part that no adapter recognises the adapter of one with the same origin in another file. A page
// of an export may have only a few quiet lines of a server.
func shareAdapters(files []file) {
	known := map[ingest.Origin]*Choice{}
	for _, f := range files {
		for p, a := range f.adapters {
			if a != nil {
				known[p.Origin()] = a
			}
		}
	}
	for _, f := range files {
		for p, a := range f.adapters {
			f.adapters[p] = cmp.Or(a, known[p.Origin()])
		}
	}
}

// joinPages makes one log of the parts of several files that have one origin: the pages of an export, or the pieces of
// a rotated syslog.
func joinPages(logs []*serverLog) []*serverLog {
	type place struct {
		ingest.Origin
		adapter, files string
	}
	first := map[place]*serverLog{}
	joined := map[*serverLog]bool{}
	for _, l := range slices.SortedStableFunc(slices.Values(logs), olderFirst) {
		g := l.preview
		if g.part == nil || g.err != nil || l.beside || l.given != "" || g.first.Time == 0 || g.part.Origin() == (ingest.Origin{}) {
			continue
		}
		where := place{g.part.Origin(), g.adapter.Name, ingest.PieceOf(g.path).Log}
		if g.part.Exported() {
			where.files = filepath.Dir(g.path)
		}
		before := first[where]
		if before == nil || slices.Contains(before.paths, g.path) || !mayBeOneServer(before.named(), l.named()) {
			first[where] = l
			continue
		}
		before.add(l.files)
		joined[l] = true
	}
	return slices.DeleteFunc(logs, func(l *serverLog) bool { return joined[l] })
}

// adapterFor returns the adapter for one of the logs of a file, or nil.
func (o *Options) adapterFor(in ingest.File, p *ingest.Part) *Choice {
	if o.Adapter != nil {
		return o.Adapter
	}
	src, err := openPart(in, p, 0)
	if err != nil {
		return nil
	}
	defer src.Close()
	a, _ := recognise(src, nil)
	return a
}

// needsPrefix reports whether a file is understood only as it is. Then what looks like a prefix belongs to its format.
func (o *Options) needsPrefix(f file, parts []*ingest.Part) bool {
	understood := func(p *ingest.Part) bool { return p.Exported() || o.understands(f, p) }
	return !slices.ContainsFunc(parts, understood) && o.understands(f, nil)
}

// understands reports whether the beginning of a log has a step or a note of some server.
func (o *Options) understands(f file, p *ingest.Part) bool {
	t, err := openFile(f.File, p, cmp.Or(o.Adapter, f.adapterOf(p)))
	if err != nil {
		return false
	}
	defer t.Close()
	var rec ingest.Record
	var a spec.Action
	for read := 0; read < maxSearchBytes; read += rec.Size() {
		out, ok := t.Next(&rec, &a)
		if !ok || out.Verdict == adapters.Checked || a.Note.Kind != spec.NoNote && a.Server != spec.Nil {
			return ok
		}
	}
	return false
}
