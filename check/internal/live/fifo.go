package live

// fifo is the lines of one log that wait for their turn. It is a chain of blocks, so a backlog takes no more memory than
// its lines do, and gives that back as they leave. A steady stream of lines allocates nothing.
type fifo struct {
	oldest, newest *block // nil before the first line
	spare          *block // an empty one; may be nil
	head, tail     int    // the first line in the oldest block, and the first free place in the newest

	lines int
	bytes int // of memory that they take
}

type block struct {
	lines [blockLines]arrival
	next  *block
}

const blockLines = 32

func (q *fifo) empty() bool { return q.lines == 0 }

// first returns the oldest line. There must be one.
func (q *fifo) first() *arrival { return &q.oldest.lines[q.head] }

func (q *fifo) push(line *arrival) {
	if q.newest == nil || q.tail == blockLines {
		q.addBlock()
	}
	q.newest.lines[q.tail] = *line
	q.tail++
	q.lines++
	q.bytes += line.size()
}

func (q *fifo) addBlock() {
	b := q.spare
	if q.spare = nil; b == nil {
		b = new(block)
	}
	if q.newest == nil {
		q.oldest = b
	} else {
		q.newest.next = b
	}
	q.newest, q.tail = b, 0
}

// pop takes out the oldest line. There must be one.
func (q *fifo) pop() arrival {
	line := *q.first()
	*q.first() = arrival{}
	q.head++
	q.lines--
	q.bytes -= line.size()
	switch {
	case q.empty():
		q.head, q.tail = 0, 0
	case q.head == blockLines:
		q.spare, q.oldest, q.head = q.oldest, q.oldest.next, 0
		q.spare.next = nil
	}
	return line
}

// shrink frees the blocks of an empty queue.
func (q *fifo) shrink() {
	if q.empty() {
		*q = fifo{}
	}
}
