package partitions

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
)

// gone is a range of offsets that a new leader did not have.
type gone struct {
	from, to     uint64       // offsets; to is exclusive
	high         uint64       // everything below was committed, as far as anybody has shown
	by           *leadership  // the leader; nil if no line of it is here
	before       *leadership  // the one before it; nil if none is known
	shown        *leadership  // an earlier leader whose high watermark was above from; nil if none is known
	unclean      *election    // that of by; nil unless it is known to be unclean
	winnerStatus winnerStatus // of the winner of that election
	cuts         []*cut       // of the brokers that had them
}

// committed is how many of the records were committed: the first ones.
func (g *gone) committed() uint64 { return min(max(g.high, g.from), g.to) - g.from }

// Account returns what was lost; nil if the input says nothing about data.
func (l *Ledger) Account() *loss.Account {
	if len(l.names)+len(l.unknown) == 0 && l.clients == nil {
		return nil
	}
	a := &loss.Account{Unknown: slices.Clone(l.unknown)}
	var causes []*gone
	changes, count := 0, 0
	disks := map[int]bool{}
	absent := l.absences()
	for _, name := range l.names {
		for i, p := range l.partitions[name] {
			count++
			losses := p.gone()
			for _, g := range losses {
				a.Losses, causes = append(a.Losses, l.loss(p, g)), append(causes, g)
			}
			for k := range p.unclean {
				a.Elections = append(a.Elections, p.describe(&p.unclean[k], losses))
			}
			p.listKeptLogs(a)
			if deleted := i+1 < len(l.partitions[name]); deleted {
				changes += p.forgotten + p.changes(nil)
			} else {
				changes += p.forgotten + p.changes(absent.add)
			}
			a.Leaders = a.Leaders || len(p.followers) > 0
			if len(p.disks) > 1 {
				a.Compared++
			}
			for _, broker := range p.disks {
				disks[broker] = true
			}
			a.Unknown = append(a.Unknown, p.ahead()...)
		}
	}
	a.Changes = changes
	a.Scope = prose.Plural(changes, "change") + " of leader in " + prose.Plural(count, "partition")
	a.Disks = len(disks) > 0
	if changes == 0 && a.Disks {
		a.Scope = prose.Plural(count, "partition") + " on " + prose.Plural(len(disks), "disk")
	}
	if changes == 0 && !a.Disks && !a.Leaders && a.Elections != nil {
		a.Scope = prose.Plural(count, "partition")
	}
	if count == 0 {
		a.Scope = "the partitions"
	}
	if l.clients != nil {
		if join(a, causes, l.clients); count == 0 {
			a.Scope = "the records of " + prose.Plural(l.clients.Count, "client")
		}
	}
	slices.SortStableFunc(a.Losses, func(a, b loss.Loss) int {
		return cmp.Or(cmp.Compare(b.Committed, a.Committed), cmp.Compare(b.Records, a.Records))
	})
	slices.SortStableFunc(a.Elections, urgentFirst)
	a.Unknown = append(a.Unknown, absent.questions()...)
	return a
}

// gone finds the records that new leaders did not have.
func (p *partition) gone() (all []*gone) {
	var shown *leadership
	high := uint64(0)
	// The first proof: a leader starts below an earlier high watermark. If that was 100 and it starts at 90, offsets 90 to
	// 99 are gone.
	for i := range p.leaders {
		l := &p.leaders[i]
		if high > l.start && p.topic != "" { // without the topic's id, the epochs may be those of two topics of one name
			all = append(all, &gone{from: l.start, to: high, high: high, by: l, shown: shown})
			high = l.start
		}
		if l.high > high {
			high, shown = l.high, l
		}
	}
	// The second proof: a follower truncates. Followers that drop the same records share one loss.
	for i := range p.cuts {
		c := &p.cuts[i]
		by := p.without(c)
		k := slices.IndexFunc(all, func(g *gone) bool {
			return g.by == by && g.from == c.from && (by != nil || g.cuts[0].kept == c.kept)
		})
		if k < 0 {
			k = len(all)
			all = append(all, &gone{from: c.from, by: by})
		}
		g := all[k]
		g.to = max(g.to, c.of.end)
		g.high = max(g.high, min(c.of.high, c.of.end))
		g.cuts = append(g.cuts, c)
	}
	all = p.once(all)
	for _, g := range all {
		g.before, g.unclean = p.previous(g.by), p.election(g.by)
		if g.unclean != nil {
			g.winnerStatus = p.winnerStatus(g.unclean)
		}
	}
	return all
}

// previous returns the leader before another one; nil if none is known.
func (p *partition) previous(l *leadership) (before *leadership) {
	for i := range p.leaders {
		if l != nil && p.leaders[i].epoch < l.epoch {
			before = &p.leaders[i]
		}
	}
	return before
}

// predecessor returns the broker that led before a leadership, or -1.
func (p *partition) predecessor(l *leadership) int {
	if l.before >= 0 {
		return l.before
	}
	if before := p.previous(l); before != nil {
		return before.broker
	}
	return -1
}

