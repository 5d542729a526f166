package check

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Joined is [Plan] for a saved copy of standard input. It returns nil unless the file holds the logs of several
// servers. called is its name in reports. If the logs stay separate, note says so.
func Joined(path, called string, o Options) (jobs []*Job, note string) {
	parts := o.parts(path, called)
	if len(parts) == 0 || parts[0].Whole {
		return nil, ""
	}
	return o.joined(path, parts)
}

// parts lists the logs in a file whose lines say where they come from, as in `docker compose logs`. It skips logs
// that no adapter reads.
func (o *Options) parts(path, called string) []*ingest.Part {
	info, err := os.Stat(path)
	if o.Separate || isAddress(path) || err != nil || !info.Mode().IsRegular() {
		return nil
	}
	parts := slices.DeleteFunc(ingest.Parts(path), func(p *ingest.Part) bool { return !o.reads(path, p) })
	for _, p := range parts {
		p.File, p.Whole = called, len(parts) == 1 && !o.prefixHinders(path, p)
	}
	nameParts(parts, false)
	return parts
}

// nameParts is [ingest.NameParts], but a part that came from a file gets the name that the file would give it.
func nameParts(parts []*ingest.Part, short bool) {
	if len(parts) == 0 || parts[0].Path() == "" {
		ingest.NameParts(parts, short)
		return
	}
	for _, p := range parts {
		namesake := func(other *ingest.Part) bool {
			return base(other.Path()) == base(p.Path()) && filepath.Dir(other.Path()) != filepath.Dir(p.Path())
		}
		p.Name = nameOf(p.Path(), !slices.ContainsFunc(parts, namesake))
	}
}

// joined plans the logs in one file like separate files. If they stay separate, note says so.
func (o *Options) joined(path string, parts []*ingest.Part) (jobs []*Job, note string) {
	jobs = o.planParts(path, parts)
	if len(jobs) > 1 {
		nameParts(parts, true) // the lines may use a shorter name than the prefix does
		if short := o.planParts(path, parts); len(short) < len(jobs) {
			jobs = short
		}
	}
	if len(jobs) < len(parts) || len(parts) == 1 {
		return jobs, ""
	}
	return jobs, fmt.Sprintf("%s holds %d logs that do not seem to belong to one cluster; if they do, save each to a file and name its server with --node NAME=FILE",
		parts[0].File, len(parts))
}

// planParts groups the logs of a joined file into jobs.
func (o *Options) planParts(path string, parts []*ingest.Part) (jobs []*Job) {
	logs := map[string][]*serverLog{}
	var names []string
	for _, p := range parts {
		named := *p // a copy, because the parts may be renamed
		g := previewPart(path, &named, p.Name, o.Adapter)
		if g.err != nil {
			continue
		}
		name := g.adapter.Name
		if logs[name] == nil {
			names = append(names, name)
		}
		logs[name] = append(logs[name], newLog(p.Name, []*preview{g}))
	}
	for _, name := range names {
		found, _ := clusters(logs[name], false)
		for _, cluster := range found {
			jobs = append(jobs, &Job{logs: cluster})
		}
		clusterOf := byLog(found)
		for _, l := range logs[name] {
			if clusterOf[l.preview] == nil {
				jobs = append(jobs, &Job{logs: []*serverLog{l}})
			}
		}
	}
	return jobs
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

// prefixHinders reports whether the only log in a file is understood only without its prefix.
// Many adapters skip a prefix by themselves.
func (o *Options) prefixHinders(path string, p *ingest.Part) bool {
	return !o.understands(path, nil) && o.understands(path, p)
}

// understands reports whether the beginning of a log has a step or a note of some server.
func (o *Options) understands(path string, p *ingest.Part) bool {
	src, err := openPart(path, p, 0)
	if err != nil {
		return false
	}
	t, err := newTrace(src, path, o.Adapter)
	if err != nil {
		return false
	}
	defer t.Close()
	var rec ingest.Record
	var a spec.Action
	for read := 0; read < maxSearchBytes; read += len(rec.Data) + 1 {
		out, ok := t.Next(&rec, &a)
		if !ok || out.Verdict == adapters.Checked || a.Note.Kind != spec.NoNote && a.Server != spec.Nil {
			return ok
		}
	}
	return false
}
