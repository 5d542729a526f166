package metadatalog

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/internal/dumps"
	"github.com/tracecheck/tracecheck/internal/hidden"
)

// A Folder is the metadata log of one node: its folder, a single file of that, or what a tool has printed of it.
type Folder struct {
	Path    string
	More    []string // further files, if Path is a single file
	Node    string   // its node.id, or else the name of its folder
	Cluster string   // cluster.id; empty if it is unknown
	Address string   // the address of the running quorum that it was copied from; empty for a disk

	directory string           // directory.id; empty if it is unknown
	segments  []file           // by their first offset
	snapshots []file           // by their end offset
	epochs    []listed         // from leader-epoch-checkpoint
	state     string           // what quorum-state holds; empty if there is none
	text      *ingest.File     // AnswersFile, or the output of one of Kafka's tools; nil if there is neither
	sections  []*dumps.Section // of text, if that is a dump
	dump      *dump            // in place of both, once a feed has arranged them
	topics    []topicProof
	diverged  *Folder // of a running quorum: what was fetched after a leader contradicted this copy; usually nil
	whole     bool    // a node's complete folder, so a missing snapshot is really missing

	quorumState
}

type quorumState = hidden.QuorumState

// AnswersFile is in the copy of a running quorum. It has the controllers' answers, as kafka-metadata-quorum prints them.
const AnswersFile = "describe.txt"

// file is a segment, which begins at offset, or a snapshot, which ends there.
type file struct {
	path          string
	offset, epoch int64
	fetched       []byte // its content if it is on no disk; otherwise nil
}

func (f file) open() (io.ReadCloser, error) {
	if f.fetched != nil {
		return io.NopCloser(bytes.NewReader(f.fetched)), nil
	}
	return os.Open(f.path)
}

// isGone reports whether a running node has removed the file since its folder was listed.
func (f file) isGone() bool {
	_, err := os.Lstat(f.path)
	return f.fetched == nil && os.IsNotExist(err)
}

// Mirrored is the Node of a folder that was copied from a running quorum.
const Mirrored = "leader"

// listed is a line of leader-epoch-checkpoint.
type listed struct{ epoch, start int64 }

var (
	segmentName  = regexp.MustCompile(`^(\d{20})\.log$`)
	snapshotName = regexp.MustCompile(`^(\d{20})-(\d{10})\.checkpoint$`)
)

// Is reports whether a path is the folder of a metadata log, or one of its files.
func Is(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	if !info.IsDir() {
		name := filepath.Base(path)
		switch {
		case !info.Mode().IsRegular():
			return false
		case segmentName.MatchString(name):
			return isMetadata(path)
		}
		return snapshotName.MatchString(name) || isState(path, info.Size())
	}
	if strings.HasPrefix(filepath.Base(filepath.Clean(path)), "__cluster_metadata-") {
		return true
	}
	found, _ := filepath.Glob(filepath.Join(path, strings.Repeat("[0-9]", 20)+".log"))
	if len(found) == 0 {
		return false
	}
	_, err = os.Stat(filepath.Join(path, "quorum-state"))
	return err == nil
}

// aside are the files that Kafka keeps beside the metadata log.
var aside = []string{
	"meta.properties", "bootstrap.checkpoint", "cleaner-offset-checkpoint", "log-start-offset-checkpoint",
	"recovery-point-offset-checkpoint", "replication-offset-checkpoint",
	"partition.metadata", "leader-epoch-checkpoint",
}

// besideSegment matches the index files and leftovers of a segment.
var besideSegment = regexp.MustCompile(`^\d{20}\.(index|timeindex|txnindex|snapshot|log\.(deleted|cleaned|swap))$`)

// deletedPartition matches a folder that the broker is about to remove, file by file.
var deletedPartition = regexp.MustCompile(`-\d+\.[0-9a-f]{32}-delete$`)

// Aside reports whether a path in a data folder is Kafka's, but not part of the metadata log.
func Aside(path string) bool {
	name := strings.TrimSuffix(filepath.Base(path), ".tmp") // a broker writes a checkpoint under that name, and renames it
	if slices.Contains(aside, name) || besideSegment.MatchString(name) || deletedPartition.MatchString(name) {
		return true
	}
	_, err := os.Stat(filepath.Join(path, "partition.metadata"))
	return err == nil && !Is(path)
}

