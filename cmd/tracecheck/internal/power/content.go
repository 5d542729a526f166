package power

import (
	"bytes"
	"fmt"
	"math/rand/v2"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file models the bytes of one file, and chooses which of them survive a loss of power. [Disk.Lose] writes the result back.

// content is what a file holds. A preallocated log is mostly zeros, which are not stored.
type content struct {
	data []byte // without the zeros at its end
	size int
}

// sector is how many bytes a disk overwrites atomically.
const sector = 512

func (c content) equal(other content) bool {
	return c.size == other.size && bytes.Equal(c.data, other.data)
}

func (c content) upTo(size int) content {
	return content{bytes.TrimRight(c.data[:min(size, len(c.data))], "\x00"), min(size, c.size)}
}

// withRange returns the content after the bytes between two offsets were synced, together with the size of the file.
func (c content) withRange(written content, from, to int) content {
	data := make([]byte, max(len(c.data), len(written.data)))
	copy(data, c.data)
	from, to = min(from, len(data)), min(to, len(data))
	clear(data[from:to])
	copy(data[from:to], written.data[min(from, len(written.data)):])
	return content{data, written.size}.upTo(written.size)
}

// survivor chooses what a loss of power leaves of a file: all that was written, what was synced, or a part of what was
// appended. shortest is the least size that the file has had since its sync.
func survivor(synced, written content, shortest int, random *rand.Rand) content {
	base := synced.upTo(shortest)
	appended := len(written.data) - len(base.data)
	switch way := random.IntN(8); {
	case way == 0:
		return written
	case way < 3 || !bytes.HasPrefix(written.data, base.data):
		return synced
	case way < 5 || appended == 0:
		return base
	}
	end := len(base.data) + random.IntN(appended)
	if end < base.size { // in preallocated space
		return content{written.upTo(max(end-end%sector, len(base.data))).data, base.size}
	}
	return written.upTo(end)
}

// loss says what a file has lost.
func loss(name string, written, left content) string {
	switch {
	case left.size == 0:
		return fmt.Sprintf("%s lost all of its %s", name, prose.Plural(written.size, "byte"))
	case left.equal(written.upTo(left.size)):
		return fmt.Sprintf("%s lost the last %s of its %s", name, prose.Thousands(written.size-left.size), prose.Plural(written.size, "byte"))
	}
	return fmt.Sprintf("%s lost changes since its last sync, and has %s", name, prose.Plural(left.size, "byte"))
}