// without returns the first leader that lacked the records which a follower has cut; nil if it has no line.
//
// Several leaders may begin at that offset. With epochs 1, 2 and 4 all from offset 20, a log that grew from 20 to 70 in
// epoch 2 lost its records to epoch 4. They did not exist yet in epoch 1.
func (p *partition) without(c *cut) (found *leadership) {
	for i := range p.leaders {
		l := &p.leaders[i]
		if l.epoch <= c.kept || l.epoch > c.of.epoch || l.start != c.from {
			continue
		}
		grew := c.of.grew
		switch {
		case l.broker == c.of.broker, l.epoch <= grew.epoch && grew.from <= c.from: // the records came later
			found = nil
		case grew == growth{} && p.election(l) != nil: // no line dates the records, so this is the one that can have lacked them
			return l
		case found == nil:
			found = l
		}
	}
	return found
}

// changes counts how often another broker began to lead. If not nil, each is called for a leader that has no line about
// the partition since it was replaced.
func (p *partition) changes(each func(broker int, replaced spec.Ref)) (n int) {
	silent := map[int]bool{}
	for i := range p.leaders {
		l := &p.leaders[i]
		before := p.predecessor(l)
		if before < 0 || before == l.broker || l.ref == l.elected.ref {
			continue
		}
		n++
		if r := p.replica(before); each != nil && !silent[before] && (r == nil || r.epoch < l.epoch) && !slices.Contains(p.disks, before) {
			silent[before] = true
			each(before, l.ref)
		}
	}
	return n
}

// absences are the brokers that others took partitions over from, and that have no line about those since.
type absences struct {
	last            map[int]spec.Ref // each broker's last line about any partition
	silent, without map[int]int      // how many partitions: of a broker that has no line since, and of one that came back
}

func (l *Ledger) absences() *absences {
	a := &absences{map[int]spec.Ref{}, map[int]int{}, map[int]int{}}
	for _, same := range l.partitions {
		for _, p := range same {
			for _, r := range p.followers {
				a.last[r.broker] = max(a.last[r.broker], r.ref)
			}
		}
	}
	return a
}

func (a *absences) add(broker int, replaced spec.Ref) {
	if a.last[broker] > replaced {
		a.without[broker]++
	} else {
		a.silent[broker]++
	}
}

func (a *absences) questions() (all []string) {
	for _, broker := range sorted(a.silent) {
		all = append(all, fmt.Sprintf("broker %d has no line since others took over %s from it; its logs would show whether it had records that they lack",
			broker, prose.Plural(a.silent[broker], "partition")))
	}
	for _, broker := range sorted(a.without) {
		all = append(all, fmt.Sprintf("broker %d has later lines, but none about %s that others took over from it, as after a topic is deleted or moved; "+
			"no line shows whether it had records that they lack", broker, prose.Plural(a.without[broker], "partition")))
	}
	return all
}

// ahead lists the brokers that had more records than their new leader, if no line shows what happened to those.
func (p *partition) ahead() (unknown []string) {
	for _, r := range slices.Concat(p.past, p.followers) {
		if l := p.outran(r); l != nil {
			unknown = append(unknown, fmt.Sprintf("broker %d had %s of %s more than leader %d of epoch %d began with; its server.log would show whether it has dropped them",
				r.broker, prose.Plural(int(r.end-l.start), "record"), p.name, l.broker, l.epoch))
		}
	}
	return unknown
}

// outran returns the leader that began with fewer records than a replica had; nil if there is none, if a truncation
// accounts for the records, or if they may have come from that leader.
func (p *partition) outran(r *replica) *leadership {
	l := p.leadership(r.epoch)
	if next := p.firstFrom(r.was + 1); r.known && next != nil && next.epoch < r.epoch && next.start < r.end && p.predecessor(next) == r.broker {
		l = next // it has been away for several epochs
	}
	if l == nil || l.broker == r.broker || r.cut > 0 || r.again || r.end <= l.start {
		return nil
	}
	if !r.known && p.predecessor(l) != r.broker {
		return nil
	}
	return l
}

// loss puts a loss into words.
func (l *Ledger) loss(p *partition, g *gone) loss.Loss {
	n := g.to - g.from
	lost := loss.Loss{Of: p.name, Records: n, First: g.from, Last: g.to - 1, Committed: g.committed()}
	sync := l.sync(p, g)
	if !sync.isComplete() {
		lost.Doubtful = n - lost.Committed
	}
	lost.Message = g.message(&lost)
	lost.Ref, lost.Time = g.moment().ref, g.moment().time
	if g.by == nil && lost.Time != "" {
		lost.Time = "before " + g.cuts[0].of.time
	}
	lost.Why = g.why(sync)
	lost.Allowed, lost.Unacknowledged = l.allowed(p, g, sync)
	lost.Cause = l.cause(p, g, sync)
	return lost
}

