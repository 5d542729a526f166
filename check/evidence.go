package check

import (
	"context"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/datacheck"
	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/check/internal/pipe"
	"github.com/tracecheck/tracecheck/check/internal/structure"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/ingest/disks"
	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// Data folders, backups and status output are evidence of what the servers hold. They are taken out of the inputs before
// the logs are grouped, and are checked after the logs of their cluster.

// readsEvidence reports whether anything but logs is looked for.
func readsEvidence(o *Options) bool { return !o.OnlyLogs && !o.DecodeOnly && o.Spec == nil }

// showsLines reports whether findings may be shown among the lines of their files, by --context or on the page.
func showsLines(o Options) bool { return o.Prompt || o.Serial }

// takeDisks moves the files of data folders, and backups, from some inputs to the evidence.
func (b *Batch) takeDisks(inputs []*input) []*input {
	if !readsEvidence(&b.options) {
		return inputs
	}
	var folders []string
	inputs = slices.DeleteFunc(slices.Clone(inputs), func(in *input) bool {
		if in.pipe != nil || in.Open != nil || in.isCalledLog() && b.search.KindOf(in.file()).Recognised() {
			return false
		}
		disk, layout := disks.Locate(in.Path)
		if disk != "" && in.folder != "" { // its server runs
			b.search.Skip(in.Path, nil)
		} else if disk != "" {
			b.evidence.AddDisk(disk, layout, b.takeName(disk))
			folders = append(folders, disk)
		}
		return disk != ""
	})
	// A server keeps more in its data folder, such as its id and its gossip. It may keep its log there too.
	return slices.DeleteFunc(inputs, func(in *input) bool {
		inFolder := slices.ContainsFunc(folders, func(folder string) bool { return isBelow(in.Path, folder) })
		if !in.found || !inFolder || in.isCalledLog() || b.search.KindOf(in.file()) != find.Unrecognised {
			return false
		}
		if b.options.ListSkipped {
			b.search.Skip(in.Path, nil)
		}
		return true
	})
}

// takeName returns the name that [Options.Servers] gives to a disk, which is then no log's.
func (b *Batch) takeName(disk string) string {
	for path, name := range b.options.Servers {
		if filepath.Clean(path) == disk {
			delete(b.options.Servers, path)
			return name
		}
	}
	return ""
}

// takeEvidence moves all that is no log from some finished files to the batch. Their structure says what they are.
func (b *Batch) takeEvidence(inputs []*input) []*input {
	var histories, unread []*input
	inputs = slices.DeleteFunc(b.takeJournals(b.withoutHuntedServers(inputs)), func(in *input) bool {
		is := b.search.StructureOf(in.file())
		switch is.Kind {
		case structure.Status:
			b.evidence.AddStatus(in.file(), is.System)
		case structure.Database:
			return b.takeDatabase(in)
		case structure.History:
			histories = append(histories, in)
		case structure.Unread:
			unread = append(unread, in)
		default:
			return false
		}
		return !is.AlsoLog
	})
	taken := b.takeHistories(histories, inputs, unread)
	return b.withoutSpare(b.explainUnread(unread, b.withoutTestFiles(taken, b.takeSpoilt(inputs))))
}

// takeDatabase takes a snapshot that is compressed or lies in an archive, and reports whether it has. The readers of disks
// need a real file, so it is unpacked into the temporary folder.
func (b *Batch) takeDatabase(in *input) bool {
	if head, err := pipe.HeadOf(in.Path); in.member.Path == "" && (err != nil || !pipe.Compressed(head)) {
		return false // takeDisks has not known it
	}
	path, err := b.unpacked(in)
	switch disk, layout := disks.Locate(path); {
	case err != nil:
		b.evidence.AddUnreadable(systems.Etcd, in.Path, err.Error())
	case disk == path:
		b.aliases.Add(path, in.Name)
		b.evidence.AddDisk(path, layout, b.takeName(filepath.Clean(in.Name)))
	case disk != "":
		b.evidence.AddUnreadable(systems.HashicorpRaft, in.Path, "the files of a data directory cannot be read one by one; unpack them, or put the whole directory into an archive")
	default:
		return false
	}
	return true
}

// unpacked copies a file without its compression, and without the extension that names that.
func (b *Batch) unpacked(in *input) (path string, err error) {
	from, err := in.file().Unpacked()
	if err != nil {
		return "", err
	}
	defer from.Close()
	name := in.Name
	if extension := filepath.Ext(name); slices.Contains([]string{".gz", ".xz", ".zst", ".bz2"}, extension) {
		name = strings.TrimSuffix(name, extension)
	}
	to, err := b.spool.create(filepath.Join(".unpacked", filepath.Join(string(filepath.Separator), name)))
	if err != nil {
		return "", err
	}
	_, err = io.Copy(to, from)
	return to.Name(), err
}

// takeSpoilt accounts for the files that cannot be read and stand where evidence would: n3.db beside n1.db and n2.db.
func (b *Batch) takeSpoilt(inputs []*input) []*input {
	inputs = slices.DeleteFunc(inputs, func(in *input) bool {
		return !in.isCalledLog() && b.search.MayBeSpoilt(in.file()) && b.addSpoilt(in.Path, b.search.IsNoText(in.file()))
	})
	b.search.Unskip(func(path string) bool { return b.addSpoilt(path, false) })
	return inputs
}

// addSpoilt gives a file to the evidence that is named like it, and reports whether there is any. For one without any text it
// is enough to have the same folder and extension.
func (b *Batch) addSpoilt(path string, noText bool) bool {
	name := b.aliases.In(path)
	isLike := func(other string) bool {
		other = b.aliases.In(other)
		beside := filepath.Dir(other) == filepath.Dir(name) && filepath.Ext(logname.Base(other)) == filepath.Ext(logname.Base(name))
		return other != name && (logname.Unnumbered(other) == logname.Unnumbered(name) || noText && beside && filepath.Ext(name) != "")
	}
	for _, e := range b.evidence.List {
		if at := slices.IndexFunc(e.Paths(), isLike); at >= 0 {
			b.evidence.AddUnreadable(e.System, path, "it is named like "+filepath.Base(b.aliases.In(e.Paths()[at]))+", but cannot be read as that is")
			return true
		}
	}
	for _, h := range b.histories {
		if h.Log.Path == "" && slices.ContainsFunc(h.Paths(), isLike) {
			h.AddUnreadable(path)
			return true
		}
	}
	return false
}

// attachEvidence gives the evidence of each cluster to the job of its logs, if there is exactly one. Otherwise it gets a
// job of its own, which comes before a live one.
func (b *Batch) attachEvidence() {
	b.evidence.Divide()
	for _, e := range b.evidence.List {
		jobs := slices.DeleteFunc(slices.Clone(b.Jobs), func(j *Job) bool {
			ofAnother := j.isOutside(e.Cluster) || !e.MayGoWith(j.found().LogPaths()...)
			return j.found().AdapterName() != e.System.Adapter() || j.planned.ServerData != nil || ofAnother
		})
		if len(jobs) != 1 || b.options.Separate {
			jobs = []*Job{{aliases: b.aliases}}
			b.Jobs = append(b.Jobs, jobs[0])
		}
		jobs[0].planned.ServerData, jobs[0].batch = e, b
	}
}

// checkData returns the part of what the servers hold, if the job has any.
func (j *Job) checkData(ctx context.Context, o Options) []verdict.Part {
	if j.planned.ServerData == nil {
		return nil
	}
	progress := func(read, total int64) bool {
		if j.batch.Comparing != nil {
			j.batch.Comparing(read, total)
		}
		return ctx.Err() == nil
	}
	rules := slices.DeleteFunc(slices.Concat(replay.Rules(), adapters.AlarmRules), func(rule *spec.Rule) bool { return replay.Hides(o.Options, rule) })
	return []verdict.Part{j.planned.ServerData.Check(datacheck.Options{Rules: rules, UserName: j.aliases.In, Alone: !j.found().HasLogs(), Progress: progress, Around: showsLines(o)})}
}
