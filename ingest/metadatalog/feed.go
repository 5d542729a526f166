package metadatalog

import (
	"io"
	"sort"
	"sync"
)

// Feed reads the folders of the nodes of one cluster side by side, by offset. It implements [ingest.Feed].
type Feed struct {
	nodes []*node

	current *chunk // the rows that Next returns
	taken   int    // how many of them it has returned
	coming  *chunk // the rows after them, which another goroutine reads meanwhile
	filling sync.WaitGroup
}

// Open returns a feed over the folders of one cluster, one per node. The dumps of a node may be several with its name.
func Open(folders []*Folder) *Feed {
	f := &Feed{current: new(chunk)}
	for i, folder := range arranged(folders) {
		f.nodes = append(f.nodes, newNode(folder, i))
	}
	return f
}

// earliest returns the node whose next row has the lowest offset; io.EOF if none has a row.
func earliest(nodes []*node) (best *node, err error) {
	for _, n := range nodes {
		_, err := n.peek()
		if err != nil && err != io.EOF {
			return nil, err
		}
		if err == nil && (best == nil || n.rank() < best.rank()) {
			best = n
		}
	}
	if best == nil {
		return nil, io.EOF
	}
	return best, nil
}

// The rows that are no part of a log have positions beyond any offset.
const (
	firstDirectory = maxOffset + 1
	firstLine      = firstDirectory + 1<<24
)

// Place returns the file and the offset of a row. It implements [ingest.Placer]. A row is at its record's offset
// times the number of nodes, plus the node's index, so positions rise from row to row.
func (f *Feed) Place(at uint64) (path string, offset uint64) {
	n := f.nodes[at%uint64(len(f.nodes))]
	offset = at / uint64(len(f.nodes))
	switch {
	case offset >= firstLine && n.folder.Address != "":
		return n.folder.Address + "/" + AnswersFile, offset - firstLine
	case offset > firstLine && n.folder.dump != nil:
		return n.folder.dump.place(offset - firstLine)
	case offset >= firstLine && n.folder.text != nil:
		return n.folder.text.Path, offset - firstLine
	case offset >= firstDirectory && offset-firstDirectory < uint64(len(n.folder.topics)):
		t := n.folder.topics[offset-firstDirectory]
		return t.path, t.line
	case n.folder.Address != "":
		return n.folder.Address, offset
	}
	segments := n.folder.segments
	i := sort.Search(len(segments), func(i int) bool { return segments[i].offset > int64(offset) })
	if i == 0 {
		return n.folder.Path, offset
	}
	return segments[i-1].path, offset
}

// IsLine reports whether [Feed.Place] returns the number of a line, and no offset.
func (f *Feed) IsLine(at uint64) bool { return at/uint64(len(f.nodes)) >= firstDirectory }

// Ready implements [ingest.Feed].
func (f *Feed) Ready() bool { return true }

// Close implements [ingest.Feed].
func (f *Feed) Close() error {
	f.filling.Wait()
	for _, n := range f.nodes {
		n.shut()
	}
	return nil
}