// message describes a loss in one sentence.
func (g *gone) message(lost *loss.Loss) (text string) {
	n := lost.Records
	what := prose.Plural(int(n), "record")
	if lost.Committed == n {
		what = strings.Replace(what, " ", " committed ", 1)
	}
	if had := g.had(); had != "" {
		what += " of " + had
	}
	where := between(lost.First, lost.Last)
	if epoch, ok := g.epoch(); ok {
		where += fmt.Sprintf(" of epoch %d", epoch)
	}
	text = fmt.Sprintf("%s has lost %s, %s", lost.Of, what, where)
	switch {
	case lost.Committed > 0 && lost.Committed < n:
		text += fmt.Sprintf("; the first %d were committed", lost.Committed)
	case lost.Doubtful > 0:
		text += ", which may have been committed"
	}
	them := "them"
	if n == 1 {
		them = "it"
	}
	if g.by != nil {
		text += fmt.Sprintf(": broker %d became leader without %s", g.by.broker, them)
		if g.leftOut() {
			text += ", though it was not in the ISR"
		}
	} else {
		text += fmt.Sprintf(": leader %d does not have %s", g.cuts[0].leader, them)
		if g.cuts[0].onDisk {
			text = strings.Replace(text, ": leader", ": broker", 1)
		}
	}
	return text
}

// had names who had the records: "broker 3".
func (g *gone) had() string {
	var all []int
	for _, c := range g.cuts {
		if !slices.Contains(all, c.of.broker) {
			all = append(all, c.of.broker)
		}
	}
	if all == nil && g.shown != nil {
		all = append(all, g.shown.broker)
	}
	if len(all) == 0 {
		return ""
	}
	slices.Sort(all)
	return brokers(all)
}

// epoch returns the epoch in which the records were written, if it was one and is known.
func (g *gone) epoch() (epoch uint64, ok bool) {
	for _, c := range g.cuts {
		if !c.of.known || c.of.was != c.kept || ok && epoch != c.kept {
			return 0, false
		}
		epoch, ok = c.kept, true
	}
	return epoch, ok
}

// why lists the lines that prove a loss, in their order.
func (g *gone) why(how sync) (why []spec.Evidence) {
	add := func(ref spec.Ref, broker int, format string, args ...any) {
		why = append(why, spec.Evidence{Ref: ref, Server: strconv.Itoa(broker), What: fmt.Sprintf(format, args...)})
	}
	if l := g.shown; l != nil {
		add(l.highest.ref, l.broker, "leads epoch %d: everything below offset %d is committed", l.epoch, l.high)
	}
	if l := g.by; l != nil && l.eligible != nil {
		add(l.elected.ref, l.broker, "is elected leader of epoch %d; %s had all that was committed", l.epoch, brokers(l.eligible))
	} else if e := g.unclean; e != nil && e.ref != l.ref {
		add(e.ref, e.leader, "is made leader of epoch %d by an unclean election", e.epoch)
	} else if l := g.before; g.leftBehind() {
		add(l.inSyncAt.ref, l.broker, "leads epoch %d: the ISR is %v", l.epoch, l.inSync)
	}
	if l := g.by; l != nil && l.ref != l.elected.ref {
		add(l.ref, l.broker, "begins to lead epoch %d, with a log that ends at offset %d", l.epoch, l.start)
	}
	if l := g.by; how == mayHaveCrashed && l.hasLineOfRestart() {
		add(l.restart, l.broker, "has restarted, and fetches nothing before it leads")
	}
	for _, c := range g.cuts {
		if c.onDisk {
			add(c.ref, c.of.broker, "has on its disk what broker %d does not have: %s of epoch %d; there epoch %d begins at offset %d",
				c.leader, between(c.from, c.of.end-1), c.kept, c.of.epoch, c.from)
			continue
		}
		add(c.of.ref, c.of.broker, "begins to follow in epoch %d, with a log that ends at offset %d", c.of.epoch, c.of.end)
		add(c.ref, c.of.broker, "truncates its log at offset %d, as leader %d has no more of epoch %d", c.from, c.leader, c.kept)
	}
	slices.SortStableFunc(why, func(a, b spec.Evidence) int { return cmp.Compare(a.Ref, b.Ref) })
	if len(why) > 1 && why[0].Ref == why[1].Ref { // a leader says both in one line
		_, more, _ := strings.Cut(why[1].What, ": ")
		why[0].What += ", and " + more
		why = slices.Delete(why, 1, 2)
	}
	return why
}

// hasLineOfRestart reports whether another line than those of its election shows a restart. l may be nil.
func (l *leadership) hasLineOfRestart() bool {
	return l != nil && l.restart != l.ref && l.restart != l.elected.ref
}

func sorted(counts map[int]int) (keys []int) {
	for k := range counts {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

// between names offsets: "offset 7", "offsets 7 to 9".
func between(first, last uint64) string {
	if first == last {
		return fmt.Sprintf("offset %d", first)
	}
	return fmt.Sprintf("offsets %d to %d", first, last)
}

// brokers names some: "broker 2", "brokers 1 and 2".
func brokers(all []int) string {
	if len(all) == 1 {
		return fmt.Sprintf("broker %d", all[0])
	}
	var ids []string
	for _, id := range all {
		ids = append(ids, strconv.Itoa(id))
	}
	return "brokers " + prose.List(ids)
}
