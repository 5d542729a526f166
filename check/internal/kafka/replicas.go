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
	log.Broker, log.Aside = int32(broker(r.part)), asideOf(r.part.Path)
	for _, e := range r.judge.Copies[r.number].Listed {
		log.Listed = append(log.Listed, census.Epoch{Number: e.Epoch, Start: e.Start})
	}
	if high, isKnown := dir.High[r.part.Name]; isKnown && log.Aside != "stray" { // the checkpoint lists no stray log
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

// ofName returns the copies of a partition, and those of any other topic that once had its name.
func ofName(all []*copies, name string) (found []*copies) {
	at, _ := slices.BinarySearchFunc(all, name, func(c *copies, name string) int { return cmp.Compare(c.name, name) })
	for ; at < len(all) && all[at].name == name; at++ {
		found = append(found, all[at])
	}
	return found
}

// ofTopic returns those of some copies that may have a topic id. A crash may cost the file with it.
func ofTopic(all []*copies, topic string) []*copies {
	return lists.Filter(all, func(c *copies) bool { return c.topic == topic || c.topic == "" })
}

// heldIn returns the brokers' logs among some copies.
func (d *Data) heldIn(all ...*copies) (logs []census.Log) {
	for _, c := range all {
		if c.logs.Load() == nil { // they are set aside, or the trace of the brokers' logs checks them and has not yet come so far
			c.scanCurrent(d.known)
		}
		for _, h := range *c.logs.Load() {
			if isReplica(h.part) {
				logs = append(logs, h.Log)
			}
		}
	}
	return logs
}

// Logs is a [census.Disks].
func (d *Data) Logs(p *census.Partitions, brokers map[int32]*census.Broker) []census.Log {
	name := p.Names[0].String()
	namesakes := slices.Concat(ofName(d.all, name), ofName(d.aside, name))
	logs := d.heldIn(ofTopic(namesakes, p.TopicID)...)
	for _, id := range p.Replicas {
		isItsReplica := func(log census.Log) bool { return log.Broker == id && log.Aside == "" }
		read, registered := d.directories[strconv.Itoa(int(id))], cmp.Or(brokers[id], &census.Broker{}).Directories
		if slices.ContainsFunc(logs, isItsReplica) || len(read) < max(registered, 1) {
			continue
		}
		if !slices.ContainsFunc(read, func(dir *logdir.Dir) bool { return wasLeftOut(dir, name, d.heldIn(namesakes...)) }) {
			logs = append(logs, census.Log{Broker: id, Directory: read[0].Path, IsMissing: true})
		}
	}
	return logs
}

// wasLeftOut reports whether a log directory has or lists a partition that is not among the logs which were read under its name.
func wasLeftOut(dir *logdir.Dir, name string, read []census.Log) bool {
	if slices.ContainsFunc(read, func(log census.Log) bool { return log.Directory == dir.Path && log.Aside != "stray" }) {
		return false
	}
	_, isListed := dir.High[name]
	_, err := os.Stat(filepath.Join(dir.Path, name))
	return isListed || !os.IsNotExist(err)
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
		if asideOf(c.name) != "" { // it was given by itself, and its name is that of no partition
			continue
		}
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
	spansElection := func(log census.Log) bool {
		// A copy of the old disk has the records too, but has not led.
		hasLed := slices.ContainsFunc(log.Listed, func(e census.Epoch) bool { return uint64(e.Number) >= epoch })
		hasOlderRecords := len(log.Epochs) > 0 && int64(log.Epochs[0].Number) < int64(epoch)
		return int(log.Broker) == leader && hasLed && hasOlderRecords
	}
	return slices.ContainsFunc(ofTopic(ofName(d.all, partition), topic), func(c *copies) bool {
		return slices.ContainsFunc(d.known.elections[c.key()], wasEligible) && slices.ContainsFunc(d.heldIn(c), spansElection)
	})
}
