package check

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// file is an input with the logs that it holds.
type file struct {
	path  string
	parts []*ingest.Part // those that an adapter reads; none if it is read as it is
	err   error          // why it cannot be taken apart
}

// Joined is [Plan] for a saved copy of standard input. It returns nil unless the file holds the logs of several
// servers. called is its name in reports. If the logs stay separate, note says so.
func Joined(path, called string, o Options) (jobs []*Job, note string) {
	f := o.look(path)
	if len(f.parts) == 0 || f.parts[0].Whole {
		return nil, ""
	}
	for _, p := range f.parts {
		p.File = called
	}
	jobs, note, _ = o.planTogether([]file{f}) // it fails only for named servers
	return jobs, note
}

// look finds the logs in a file: by what the lines say about their origin, or else by where one ends and the next begins.
func (o *Options) look(path string) file {
	f := file{path: path}
	info, err := os.Stat(path)
	if isAddress(path) || err != nil || !info.Mode().IsRegular() || o.Separate && !o.mustSplit(path) {
		return f
	}
	all, err := ingest.Split(path, o.Fields)
	if err != nil {
		return file{path: path, err: err}
	}
	if len(all) == 0 {
		f.parts = o.sections(path)
		return f
	}
	f.parts = slices.DeleteFunc(slices.Clone(all), func(p *ingest.Part) bool { return !o.reads(path, p) })
	if o.Fields == (ingest.Fields{}) && o.needsPrefix(path, f.parts) || len(f.parts) > 1 && o.Servers[path] != "" {
		return file{path: path}
	}
	switch others := len(all) - len(f.parts); {
	case len(f.parts) == 0 && o.Fields != ingest.Fields{}:
		f.parts = all[:1] // so that the refusal quotes the line, and not the record
	case len(f.parts) == 0 || others == 0:
	case len(f.parts) == 1 && oneHost(all):
		f.parts[0].Whole = true // what systemd and the kernel say may be the cause
	case others == 1:
		o.note(fmt.Sprintf("%s: skipped 1 log that no adapter recognises", path))
	default:
		o.note(fmt.Sprintf("%s: skipped %s logs that no adapter recognises", path, humanize.Comma(int64(others))))
	}
	nameParts(f.parts, false)
	return f
}

// mustSplit reports whether a file is an export. Its lines lose their origins unless it is taken apart.
func (o *Options) mustSplit(path string) bool {
	if o.Fields != (ingest.Fields{}) {
		return true
	}
	if o.Spec != nil || o.DecodeOnly {
		return false
	}
	src, err := ingest.Open(path, 0)
	if err != nil {
		return false
	}
	defer src.Close()
	return src.Form() != ""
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

// partLogs returns the logs of a file that holds several.
func (o *Options) partLogs(f file) (logs []*serverLog) {
	type place struct {
		ingest.Origin
		adapter string
	}
	var places []place
	at := map[place][][]*preview{} // the files of each server there
	for _, p := range f.parts {
		named := *p // a copy, because the parts may be renamed
		g := previewPart(f.path, &named, p.Name, o.Adapter)
		if g.err != nil {
			continue
		}
		where := place{serverOf(g), g.adapter.Name}
		if at[where] == nil {
			places = append(places, where)
		}
		i := slices.IndexFunc(at[where], func(files []*preview) bool {
			return where.Origin != ingest.Origin{} && !slices.ContainsFunc(files, func(other *preview) bool { return !mayBeOneServer(g.acting, other.acting) })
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
	return logs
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
	return previewPart(first.path, ingest.Merge(parts), first.name, first.adapter)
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
		if before == nil || slices.Contains(before.paths, g.path) || !mayBeOneServer(before.survey.acting, l.survey.acting) {
			first[where] = l
			continue
		}
		before.add(l.files)
		joined[l] = true
	}
	return slices.DeleteFunc(logs, func(l *serverLog) bool { return joined[l] })
}

// reads reports whether there is an adapter for one of the logs of a file.
func (o *Options) reads(path string, p *ingest.Part) bool {
	src, err := p.Open(path, 0)
	if err != nil {
		return false
	}
	defer src.Close()
	_, err = chooseFor(src, o.Adapter)
	return err == nil
}

// needsPrefix reports whether a file is understood only as it is. Then what looks like a prefix belongs to its format.
func (o *Options) needsPrefix(path string, parts []*ingest.Part) bool {
	return !slices.ContainsFunc(parts, func(p *ingest.Part) bool { return p.Exported() || o.understands(path, p) }) && o.understands(path, nil)
}

// understands reports whether the beginning of a log has a step or a note of some server.
func (o *Options) understands(path string, p *ingest.Part) bool {
	t, err := openFile(path, p, o.Adapter)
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
