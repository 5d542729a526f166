//go:build amd64 || arm64

package power

import (
	"fmt"
	"os"
	"strings"
)

// This file handles msync, with which a program syncs a memory-mapped file. The call names only addresses, so /proc/PID/maps has to say
// which files and offsets they stand for.

// mapping is a part of a file that a process has mapped into its memory, and shares with the file.
type mapping struct {
	start, end uint64 // addresses
	offset     uint64 // of start, in the file
	path       string
}

// mappingsOf lists those of the calling process.
func (d *Disk) mappingsOf(n *notification) (shared []mapping) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", n.thread))
	d.noteRefusal(err)
	for line := range strings.Lines(string(text)) { // such as "7f00-7f80 rw-s 00001000 08:01 4711   /data/log"
		var m mapping
		var mode string
		_, err := fmt.Sscanf(line, "%x-%x %s %x", &m.start, &m.end, &mode, &m.offset)
		_, path, isFile := strings.Cut(strings.TrimSuffix(line, "\n"), "/")
		if err == nil && isFile && strings.HasSuffix(mode, "s") {
			m.path = "/" + path
			shared = append(shared, m)
		}
	}
	return shared
}

// msync makes only those pages durable that lie in its range of addresses.
func (d *Disk) msync(n *notification) answer {
	page := uint64(os.Getpagesize())
	start, length := n.args[0], (n.args[1]+page-1)/page*page
	if start%page != 0 {
		return proceed // the call fails
	}
	for _, m := range d.mappingsOf(n) {
		from, to := max(start, m.start), min(start+length, m.end)
		if from >= to {
			continue
		}
		if d.operate(Sync, m.path) == hang {
			return hang
		}
		d.keepRange(m.path, int(m.offset+from-m.start), int(m.offset+to-m.start))
		_, inside := d.nameOf(m.path)
		d.report.Syncs = d.report.Syncs || inside
	}
	return proceed
}

// keepRange copies the bytes of a file that lie between two offsets. The others stay as they were last synced.
func (d *Disk) keepRange(path string, from, to int) {
	var before content
	if kept := d.imageAt(path); kept != nil {
		before = kept.upTo(kept.shortest)
		kept.data = nil // so that keep does not reuse the buffer
	}
	if kept := d.keep(path); kept != nil {
		kept.content = before.withRange(kept.content, from, to)
	}
}
