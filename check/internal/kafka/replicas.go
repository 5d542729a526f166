package kafka

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file says what each replica holds on its disk. Package census compares them.

// A held is the log that a scan has found in a copy.
type held struct {
	census.Log
	part *logdir.Partition
}

func (r *copyReader) held() held {
	log, dir := r.log, r.part.Dir
	log.Directory, log.StoppedCleanly, log.IsDamaged = dir.Path, dir.Clean, r.damaged != nil
	if high, isKnown := dir.High[r.part.Name]; isKnown {
		log.High = &high
	}
	if log.Epochs == nil && len(r.part.Segments) > 0 { // retention leaves an empty segment at the end offset
		log.End = r.part.Segments[0].Offset
	}
	return held{log, r.part}
}

// isReplica reports whether a copy is all that a known broker has on its disk.
func isReplica(part *logdir.Partition) bool {
	return part.Whole && !part.Printed && broker(part) >= 0
}

// named returns the copies of a partition, without those of another topic that once had its name.
func (d *Data) named(name, topic string) (found []*copies) {
	at, _ := slices.BinarySearchFunc(d.all, name, func(c *copies, name string) int { return cmp.Compare(c.name, name) })
	for ; at < len(d.all) && d.all[at].name == name; at++ {
		if c := d.all[at]; c.topic == topic || c.topic == "" { // a crash may cost the file with the id
			found = append(found, c)
		}
	}
	return found
}

// heldBy returns a broker's logs among some copies.
func (d *Data) heldBy(id int, all ...*copies) (logs []held) {
	for _, c := range all {
		if c.logs.Load() == nil { // the trace of the brokers' logs checks them, and has not yet come so far
			c.scanCurrent(d.known)
		}
		logs = append(logs, lists.Filter(*c.logs.Load(), func(h held) bool { return isReplica(h.part) && broker(h.part) == id })...)
	}
	return logs
}

// Logs is a [census.Disks].
func (d *Data) Logs(p *census.Partitions, id int32, directories int) []census.Log {
	name := p.Names[0].String()
	if logs := d.heldBy(int(id), d.named(name, p.TopicID)...); logs != nil {
		return lists.Map(logs, func(h held) census.Log { return h.Log })
	}
	wasLeftOut := func(dir *logdir.Dir) bool {
		_, isListed := dir.High[name]
		_, err := os.Stat(filepath.Join(dir.Path, name))
		return isListed || !os.IsNotExist(err)
	}
	read := d.directories[strconv.Itoa(int(id))]
	if len(read) < max(directories, 1) || slices.ContainsFunc(read, wasLeftOut) {
		return nil
	}
	return []census.Log{{Directory: read[0].Path, IsMissing: true}}
}

func (d *Data) addDirectory(dir *logdir.Dir) {
	known := d.directories[dir.Node]
	if !slices.ContainsFunc(known, func(other *logdir.Dir) bool { return other.Path == dir.Path }) {
		d.directories = lists.With(d.directories, dir.Node, append(known, dir))
	}
}

// AddFormatted adds a log directory that holds no log yet.
func (d *Data) AddFormatted(dir *logdir.Dir) {
	d.addDirectory(dir)
	d.Formatted = append(d.Formatted, dir)
}

// Partitions yields those on the disks, for [census.WithoutMetadata].
func (d *Data) Partitions(yield func(*census.Partitions) bool) {
	for _, c := range d.all {
		ids := lists.Map(lists.Filter(c.parts, isReplica), func(part *logdir.Partition) int32 { return int32(broker(part)) })
		slices.Sort(ids)
		p := &census.Partitions{TopicID: c.topic, Replicas: slices.Compact(ids)}
		p.Add(census.Name{Topic: topicOf(c.name), Number: c.key().number})
		if !yield(p) {
			return
		}
	}
}

// HasKept reports whether an eligible replica began to lead an epoch with older records on its disk.
func (d *Data) HasKept(partition, topic string, leader int, epoch uint64) bool {
	wasEligible := func(e election) bool { return e.epoch == epoch && slices.Contains(e.eligible, leader) }
	spansElection := func(h held) bool {
		hasLed := false // a copy of the old disk has the records too
		h.part.Epochs(func(listed, _ int64) { hasLed = hasLed || uint64(listed) >= epoch })
		return hasLed && len(h.Epochs) > 0 && int64(h.Epochs[0].Number) < int64(epoch)
	}
	return slices.ContainsFunc(d.named(partition, topic), func(c *copies) bool {
		return slices.ContainsFunc(d.known.elections[c.key()], wasEligible) && slices.ContainsFunc(d.heldBy(leader, c), spansElection)
	})
}
