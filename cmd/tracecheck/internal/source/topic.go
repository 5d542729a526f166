package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/topic"
)

// Topic is a topic whose records are lines of a log, and what is read of it: kafka://host:port[,host:port…]/TOPIC.
type Topic struct {
	Name    string // the address without its options
	Client  *topic.Client
	Follow  bool
	Group   string        // the consumer group that this process is a member of; empty: none
	State   string        // where a consumer group saves its states: a folder, or topic:NAME
	Session time.Duration // the consumer group's session timeout
	Save    time.Duration // how often states are saved
	Connect []kgo.Opt     // how franz-go reaches the same brokers

	partition int // -1: all
	from      topic.Start
}

// ParseTopic parses the address of a topic.
func ParseTopic(arg string) (*Topic, error) {
	a, err := parse(arg)
	if err != nil {
		return nil, wrong(err)
	}
	t := &Topic{Name: a.name, Client: &topic.Client{Brokers: a.hosts, Topic: a.topic}, partition: -1, from: topic.Start{Offset: -1}}
	t.Connect = append(a.access.options(), kgo.SeedBrokers(a.hosts...))
	for _, key := range options[topicAddress] {
		if err == nil && a.options.Has(key) {
			err = t.option(key, a.options.Get(key))
		}
	}
	err = cmp.Or(err, t.checkGroupOptions(a.options.Has("from")), a.access.configure(t.Client))
	if err != nil {
		return nil, wrong(fmt.Errorf("%s: %w", t.Name, err))
	}
	return t, nil
}

// ConsumerGroup returns the topic among args that has group=, or nil.
func ConsumerGroup(args []string) (*Topic, error) {
	for _, arg := range args {
		if kindOf(arg) != topicAddress {
			continue
		}
		t, err := ParseTopic(arg)
		switch {
		case err != nil:
			return nil, err
		case t.Group != "" && len(args) > 1:
			return nil, wrong(fmt.Errorf("%s: with group=, pass one topic and nothing else", t.Name))
		case t.Group != "":
			return t, nil
		}
	}
	return nil, nil
}

// checkGroupOptions validates the options of a consumer group, and sets their defaults.
func (t *Topic) checkGroupOptions(hasFrom bool) error {
	switch {
	case t.Group == "" && (t.State != "" || t.Session != 0 || t.Save != 0 || t.Client.ServerHeader != ""):
		return errors.New("state=, session=, save= and server= are for a consumer group; name it with group=")
	case t.Group == "":
		return nil
	case t.State == "":
		return errors.New("group= needs state=topic:NAME or state=DIR, so that the next process can continue")
	case t.partition >= 0 || hasFrom:
		return errors.New("partition= and from= cannot be used with group=, which assigns the partitions and resumes each from its saved state")
	}
	t.Session, t.Save = cmp.Or(t.Session, 10*time.Second), cmp.Or(t.Save, 10*time.Second)
	return nil
}

func (t *Topic) option(key, value string) (err error) {
	switch key {
	case "partition":
		if t.partition, err = strconv.Atoi(value); err != nil || t.partition < 0 {
			return fmt.Errorf("partition=%s is not a partition's number", value)
		}
	case "from":
		t.from, err = startOf(value)
		return err
	case "follow":
		if t.Follow = value == "true"; !t.Follow {
			return fmt.Errorf("unknown value follow=%s; write follow=true, or leave it out", value)
		}
	case "group":
		if t.Group = value; value == "" {
			return errors.New("group= needs a name")
		}
	case "state":
		if t.State = value; value == "" || value == "topic:" {
			return errors.New("state= needs a directory, or topic:NAME")
		}
	case "server":
		if t.Client.ServerHeader = value; value == "" {
			return errors.New("server= needs the name of a header")
		}
	case "session":
		if t.Session, err = time.ParseDuration(value); err != nil || t.Session < time.Second {
			return fmt.Errorf("session=%s is not a duration such as 10s", value)
		}
	case "save":
		if t.Save, err = time.ParseDuration(value); err != nil || t.Save <= 0 {
			return fmt.Errorf("save=%s is not a duration such as 10s", value)
		}
	}
	return nil
}

// startOf parses from=: an offset, a time, "earliest" or "latest".
func startOf(value string) (topic.Start, error) {
	s := topic.Start{Offset: -1}
	if n, err := strconv.ParseInt(value, 10, 64); err == nil && n >= 0 {
		s.Offset = n
		return s, nil
	}
	if t, err := time.Parse(time.RFC3339, value); err == nil {
		s.Time = t
		return s, nil
	}
	switch value {
	case "earliest":
		return s, nil
	case "latest":
		s.Last = true
		return s, nil
	}
	return s, fmt.Errorf("from=%s is neither an offset, nor a time such as 2026-01-31T12:00:00Z, nor earliest or latest", value)
}

// Partition returns the address of a partition without any other option.
func (t *Topic) Partition(partition int) string {
	return fmt.Sprintf("%s?partition=%d", t.Name, partition)
}

// addTopic adds a source for each partition of a topic. alone says that it is the only argument.
func (l *List) addTopic(ctx context.Context, arg string, alone bool, note func(string)) error {
	t, err := ParseTopic(arg)
	if err != nil {
		return err
	}
	if t.Group != "" {
		return wrong(fmt.Errorf("%s: group= is for check, with one topic", t.Name))
	}
	if note != nil {
		t.Client.Waiting = func(err error) { note(err.Error() + "; still trying") }
	}
	partitions := []int{t.partition}
	if t.partition < 0 {
		partitions, err = t.Client.Partitions(ctx)
		t.Client.Close()
		if err != nil {
			return fmt.Errorf("%s: %w", t.Name, err)
		}
	}
	if t.Follow && (len(partitions) > 1 || !alone) {
		return wrong(fmt.Errorf("%s: one process follows one partition; choose it with partition=N, the topic has %d", t.Name, len(partitions)))
	}
	for _, number := range partitions {
		l.Sources = append(l.Sources, t.source(ctx, number))
	}
	return nil
}

// source returns a partition as a source.
func (t *Topic) source(ctx context.Context, number int) check.Source {
	name := t.Partition(number)
	var p *topic.Partition
	open := func() (_ *ingest.Source, err error) {
		if p, err = t.Client.Open(ctx, number, t.from, t.Follow); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		return ingest.NewFeed(p, name, 0), nil
	}
	return check.Source{Name: name, Live: t.Follow, Open: open, Shipped: true, Waiting: func(idle func()) { p.Idle = idle }}
}
