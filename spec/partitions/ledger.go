package partitions

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
)

// Ledger is what the lines of all brokers have shown so far. It grows with the changes of leaders, not with the records.
type Ledger struct {
	names      []string // of the partitions, in the order in which they appeared
	partitions map[string][]*partition
	unclean    map[string][]setting // by topic, in the order of the lines; "" is the cluster
	clients    *loss.Clients        // nil without histories
	unknown    []string
	seen       uint64 // events
}

// partition is one partition of one topic. A topic that is created again gets a new id, and its epochs restart at 0.
type partition struct {
	name, topic string // topic is the id; empty until a line shows it
	leaders     []leadership
	followers   []*replica // as they are, one for each broker
	moved       []election `state:"-"` // see [Ledger.ExcuseMoves], which comes at the end of a check
	past        []*replica // replicas from earlier epochs whose last records are not accounted for
	cuts        []cut
	disks       []int // the brokers whose disks are here
	unclean     []election
	recovering  []int // the brokers whose next leadership began with an unclean election

	// See [Ledger.Forget].
	forgotten int // changes of leader that are no longer among leaders
	retained  int // old leaders that had to stay
}

// leadership is the first line that a leader of an epoch has written about it.
type leadership struct {
	mark
	broker, before int      // the leader, and the one before it or -1
	epoch, start   uint64   // start is where its log ended when it began to lead
	high           uint64   // the highest high watermark that the leader has shown
	highest        mark     // where
	first, inSync  []int    // the brokers in sync when it began, and as shown last; nil if unknown
	inSyncAt       mark     // where inSync was shown
	eligible       []int    // the brokers that had all that was committed when it was elected; nil if unknown
	elected        mark     // where eligible was shown
	restart        spec.Ref // see [partition.restartBefore]
}

// replica is a broker's copy of a partition, as it was when the broker began its present epoch.
type replica struct {
	mark
	broker    int
	epoch     uint64
	end, high uint64 // its log end offset and its high watermark
	was       uint64 // the epoch that it was in before, if known
	known     bool   // was is valid
	again     bool   // it was restarted within its epoch, so that its log may hold records of that
	cut       int    // 1 more than the number of its cut in this epoch; 0 if there is none
	grew      growth
	restart   spec.Ref // see [partition.restartBefore]

	// The lines of a follower have no id, so a partition may have replicas of a deleted topic of the same name.
	topic      string // the id that its broker has shown last; empty if unknown
	generation int    // how often its epoch has fallen while that id was unknown
}

// growth is the last epoch in which a replica's log is known to have grown. It is zero if none is known.
type growth struct {
	epoch    uint64
	from, to uint64 // where the log ended before, and after
}

// cut says that a follower has cut its log.
type cut struct {
	mark
	leader int
	from   uint64  // the first offset that is gone
	kept   uint64  // the epoch that ends there in the leader's log
	of     replica // as it was before
	onDisk bool    // it will cut its log when it comes back: its disk shows what it had
}

// mark is the position and the time of a line.
type mark struct {
	ref  spec.Ref
	time string
}

// setting is a line that shows a new value of unclean.leader.election.enable.
type setting struct {
	mark
	on bool
}

// See records an event.
func (l *Ledger) See(e *Event, ref spec.Ref) {
	l.seen++
	at := mark{ref, e.Time}
	if e.Kind == Unclean {
		l.set(e.Partition, setting{at, e.Enabled})
		return
	}
	p := l.partition(e)
	switch e.Kind {
	case Starts:
		if e.Leads() {
			p.leads(e, at)
		}
		p.recovering = slices.DeleteFunc(p.recovering, func(broker int) bool { return broker == e.Broker })
		p.starts(e, at)
	case StaysLeader:
		p.shows(e, at)
	case Cuts:
		p.cut(e, at)
	case Holds:
		p.holds(e, at)
	case Elected:
		p.elected(e, at)
	case ElectedUnclean:
		p.elect(election{mark: at, epoch: e.Epoch, leader: e.Broker, holders: e.InSync})
	case Recovers:
		if !slices.Contains(p.recovering, e.Broker) {
			p.recovering = append(p.recovering, e.Broker)
		}
	}
}

// elected notes who could have led.
func (p *partition) elected(e *Event, at mark) {
	l := p.leadership(e.Epoch)
	if l == nil {
		l = p.insert(leadership{mark: at, broker: e.Broker, before: e.Before, epoch: e.Epoch, start: e.End})
	}
	if l.broker == e.Broker {
		l.eligible, l.elected = e.InSync, at
		if e.Restarted {
			l.restart = cmp.Or(l.restart, at.ref)
		}
	}
}

// holds records what a disk has. Records that diverge from the leader's log count as truncated.
func (p *partition) holds(e *Event, at mark) {
	if !slices.Contains(p.disks, e.Broker) {
		p.disks = append(p.disks, e.Broker)
	}
	if e.To > e.End {
		p.cuts = append(p.cuts, cut{
			mark: at, leader: e.Leader, from: e.End, kept: e.Epoch, onDisk: true,
			of: replica{mark: at, broker: e.Broker, epoch: e.Next, end: e.To, high: e.High, was: e.Last, known: true},
		})
	}
}

func (l *Ledger) set(topic string, s setting) {
	if l.unclean == nil {
		l.unclean = make(map[string][]setting)
	}
	if known := l.unclean[topic]; len(known) == 0 || known[len(known)-1].on != s.on {
		l.unclean[topic] = append(known, s)
	}
}

