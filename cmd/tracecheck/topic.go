package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/topic"
)

const topicScheme = "kafka://"

func isTopic(arg string) bool { return strings.HasPrefix(arg, topicScheme) }

// isFollowed reports whether an argument is a topic that is read until an interrupt.
func isFollowed(arg string) bool {
	if !isTopic(arg) {
		return false
	}
	u, err := parseTopicURL(arg)
	return err == nil && u.follow
}

// A topicURL names a topic and what is read of it:
// kafka://host:port[,host:port…]/TOPIC[?partition=&from=&follow=&group=&state=&session=&save=&tls=&ca=&sasl=&properties=].
type topicURL struct {
	client    *topic.Client
	partition int // -1: all
	from      topic.Start
	follow    bool
	group     string        // the consumer group that this process is a member of; empty: none
	state     string        // where a consumer group saves its states: a folder, or topic:NAME
	session   time.Duration // the consumer group's session timeout
	save      time.Duration // how often states are saved
	base      string        // the URL without its options
	values    url.Values
}

func parseTopicURL(arg string) (*topicURL, error) {
	rest, query, _ := strings.Cut(strings.TrimPrefix(arg, topicScheme), "?")
	brokers, name, ok := strings.Cut(rest, "/")
	switch {
	case strings.Contains(rest, "@"):
		return nil, fmt.Errorf("kafka://: %w", errPassword)
	case !ok || name == "" || brokers == "" || strings.Contains(name, "/"):
		return nil, fmt.Errorf("%s: write the address as kafka://host:port/TOPIC", arg)
	}
	values, err := url.ParseQuery(query)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", arg, err)
	}
	u := &topicURL{
		client: &topic.Client{Brokers: strings.Split(brokers, ","), Topic: name}, partition: -1,
		from: topic.Start{Offset: -1}, base: topicScheme + rest, values: values,
	}
	for key := range values {
		if err := u.option(key, values.Get(key)); err != nil {
			return nil, fmt.Errorf("%s: %w", u.base, err)
		}
	}
	if err := u.checkGroupOptions(); err != nil {
		return nil, fmt.Errorf("%s: %w", u.base, err)
	}
	a, err := accessOf(values)
	if err == nil {
		err = a.configure(u.client)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", u.base, err)
	}
	return u, nil
}

// checkGroupOptions validates the options of a consumer group, and sets their defaults.
func (u *topicURL) checkGroupOptions() error {
	switch {
	case u.group == "" && (u.state != "" || u.session != 0 || u.save != 0):
		return errors.New("state=, session= and save= are for a consumer group; name it with group=")
	case u.group == "":
		return nil
	case u.state == "":
		return errors.New("group= needs state=topic:NAME or state=FOLDER, so that the next process can continue")
	case u.partition >= 0 || u.values.Has("from"):
		return errors.New("partition= and from= cannot be used with group=, which assigns the partitions and resumes each from its saved state")
	}
	u.session, u.save = cmp.Or(u.session, 10*time.Second), cmp.Or(u.save, 10*time.Second)
	return nil
}

func (u *topicURL) option(key, value string) (err error) {
	switch key {
	case "partition":
		if u.partition, err = strconv.Atoi(value); err != nil || u.partition < 0 {
			return fmt.Errorf("partition=%s is not a partition's number", value)
		}
	case "from":
		u.from, err = startOf(value)
		return err
	case "follow":
		if u.follow = value == "true"; !u.follow {
			return fmt.Errorf("unknown value follow=%s; write follow=true, or leave it out", value)
		}
	case "group":
		if u.group = value; value == "" {
			return errors.New("group= needs a name")
		}
	case "state":
		if u.state = value; value == "" || value == "topic:" {
			return errors.New("state= needs a folder, or topic:NAME")
		}
	case "session":
		if u.session, err = time.ParseDuration(value); err != nil || u.session < time.Second {
			return fmt.Errorf("session=%s is not a duration such as 10s", value)
		}
	case "save":
		if u.save, err = time.ParseDuration(value); err != nil || u.save <= 0 {
			return fmt.Errorf("save=%s is not a duration such as 10s", value)
		}
	case "tls", "ca", "sasl", "properties":
	default:
		return fmt.Errorf("unknown option %s; the options are partition, from, follow, group, state, session, save, tls, ca, sasl and properties", key)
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

// name is the address of a partition without any other option.
func (u *topicURL) name(partition int) string {
	return fmt.Sprintf("%s?partition=%d", u.base, partition)
}

// expandTopics replaces each topic URL in args by one URL per partition.
func expandTopics(args []string) (paths []string, err error) {
	for _, arg := range args {
		if !isTopic(arg) {
			paths = append(paths, arg)
			continue
		}
		u, err := parseTopicURL(arg)
		if err != nil {
			return nil, exit{2, err}
		}
		if u.group != "" {
			return nil, exit{2, fmt.Errorf("%s: group= is for check, with one topic", u.base)}
		}
		partitions := []int{u.partition}
		if u.partition < 0 {
			partitions, err = u.client.Partitions(context.Background())
			u.client.Close()
			if err != nil {
				return nil, fmt.Errorf("%s: %w", u.base, err)
			}
		}
		if u.follow && (len(partitions) > 1 || len(args) > 1) {
			return nil, exit{2, fmt.Errorf("%s: one process follows one partition; choose it with partition=N, the topic has %d", u.base, len(partitions))}
		}
		for _, p := range partitions {
			u.values.Set("partition", strconv.Itoa(p))
			paths = append(paths, u.base+"?"+u.values.Encode())
		}
	}
	return paths, nil
}

// openTopic opens one partition, which is read until ctx is done.
func openTopic(ctx context.Context, arg string, given *check.Choice) (*check.Trace, error) {
	src, err := topicSource(ctx, arg)
	if err != nil {
		return nil, err
	}
	return check.NewTrace(src, given)
}

// topicSource opens the partition that a URL names. A topic with one partition needs no partition=.
func topicSource(ctx context.Context, arg string) (*ingest.Source, error) {
	u, err := parseTopicURL(arg)
	if err != nil {
		return nil, err
	}
	if u.partition < 0 {
		partitions, err := u.client.Partitions(ctx)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", u.base, err)
		}
		if len(partitions) > 1 {
			return nil, fmt.Errorf("%s has %d partitions; name one with partition=", u.base, len(partitions))
		}
		u.partition = partitions[0]
	}
	p, err := u.client.Open(ctx, u.partition, u.from, u.follow)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", u.name(u.partition), err)
	}
	return ingest.NewFeed(p, u.name(u.partition), 0), nil
}
