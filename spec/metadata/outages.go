package metadata

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// An Outage is some partitions that are offline for the same reason.
type Outage struct {
	Partitions int
	Text       string // which they are, since when, and why; without a final period
	Step       string // what brings them back, and what that may lose
}

func (m *Image) outages(s *strandings) (all []Outage) {
	for _, group := range s.sorted() {
		o := Outage{Partitions: len(group.names)}
		var why string
		if group.obstacles == nil {
			why, o.Step = group.whyNobodyIsAwaited(), group.howToElect()
		} else {
			why, o.Step = m.whyAwaited(group), group.howToBringBack(s.holders)
		}
		o.Text = group.subject() + group.since.sinceWhen() + ". " + why
		all = append(all, o)
	}
	return all
}

// subject names the partitions: "partitions orders-0 and orders-1 have been offline".
func (s *stranded) subject() string {
	const listed = 5
	var names []string
	for _, name := range s.names[:min(listed, len(s.names))] {
		names = append(names, name.String())
	}
	if more := len(s.names) - listed; more > 0 {
		names = append(names, prose.Thousands(more)+" more")
	}
	return s.choose("partition ", "partitions ") + prose.List(names) + s.choose(" has", " have") + " been offline"
}

func (s *stranded) choose(one, several string) string {
	return prose.Choose(len(s.names), one, several)
}

// sinceWhen begins with a space.
func (at mark) sinceWhen() string {
	switch {
	case at.ref == 0:
		return " since before the records that were read"
	case at.time == 0:
		return fmt.Sprintf(" since offset %d", at.offset)
	}
	return fmt.Sprintf(" since %s (offset %d)", prose.Moment(at.time), at.offset)
}

// where begins with a space, or is empty.
func (at mark) where() string {
	if at.offset == 0 {
		return ""
	}
	return fmt.Sprintf(" at offset %d", at.offset)
}

func (m *Image) whyAwaited(s *stranded) string {
	var places []string
	for _, o := range s.obstacles {
		what, at := m.brokers[o.broker].tell(o)
		places = append(places, fmt.Sprintf("on broker %d, %s%s", o.broker, what, at.where()))
	}
	replicas := prose.Choose(len(s.names)*len(places), "replica is ", "replicas are ")
	return s.choose("Its", "Their") + " last in-sync " + replicas + strings.Join(places, ", and ")
}

// tell says what has happened to a broker, and in which record. b is nil if it is not registered.
func (b *broker) tell(o obstacle) (what string, at mark) {
	switch {
	case b == nil:
		return "which is no longer registered", mark{}
	case o.inDirectory:
		return "whose log directory failed", b.lostDirectory
	case b.left.ref == 0:
		return "which is " + b.state(), mark{}
	}
	return "which " + departures[b.leftBy].past, b.left
}

func (s *stranded) whyNobodyIsAwaited() string {
	const nobody = "so Kafka elects no leader by itself"
	switch h := s.history; {
	case h.cleared:
		return fmt.Sprintf("%s eligible leader replicas (ELR) were cleared%s, as a change of min.insync.replicas does, %s", s.choose("Its", "Their"), h.shrunk.where(), nobody)
	case h.shrunk.ref != 0:
		return fmt.Sprintf("The last eligible leader replica (ELR) was dropped%s, as after a crash or a removal of its broker, %s", h.shrunk.where(), nobody)
	}
	return "No replica is in sync or eligible (ELR), " + nobody
}

func (s *stranded) howToBringBack(holders map[int32]bool) string {
	var copies, steps []string
	for _, o := range s.obstacles {
		if isHistoryUnread := s.since.ref == 0; isHistoryUnread || holders[o.broker] {
			copies = append(copies, fmt.Sprint("broker ", o.broker))
		}
		if o.inDirectory {
			steps = append(steps, fmt.Sprintf("repair the log directory of broker %d without emptying it, and restart that broker", o.broker))
		} else {
			steps = append(steps, fmt.Sprintf("bring broker %d back with its data", o.broker))
		}
	}
	text := strings.Join(steps, ", and ")
	if copies != nil {
		text = "copy the data of " + prose.List(copies) + ", which may have the only copy of some records after an unclean election. Only then " + text
	}
	if len(steps) > 1 {
		text += ". One of them is enough unless it has crashed"
	}
	if s.hasSpares {
		text += ". If that data is gone, only an unclean election helps, and it loses the records that the other replicas lack"
	}
	return text
}

func (s *stranded) howToElect() string {
	first, last := s.names[0], s.history.lastLeader
	command := fmt.Sprintf("`kafka-leader-election --bootstrap-server BROKER:9092 --election-type unclean --topic %s --partition %d`", first.topic, first.number)
	text := "only an unclean election brings " + s.choose(first.String(), "these partitions") + " back. "
	if last != None {
		text += fmt.Sprintf("Broker %d led last. ", last)
	}
	switch s.successor {
	case None:
		text += "The election needs a replica that runs, and loses the records which that one lacks. Start the one that led last if you can, and then run "
	case last:
		text += "It would lead again, so only the records that it has lost itself are gone. Run "
	default:
		text += fmt.Sprintf("Broker %d would lead, and the records that it lacks would be lost. Copy the data of the other replicas, and then run ", s.successor)
	}
	return text + command + s.choose("", ", and the same for the others")
}
