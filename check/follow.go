package check

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/check/internal/live"
	"github.com/tracecheck/tracecheck/check/internal/pipe"
	"github.com/tracecheck/tracecheck/report"
)

// takeLive takes the inputs of the live job out of a list. The job is nil if there are none. A long log in a fast pipe is
// none either: it is read as a file is, in one pass.
func (b *Batch) takeLive(inputs []*input) (job *live.Job, rest []*input, err error) {
	isLive := func(in *input) bool {
		return in.pipe != nil && !in.pipe.Streamed || in.Live && in.pipe == nil && in.Open == nil
	}
	if !slices.ContainsFunc(inputs, isLive) {
		return nil, inputs, nil
	}
	var followed []live.Folder
	for _, s := range b.sources {
		if s.Live {
			followed = append(followed, live.Folder{Path: s.Path, Except: s.Except})
		}
	}
	var growing []*input
	for _, in := range inputs {
		if in.folder != "" && slices.ContainsFunc(followed, func(f live.Folder) bool { return f.Excepts(in.Path) }) {
			continue
		}
		grows, err := b.hasLines(in)
		switch {
		case err != nil:
			return nil, nil, err
		case grows:
			growing = append(growing, in)
		default:
			rest = append(rest, in)
		}
	}
	return b.liveJob(growing, rest, followed), rest, nil
}

// liveJob returns nil if there is nothing to follow. rest are the inputs that get jobs of their own.
func (b *Batch) liveJob(inputs, rest []*input, folders []live.Folder) *live.Job {
	var growing []*live.Input
	for _, in := range inputs {
		growing = append(growing, &live.Input{Name: in.Name, Path: in.Path, Live: in.Live, Pipe: in.pipe, Folder: in.folder})
	}
	for _, in := range rest {
		if in.Open == nil {
			growing = append(growing, &live.Input{Name: in.Name, Path: in.Path, Whole: true})
		}
	}
	return live.New(growing, folders, b.Files, live.FileChecks{
		Acquit: func(path string, r *report.Report) { (&Job{Path: path}).Acquit(r) },
		Recheck: func(ctx context.Context, o Options, watch func(Pass)) ([]Result, error) {
			o.Prompt, o.Serial = false, true
			copies := newBatch(o)
			copies.aliases = b.aliases
			return copies.runCopies(ctx, inputs, watch)
		},
	})
}

// hasLines reports whether an input can be checked line by line. It stops following a file that cannot grow.
func (b *Batch) hasLines(in *input) (bool, error) {
	if in.pipe != nil || in.Open != nil {
		return in.pipe != nil, nil
	}
	if find.IsPartition(in.Path) {
		if in.Live && in.folder == "" {
			return false, OptionError{Err: fmt.Errorf("--follow: %s is not a log of lines", in.Name)}
		}
		return false, nil
	}
	head, err := acrossRotation(in.Live, func() ([]byte, error) { return pipe.HeadOf(in.Path) })
	if in.Live && errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	if err != nil {
		return false, nil // its own job reports the error
	}
	in.Live = in.Live && !pipe.Compressed(head)
	if !pipe.HasLines(head, judgeOf(&b.options)) {
		return false, nil
	}
	if b.search.HasSections(in.file()) {
		if in.Live {
			b.note(in.Name + " has the logs of several servers one after the other, so it is checked as it is, and not followed")
		}
		return false, nil
	}
	return true, nil
}

// acrossRotation looks at a path. If it is followed, and no file is there, it tries again for two seconds: that is normal
// in the middle of a rotation.
func acrossRotation[T any](followed bool, look func() (T, error)) (T, error) {
	for try := 0; ; try++ {
		seen, err := look()
		if !followed || !errors.Is(err, fs.ErrNotExist) || try == 20 {
			return seen, err
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// runCopies checks files, and the copies of pipes that have ended.
func (b *Batch) runCopies(ctx context.Context, inputs []*input, watch func(Pass)) (all []Result, err error) {
	for _, in := range inputs {
		if in.pipe != nil {
			b.useCopy(in)
		}
	}
	if err := b.planFiles(inputs); err != nil {
		return nil, err
	}
	b.attachEvidence()
	b.attachHistories()
	for results, err := range b.Run(ctx, watch) {
		if err != nil {
			return nil, err
		}
		all = append(all, results...)
	}
	return all, nil
}