// partition returns the partition that an event is about. A line without the topic's id is about the latest topic of that name.
func (l *Ledger) partition(e *Event) *partition {
	if l.partitions == nil {
		l.partitions = make(map[string][]*partition)
	}
	same := l.partitions[e.Partition]
	if same == nil {
		l.names = append(l.names, e.Partition)
	}
	for i := len(same) - 1; i >= 0; i-- {
		if p := same[i]; e.Topic == "" || p.topic == "" || p.topic == e.Topic {
			if p.topic == "" {
				p.topic = e.Topic
			}
			return p
		}
	}
	p := &partition{name: e.Partition, topic: e.Topic}
	l.partitions[e.Partition] = append(same, p)
	return p
}

// leads notes who leads an epoch from which offset on. A leader that was restarted begins the same epoch again, further on.
func (p *partition) leads(e *Event, at mark) {
	if p.leadership(e.Epoch) == nil {
		p.insert(leadership{mark: at, broker: e.Broker, before: e.Before, epoch: e.Epoch, start: e.End, first: e.InSync, restart: p.restartBefore(e, at)})
		if slices.Contains(p.recovering, e.Broker) && len(e.InSync) == 1 {
			p.elect(election{mark: at, epoch: e.Epoch, leader: e.Broker})
		}
	}
	p.shows(e, at)
}

// insert adds a leadership in the order of the epochs.
func (p *partition) insert(l leadership) *leadership {
	i := len(p.leaders)
	for i > 0 && p.leaders[i-1].epoch > l.epoch {
		i--
	}
	p.leaders = slices.Insert(p.leaders, i, l)
	return &p.leaders[i]
}

// shows notes the high watermark of a leader, and who is in sync with it.
func (p *partition) shows(e *Event, at mark) {
	l := p.leadership(e.Epoch)
	if l == nil || l.broker != e.Broker {
		return
	}
	if e.High > l.high {
		l.high, l.highest = e.High, at
	}
	if e.InSync != nil {
		l.inSync, l.inSyncAt = e.InSync, at
	}
}

func (p *partition) leadership(epoch uint64) *leadership {
	for i := len(p.leaders) - 1; i >= 0; i-- {
		if p.leaders[i].epoch == epoch {
			return &p.leaders[i]
		}
	}
	return nil
}

// firstFrom returns the leadership of an epoch, or else the next one that is known; nil if there is none.
func (p *partition) firstFrom(epoch uint64) *leadership {
	if i := slices.IndexFunc(p.leaders, func(l leadership) bool { return l.epoch >= epoch }); i >= 0 {
		return &p.leaders[i]
	}
	return nil
}

func (p *partition) replica(broker int) *replica {
	for _, r := range p.followers {
		if r.broker == broker {
			return r
		}
	}
	return nil
}

// starts records where a broker's log ends when it enters an epoch.
func (p *partition) starts(e *Event, at mark) {
	r, restart := p.replica(e.Broker), p.restartBefore(e, at)
	if r == nil {
		r = &replica{broker: e.Broker}
		p.followers = append(p.followers, r)
	} else {
		p.leaves(r, e)
	}
	r.mark, r.epoch, r.end, r.high, r.cut = at, e.Epoch, e.End, e.High, 0
	r.restart, r.topic = restart, cmp.Or(e.Topic, hidden.CreatedTopicOf(e), r.topic)
}

// restartBefore returns the line of a restart since which the log of a broker that enters an epoch has not grown, or 0. Kafka
// acknowledges records before they are on a disk, so such a log may lack committed ones.
func (p *partition) restartBefore(e *Event, at mark) spec.Ref {
	r := p.replica(e.Broker)
	isNewPartition := r == nil && e.Epoch == 0 && e.End == 0
	switch {
	case e.Restarted && !isNewPartition:
		return at.ref
	case r != nil && e.End <= r.end:
		return r.restart
	}
	return 0
}

// leaves closes the time since a replica last entered an epoch, because it enters one now.
func (p *partition) leaves(r *replica, e *Event) {
	if r.cut == 0 && !r.again && r.end > 0 {
		before := *r
		p.past = append(p.past, &before)
	}
	beginsAnew := e.Epoch < r.epoch && e.Time > r.time                                       // if the time falls too, the pieces of a log are out of order
	if r.topic == "" && beginsAnew && cmp.Or(e.Topic, hidden.CreatedTopicOf(e)) == p.topic { // otherwise it is the new line that has another topic
		r.generation++
	}
	if e.End > r.end {
		r.grew = growth{r.epoch, r.end, e.End}
	}
	if r.again = r.epoch >= e.Epoch; !r.again {
		r.known, r.was = true, r.epoch
	}
}

// cut records that a follower has truncated its log. It ignores the event if the old end of the log is unknown. That
// includes a log with records of the follower's current epoch, which has grown since its end was shown.
func (p *partition) cut(e *Event, at mark) {
	r := p.replica(e.Broker)
	if r == nil || e.End >= r.end || e.Epoch >= r.epoch {
		return
	}
	if r.cut == 0 {
		p.cuts = append(p.cuts, cut{of: *r})
		r.cut = len(p.cuts)
	}
	c := &p.cuts[r.cut-1] // a follower may need several steps to find where its log and the leader's part
	c.mark, c.leader, c.from, c.kept = at, e.Leader, e.End, e.Epoch
	r.end = e.End
}

// topicOf returns the topic of a partition: "orders" for "orders-3".
func topicOf(partition string) string {
	if i := strings.LastIndexByte(partition, '-'); i > 0 {
		return partition[:i]
	}
	return partition
}

// NotKnown adds a question that the input leaves open.
func (l *Ledger) NotKnown(sentence string) { l.unknown = append(l.unknown, sentence) }
