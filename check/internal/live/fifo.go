package live

// fifo is the lines of one log that wait for their turn. It is a ring, so a steady stream of lines allocates nothing.
type fifo struct {
	ring        []arrival
	head, lines int // where the first one is, and how many there are
	bytes       int // of memory that they take
}

func (q *fifo) empty() bool { return q.lines == 0 }

// first returns the oldest line. There must be one.
func (q *fifo) first() *arrival { return &q.ring[q.head] }

func (q *fifo) push(line *arrival) {
	if q.lines == len(q.ring) {
		larger := make([]arrival, max(16, q.lines+q.lines/2))
		n := copy(larger, q.ring[q.head:])
		copy(larger[n:], q.ring[:q.head])
		q.ring, q.head = larger, 0
	}
	q.ring[(q.head+q.lines)%len(q.ring)] = *line
	q.lines++
	q.bytes += line.size()
}

// pop takes out the oldest line. There must be one.
func (q *fifo) pop() arrival {
	line := q.ring[q.head]
	q.ring[q.head] = arrival{}
	q.head = (q.head + 1) % len(q.ring)
	q.lines--
	q.bytes -= line.size()
	return line
}

// shrink frees the ring of an empty queue, which may have held a long backlog.
func (q *fifo) shrink() {
	if q.empty() {
		*q = fifo{}
	}
}
