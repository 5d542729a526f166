package check

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/disks"
	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// unpack replaces the archives among some inputs by their files.
func (b *Batch) unpack(inputs []*input) (all []*input) {
	inputs = b.joinCuts(inputs)
	b.search.Inspect(b.forSearch(inputs))
	for _, in := range inputs {
		if b.search.KindOf(in.file()) != find.Archive {
			all = append(all, in)
			continue
		}
		before := b.evidence.Inputs()
		members, err := b.members(in)
		if err == nil && len(members) == 0 && b.evidence.Inputs() == before {
			err = decode.AsUnknown(errors.New("the archive holds no logs"))
		}
		if err != nil {
			b.Jobs = append(b.Jobs, &Job{Path: in.Name, planned: find.Trace{Err: b.aliases.InError(fmt.Errorf("%s: %w", in.Name, err))}})
		}
		all = append(all, members...)
	}
	return all
}

// members returns the files of an archive that may be logs. After an error, it returns those that can be read.
func (b *Batch) members(in *input) (members []*input, err error) {
	a, err := ingest.OpenArchive(in.Path)
	b.archives = append(b.archives, a)
	for _, link := range a.Links {
		b.search.Skip(link, errors.New("it is a link to a file that the archive does not hold"))
	}
	if top := topOf(a); top != "" {
		b.tops = append(b.tops, b.aliases.In(top))
	}
	files := a.Files
	if slices.ContainsFunc(files, isOfDisk) {
		var failed error
		files, failed = b.extract(a, in.Name)
		err = cmp.Or(err, failed)
	}
	for _, f := range files {
		if !isResourceFork(f.Path) && (!metadatalog.Aside(f.Path) || find.IsPartition(f.Path)) {
			members = append(members, &input{Source: Source{Name: b.aliases.In(f.Path), Path: f.Path}, member: f, found: true})
		}
	}
	members = b.joinCuts(b.takeDisks(members))
	b.search.Inspect(b.forSearch(members))
	return slices.DeleteFunc(members, func(m *input) bool { return b.search.LeavesOut(m.file()) }), err
}

// topOf returns the folder that holds all files of an archive, with its last slash; or "".
func topOf(a *ingest.Archive) string {
	var paths []string
	for _, f := range a.Files {
		paths = append(paths, f.Path)
	}
	return logname.CommonFolder(paths)
}

// shortened prepares a note for the user. If it names several files of an archive, it names the archive only once.
func (b *Batch) shortened(note string) string {
	note = b.aliases.In(note)
	named := slices.DeleteFunc(slices.Clone(b.tops), func(top string) bool { return !strings.Contains(note, " "+top) })
	if len(named) != 1 || strings.Count(note, " "+named[0]) < 2 {
		return note
	}
	return strings.ReplaceAll(note, " "+named[0], " …/") + " (… is " + strings.TrimSuffix(named[0], string(filepath.Separator)) + ")"
}

func isOfDisk(f ingest.File) bool {
	size, _ := f.Size()
	name := filepath.Base(f.Path)
	isOfKafka := logdir.IsSegment(f.Path) || name == "meta.properties" || strings.Contains(name, "quorum-state")
	return isOfKafka || disks.MayOwn(f.Path, size)
}

// isResourceFork reports whether a file is one that macOS adds to an archive for each real one.
func isResourceFork(path string) bool { return strings.HasPrefix(filepath.Base(path), "._") }

// extract writes an archive into the temporary folder, because the readers of disks need real folders.
func (b *Batch) extract(a *ingest.Archive, name string) (files []ingest.File, err error) {
	root, err := b.spool.root()
	if err != nil {
		return nil, err
	}
	// A server may be named after its folder, and that may be the archive.
	folder := filepath.Join(root, ".archive"+strconv.Itoa(len(b.aliases)), logname.Server(strings.Trim(name, "<>"), true))
	b.aliases.Add(folder, name)
	err = a.Extract(folder)
	paths, _ := ingest.Expand([]string{folder}, find.IsPartition, metadatalog.Aside) // it fails for an empty folder
	for _, path := range paths {
		files = append(files, ingest.File{Path: path})
	}
	return files, err
}
