package check

import (
	"os"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Joined is [Plan] for a saved copy of standard input. It returns nil unless the file holds the logs of several
// servers. called is its name in reports.
func Joined(path, called string, o Options) []*Job { return o.joined(path, called) }

// joined splits a file with the logs of several servers, as `docker compose logs` prints them, and plans them like
// separate files. It skips logs that no adapter reads. It returns nil if the file needs no splitting.
func (o *Options) joined(path, called string) (jobs []*Job) {
	info, err := os.Stat(path)
	if o.Separate || len(o.Servers) > 0 || isAddress(path) || err != nil || !info.Mode().IsRegular() {
		return nil
	}
	parts := slices.DeleteFunc(ingest.Parts(path), func(p *ingest.Part) bool { return !o.reads(path, p) })
	if len(parts) == 0 || len(parts) == 1 && !o.prefixHinders(path, parts[0]) {
		return nil
	}
	for _, p := range parts {
		p.File = called
	}
	for _, short := range []bool{false, true} { // the lines may use a shorter name than the prefix does
		ingest.NameParts(parts, short)
		var together bool
		if jobs, together = o.planParts(path, parts); together {
			return jobs
		}
	}
	ingest.NameParts(parts, false)
	jobs, _ = o.planParts(path, parts)
	return jobs
}

// planParts groups the logs of a joined file into jobs. together reports whether any of them form a cluster.
func (o *Options) planParts(path string, parts []*ingest.Part) (jobs []*Job, together bool) {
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
		cluster, _ := oneCluster(logs[name], false)
		if len(cluster) > 0 {
			jobs, together = append(jobs, &Job{logs: cluster}), true
		}
		for _, l := range logs[name] {
			if !slices.Contains(cluster, l) {
				jobs = append(jobs, &Job{logs: []*serverLog{l}})
			}
		}
	}
	return jobs, together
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
