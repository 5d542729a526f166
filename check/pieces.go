package check

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/ingest"
)

// joinCuts replaces the pieces of a file that was cut by size by a temporary copy of the whole. Pieces that cannot be joined
// are not checked, and get a job that says so.
func (b *Batch) joinCuts(inputs []*input) []*input {
	var files []ingest.File
	for _, in := range inputs {
		if b.options.Servers[in.Name] == "" {
			files = append(files, in.file())
		}
	}
	for _, cut := range ingest.CutsAmong(files) {
		first, last := cut.Pieces[0].Path, cut.Pieces[len(cut.Pieces)-1].Path
		name := b.aliases.In(first) + ".." + filepath.Base(last)
		isPiece := func(in *input) bool { return slices.Contains(cut.Pieces, in.file()) }
		at := slices.IndexFunc(inputs, isPiece)
		found := inputs[at].found
		inputs = slices.DeleteFunc(slices.Clone(inputs), isPiece)

		whole, err := b.spool.create(filepath.Join(".cut"+strconv.Itoa(len(b.aliases)), filepath.Join("/", cut.Path)))
		if err == nil {
			err = cut.Join(whole)
		}
		if err != nil {
			b.Jobs = append(b.Jobs, &Job{Path: name, planned: find.Trace{Err: fmt.Errorf("%s: the pieces cannot be joined: %w", name, err)}})
			continue
		}
		b.aliases.Add(whole.Name(), name)
		b.note(name + ": these pieces were cut by size, so they are read as one file, and its lines are counted from the first piece")
		inputs = slices.Insert(inputs, at, &input{Source: Source{Name: name, Path: whole.Name()}, found: found})
	}
	return inputs
}