// Look lists a folder, or the given files of one folder. It opens no segments.
func Look(path string, more ...string) (*Folder, error) {
	f := &Folder{Path: path, More: more}
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	dir := filepath.Dir(path)
	var names []string
	for _, file := range append([]string{path}, more...) {
		names = append(names, filepath.Base(file))
	}
	if info.IsDir() {
		dir, names = path, nil
		entries, err := os.ReadDir(path)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			names = append(names, e.Name())
		}
	}
	for _, name := range names {
		at := filepath.Join(dir, name)
		if m := segmentName.FindStringSubmatch(name); m != nil {
			f.segments = append(f.segments, file{path: at, offset: number(m[1])})
		} else if m := snapshotName.FindStringSubmatch(name); m != nil {
			f.snapshots = append(f.snapshots, file{path: at, offset: number(m[1]), epoch: number(m[2])})
		} else if name == "leader-epoch-checkpoint" {
			if f.epochs, err = epochs(at); err != nil {
				return nil, err
			}
		} else if name == "quorum-state" || !info.IsDir() && isState(at, info.Size()) {
			text, err := os.ReadFile(at)
			if err != nil {
				return nil, err
			}
			f.state, f.whole = strings.Join(strings.Fields(string(text)), " "), info.IsDir()
			f.keepLeader()
		} else if name == AnswersFile {
			f.text = &ingest.File{Path: at}
		} else if name == "partition.metadata" {
			f.whole = true
		}
	}
	byOffset := func(a, b file) int { return int(a.offset - b.offset) }
	slices.SortFunc(f.segments, byOffset)
	slices.SortFunc(f.snapshots, byOffset)
	if len(f.segments)+len(f.snapshots) == 0 && f.text == nil && f.state == "" {
		return nil, f.errNoLog()
	}
	f.name(dir)
	switch {
	case f.Node == Mirrored && info.IsDir():
		f.diverged, err = divergedFrom(dir)
	case f.whole:
		f.topics = topicDirectories(filepath.Join(dir, ".."))
	}
	return f, err
}

func (f *Folder) errNoLog() error {
	return fmt.Errorf("%s: holds no segment and no snapshot of a metadata log", f.Path)
}

// HasOnlyState reports whether quorum-state is all that there is of a node.
func (f *Folder) HasOnlyState() bool { return f.state != "" && len(f.segments)+len(f.snapshots) == 0 }

// divergedName is the name of the folders that continue the copy of a running quorum. They are numbered from 1.
const divergedName = "diverged-%d"

// copyOf returns the folder with the whole copy of a running quorum that a metadata log may be a part of, and which part.
func copyOf(dir string) (root string, part int) {
	root = filepath.Join(dir, "..")
	if _, err := fmt.Sscanf(filepath.Base(root), divergedName, &part); err == nil {
		root = filepath.Join(root, "..")
	}
	return root, part
}

// divergedFrom returns the part that follows one, or nil.
func divergedFrom(dir string) (*Folder, error) {
	root, part := copyOf(dir)
	next := filepath.Join(root, fmt.Sprintf(divergedName, part+1), filepath.Base(dir))
	if !Is(next) {
		return nil, nil
	}
	return Look(next)
}

// Includes reports whether the folder at a path is read as a part of this one.
func (f *Folder) Includes(path string) bool {
	return f.diverged != nil && (f.diverged.Path == filepath.Clean(path) || f.diverged.Includes(path))
}

func number(digits string) int64 {
	n, _ := strconv.ParseInt(digits, 10, 64) // Kafka's offsets always fit
	return n
}

// name reads the node and the cluster from meta.properties in the parent folder.
func (f *Folder) name(dir string) {
	if whole, err := filepath.Abs(dir); err == nil {
		dir = whole
	}
	above := logdir.Open(filepath.Dir(dir))
	if f.HasOnlyState() && !strings.HasPrefix(filepath.Base(dir), "__cluster_metadata-") { // it was copied out of its folder
		above = logdir.Open(dir)
		if name := filepath.Base(f.Path); name != "quorum-state" {
			above.Node = name
		}
	}
	f.Node, f.Cluster, f.Address = above.Node, above.Cluster, above.Address
	f.directory = above.ID
	root, _ := copyOf(dir)
	answers := filepath.Join(root, filepath.Base(dir), AnswersFile)
	if _, err := os.Stat(answers); f.Address != "" || err == nil && !f.whole {
		f.Node, f.Cluster = Mirrored, clusterIn(ingest.File{Path: answers})
		f.Address = cmp.Or(logdir.Open(root).Address, f.Path)
	}
	f.Node = strings.Map(func(r rune) rune {
		if r == ' ' || r == ':' {
			return '_'
		}
		return r
	}, f.Node)
}

// epochs reads the "EPOCH OFFSET" lines of leader-epoch-checkpoint, and skips all others.
func epochs(path string) (list []listed, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	lines := bufio.NewScanner(bytes.NewReader(text))
	for lines.Scan() {
		if fields := strings.Fields(lines.Text()); len(fields) == 2 {
			epoch, err1 := strconv.ParseInt(fields[0], 10, 64)
			start, err2 := strconv.ParseInt(fields[1], 10, 64)
			if err1 == nil && err2 == nil && epoch >= 0 && start >= 0 {
				list = append(list, listed{epoch, start})
			}
		}
	}
	return list, nil
}
