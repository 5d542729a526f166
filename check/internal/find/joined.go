package find

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// maySplit reports whether to look for several logs in a file. Even if logs are to stay separate, an export is taken
// apart, or its lines would lose their origins. So is a recording, since a test runner's prefix may look like an origin.
func (o *Options) maySplit(src *ingest.Source) bool {
	isHeader := func(line []byte) bool { return bytes.Contains(line, []byte(`"tracecheck":`)) }
	switch {
	case o.Fields != ingest.Fields{}:
		return true
	case o.Separate && (o.Verbatim || src.Form() == "" && !slices.ContainsFunc(src.Head(headLines), isHeader)):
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
	if len(all) > 1 && o.Fields.Host == "" && (decode.Recogniser{Given: o.Adapter}).NamesServers() { // the streams of an export
		all = []*ingest.Part{ingest.Merge(all)}
	}
	f.adapters = map[*ingest.Part]*decode.Choice{}
	for _, p := range all {
		f.adapters[p] = o.adapterFor(f.File, p)
	}
	known := slices.DeleteFunc(slices.Clone(all), func(p *ingest.Part) bool { return f.adapters[p] == nil })
	if o.Fields == (ingest.Fields{}) && o.needsPrefix(*f, known) {
		return
	}
	f.parts = withPeers(known, all)
	switch {
	case len(known) == 0 && o.Fields != ingest.Fields{}:
		f.parts = all[:1] // so that the refusal quotes the line, and not the record
	case len(known) == 0 || len(f.parts) == len(all):
	case len(f.parts) == 1 && oneHost(all):
		f.parts[0].Whole = true // what systemd and the kernel say may be the cause
	default:
		f.others = len(all) - len(f.parts)
	}
	nameParts(f.parts)
}

// withPeers returns the known logs, and those of the others that may be from servers of the same cluster: their
// origins differ only by numbers, or they are from the same program on another host. Such a log is not skipped.
func withPeers(known, all []*ingest.Part) []*ingest.Part {
	kindOf := func(p *ingest.Part) ingest.Origin {
		o := p.Origin()
		if o.Pod != "" || o.Container != "" || o.Path != "" {
			o.Host = ""
		}
		for _, name := range []*string{&o.Host, &o.Pod, &o.Container, &o.File, &o.Path} {
			*name = logname.Unnumbered(*name)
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
		if f.err != nil && !f.unrecognised { // that comes first
			return nil
		}
	}
	switch only := files[0]; {
	case o.Fields.Line != "" && !line:
		return fmt.Errorf("--line-field: no record has a field %q", o.Fields.Line)
	case o.Fields.Host != "" && !host:
		return fmt.Errorf("--host-field: no record has a field %q", o.Fields.Host)
	case len(files) == 1 && only.document && only.adapters == nil && only.adapter != nil && decode.TraitsOf(only.adapter).Ordinary:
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
func nameParts(parts []*ingest.Part) {
	ingest.NameParts(parts, false)
	folders := map[string]string{} // by the name of a log; empty if it is in several
	for _, p := range parts {
		name, folder := logname.Base(p.Path()), filepath.Dir(p.Path())
		if other, seen := folders[name]; seen && other != folder {
			folder = ""
		}
		folders[name] = folder
	}
	for _, p := range parts {
		if p.Path() != "" {
			p.Name = logname.Server(p.Path(), folders[logname.Base(p.Path())] != "")
		}
		p.Name = cmp.Or(p.Name, logname.Server(p.File, true))
	}
}

// shareAdapters gives a part that no adapter recognises the adapter of one with the same origin in another file. A page
// of an export may have only a few quiet lines of a server.
func shareAdapters(files []file) {
	known := map[ingest.Origin]*decode.Choice{}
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

// adoptQuietPieces takes apart a rotated piece in which no adapter recognises a line, if it has origins that the other pieces have.
func adoptQuietPieces(files []file) {
	for i := range files {
		f := &files[i]
		isSibling := func(other file) bool {
			return len(other.parts) > 1 && ingest.PieceOf(other.Path).Log == ingest.PieceOf(f.Path).Log
		}
		if !f.unrecognised || !slices.ContainsFunc(files, isSibling) {
			continue
		}
		f.parts = slices.DeleteFunc(slices.Collect(maps.Keys(f.adapters)), func(p *ingest.Part) bool { return f.adapters[p] == nil })
		nameParts(f.parts)
		slices.SortFunc(f.parts, func(a, b *ingest.Part) int { return cmp.Compare(a.Name, b.Name) })
		f.unrecognised = len(f.parts) == 0
	}
}

// adapterFor returns the adapter for one of the logs of a file, or nil.
func (o *Options) adapterFor(in ingest.File, p *ingest.Part) *decode.Choice {
	if o.Adapter != nil {
		return o.Adapter
	}
	src, err := in.OpenLog(p, 0)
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
	src, err := f.File.OpenLog(p, 0)
	if err != nil {
		return false
	}
	defer src.Close()
	adapter, err := decode.ChooseFor(src, cmp.Or(o.Adapter, f.adapterOf(p)))
	if err != nil {
		return false
	}
	name := f.Path
	if p != nil {
		name = cmp.Or(p.Name, name)
	}
	t := decode.NewStream(src, name, adapter, &spec.Groups{})
	var rec ingest.Record
	var a spec.Action
	for read := 0; read < decode.MaxSearchBytes; read += rec.Size() {
		out, ok := t.Next(&rec, &a)
		if !ok || out.Verdict == adapters.Checked || a.Note.Kind != spec.NoNote && a.Server != spec.Nil {
			return ok
		}
	}
	return false
}

// Joined is [Paths] for a file that holds the logs of several servers, and that reports call by another name. It
// returns nil for any other file.
func Joined(path, called string, o *Options) (traces []*Trace, note string) {
	f := o.inspect(ingest.File{Path: path})
	o.noteOthers(f)
	if len(f.parts) == 0 || f.parts[0].Whole {
		return nil, ""
	}
	for _, p := range f.parts {
		p.File = called
	}
	traces, note, _ = o.planTogether([]file{f}) // it fails only for named servers
	return traces, note
}

// HasSections reports whether a file has the logs of several servers one after the other, as after `cat`. It reads only a
// sample of any other file, and none in which the first lines are not recognised.
func (s *Search) HasSections(in ingest.File) bool {
	if _, regular := in.Size(); !regular || s.Separate || len(s.Servers) > 0 {
		return false
	}
	src, err := in.Open(0)
	if err != nil {
		return false // its trace reports the error
	}
	defer src.Close()
	adapter, err := decode.Choose(src.Head(headLines), s.Adapter)
	if err != nil || src.NamesOrigins() {
		return false
	}
	sections, _ := roster.Sections(in, adapter, src)
	return len(sections) > 1
}
