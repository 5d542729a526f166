package metadatalog

import (
	"bytes"
	"fmt"
	"sort"
	"sync"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dumps"
)

// This file reads the dumps of a node as its disk.

// maxReplicas is how many the dumps of one node may hold. Each needs its own buffers, so more are read as they stand.
const maxReplicas = 64

// arranged replaces the dumps that have the name of one node by a folder for each replica in them.
func arranged(folders []*Folder) (all []*Folder) {
	byNode := map[string][]*dumps.Section{}
	for _, f := range folders {
		byNode[f.Node] = append(byNode[f.Node], f.sections...)
	}
	for _, f := range folders {
		replicas := dumps.Replicas(byNode[f.Node])
		switch {
		case f.sections == nil, len(replicas) > maxReplicas:
			all = append(all, f)
		case f.sections[0] == replicas[0][0]:
			all = append(all, f.foldersOf(replicas)...)
		}
	}
	return all
}

// foldersOf names the replicas. Only the first has the node's own name, so that the others count for no majority.
func (f *Folder) foldersOf(replicas []dumps.Replica) (all []*Folder) {
	copies := map[string]int{}
	for _, r := range replicas {
		name := f.Node
		if dir := r[0].Dir; dir != replicas[0][0].Dir {
			name = dir
		}
		if copies[name]++; copies[name] > 1 {
			name = fmt.Sprint(name, "#", copies[name])
		}
		all = append(all, &Folder{Path: f.Path, Node: name, dump: &dump{reader: r.Open()}})
	}
	return all
}

// dump is a replica while it is read. Its rows are numbered as they come, since evidence is sorted by its positions.
type dump struct {
	reader *dumps.Reader
	rows   uint64
	key    []byte

	lock      sync.Mutex // rows are read ahead while earlier ones are placed
	stretches []stretch
}

// stretch is consecutive rows that are consecutive lines of a section.
type stretch struct {
	of        *dumps.Section
	row, line uint64 // the first
}

// nextDumped makes a row of the next line, or returns io.EOF.
func (n *node) nextDumped() error {
	d := n.folder.dump
	line, err := d.reader.Next()
	if err != nil {
		return err
	}
	d.rows++
	_, number := ingest.SplitRef(line.Ref)
	if last := len(d.stretches) - 1; last < 0 || d.stretches[last].of != line.Of || d.stretches[last].lineOf(d.rows) != number {
		d.key = []byte(KeyPrefix + n.folder.Node + "\x00" + string(line.Of.Kind))
		d.lock.Lock()
		d.stretches = append(d.stretches, stretch{line.Of, d.rows, number})
		d.lock.Unlock()
	}
	n.lines.offset = line.Offset
	n.row, n.hasRow = ingest.Row{Offset: firstLine + d.rows, Value: bytes.Clone(line.Data), Key: d.key}, true
	return nil
}

func (s stretch) lineOf(row uint64) uint64 { return s.line + row - s.row }

// place returns the file and the line of a row that was read.
func (d *dump) place(row uint64) (path string, line uint64) {
	d.lock.Lock()
	defer d.lock.Unlock()
	s := d.stretches[sort.Search(len(d.stretches), func(i int) bool { return d.stretches[i].row > row })-1]
	return s.of.In.Path, s.lineOf(row)
}
