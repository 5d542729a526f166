package logdir

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Partition is a broker's copy of a partition: its folder, or some segments of it.
type Partition struct {
	Path  string // of the folder, or of the only segment
	Name  string // "orders-3"
	Topic string // the topic's id, which changes if the topic is created again; empty if unknown
	Dir   *Dir   // its log.dir

	Segments  []File // by their first offsets
	snapshots []File
	Whole     bool // all that the broker has is here, and not some files
	Printed   bool // it is read from the output of kafka-dump-log
}

// File is a file that belongs to an offset.
type File struct {
	Path   string
	Offset int64

	printed []printedBatch // of a segment in a dump
}

var (
	partitionName = regexp.MustCompile(`^[a-zA-Z0-9._-]+-\d+$`)
	segmentName   = regexp.MustCompile(`^(\d{20})\.log$`)
	snapshotName  = regexp.MustCompile(`^(\d{20})\.snapshot$`)
)

// Is reports whether a path is a partition's folder. Folders that are being deleted or moved do not count.
func Is(path string) bool {
	if !partitionName.MatchString(filepath.Base(path)) {
		return false
	}
	if _, err := os.Stat(filepath.Join(path, "partition.metadata")); err == nil {
		return true
	}
	found, _ := filepath.Glob(filepath.Join(path, strings.Repeat("[0-9]", 20)+".log"))
	return len(found) > 0
}

// IsSegment reports whether a path has the name of a segment.
func IsSegment(path string) bool { return segmentName.MatchString(filepath.Base(path)) }

// Look lists what the folder of a partition holds.
func Look(path string, dir *Dir) (*Partition, error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, err
	}
	p := &Partition{Path: path, Name: filepath.Base(path), Dir: dir, Whole: true}
	for _, e := range entries {
		p.add(filepath.Join(path, e.Name()))
	}
	p.sort()
	p.Topic = topicID(path)
	return p, nil
}

// Some takes segments of one folder together.
func Some(paths ...string) *Partition {
	folder := filepath.Dir(paths[0])
	if whole, err := filepath.Abs(folder); err == nil {
		folder = whole
	}
	p := &Partition{Path: paths[0], Name: filepath.Base(folder), Dir: Open(filepath.Dir(folder)), Topic: topicID(folder)}
	if !partitionName.MatchString(p.Name) {
		p.Name = filepath.Dir(paths[0]) + "/?" // it must not be compared with any other
	}
	for _, path := range paths {
		p.add(path)
	}
	p.sort()
	return p
}

func (p *Partition) add(path string) {
	name := filepath.Base(path)
	if m := segmentName.FindStringSubmatch(name); m != nil {
		p.Segments = append(p.Segments, File{Path: path, Offset: number(m[1])})
	} else if m := snapshotName.FindStringSubmatch(name); m != nil {
		p.snapshots = append(p.snapshots, File{Path: path, Offset: number(m[1])})
	}
}

func (p *Partition) sort() {
	byOffset := func(a, b File) int { return int(min(1, max(-1, a.Offset-b.Offset))) }
	slices.SortFunc(p.Segments, byOffset)
	slices.SortFunc(p.snapshots, byOffset)
}

func number(digits string) int64 {
	n, _ := strconv.ParseInt(digits, 10, 64) // 0 where it is beyond: there is no such file of Kafka's
	return n
}

// topicID reads the topic's id from partition.metadata.
func topicID(folder string) string {
	text, _ := os.ReadFile(filepath.Join(folder, "partition.metadata")) // older versions have none
	_, id, _ := strings.Cut(string(text), "topic_id:")
	return strings.TrimSpace(id)
}

// Segment returns the segment that holds an offset.
func (p *Partition) Segment(offset int64) string {
	i, found := slices.BinarySearchFunc(p.Segments, offset, func(f File, offset int64) int { return int(min(1, max(-1, f.Offset-offset))) })
	if !found {
		i--
	}
	if i < 0 {
		return p.Path
	}
	return p.Segments[i].Path
}

// Epochs reads leader-epoch-checkpoint: a version, a count, and a line for each epoch. Each gets the epoch and its first offset.
func (p *Partition) Epochs(each func(epoch, start int64)) {
	if !p.Whole {
		return
	}
	text, _ := os.ReadFile(filepath.Join(p.Path, "leader-epoch-checkpoint"))
	for line := range strings.Lines(string(text)) {
		var epoch, start int64
		if n, _ := fmt.Sscanf(line, "%d %d\n", &epoch, &start); n == 2 && epoch >= 0 && epoch < 1<<31 && start >= 0 {
			each(epoch, start)
		}
	}
}

// Closed reports whether the broker wrote down its producers when the log ended at an offset, as it does when it is shut down in
// an orderly way.
func (p *Partition) Closed(end int64) bool {
	n, s := len(p.snapshots), len(p.Segments)
	return n > 0 && s > 0 && p.snapshots[n-1].Offset == end && end > p.Segments[s-1].Offset
}
