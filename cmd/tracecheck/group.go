package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/checkpoint"
	"github.com/tracecheck/tracecheck/checkpoint/freeze"
	"github.com/tracecheck/tracecheck/ingest/topic"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// groupRun runs check as a member of a Kafka consumer group. When a rebalance moves a partition, its new owner
// continues from the saved states.
type groupRun struct {
	*checkRun
	url   *topicURL
	store checkpoint.Store

	states  *freeze.Plan
	form    checkpoint.Form
	version string     // of this build
	loading sync.Mutex // one partition loads at a time, because that holds all its compressed states

	ctx    context.Context // of the whole run
	cancel context.CancelFunc

	mu     sync.Mutex     // guards the fields below and the outputs
	shares map[int]*share // by partition number
	left   map[int]bool   // assigned partitions that are not yet read to their end
	err    error          // the first error
	crash  any            // the first panic
}

// groupIn returns the topic URL in args that has group=, or nil.
func groupIn(args []string) (*topicURL, error) {
	for _, arg := range args {
		if !isTopic(arg) || isCluster(arg) {
			continue
		}
		u, err := parseTopicURL(arg)
		switch {
		case err != nil:
			return nil, exit{2, err}
		case u.group != "" && len(args) > 1:
			return nil, exit{2, fmt.Errorf("%s: with group=, pass one topic and nothing else", u.base)}
		case u.group != "":
			return u, nil
		}
	}
	return nil, nil
}

// asMember replaces [checkFlags.run] for a consumer group.
func (f *checkFlags) asMember(c *cobra.Command, u *topicURL) error {
	switch {
	case f.context > 0:
		return exit{2, errors.New("--context does not work in a consumer group: neighbouring records belong to other traces")}
	case len(f.nodes) > 0 || f.follow:
		return exit{2, errors.New("--node and --follow are for files; a topic has follow=true")}
	}
	if f.specification != nil {
		if _, err := f.specification.Choice(nil); err != nil {
			return exit{2, err}
		}
	}
	there, err := u.client.Partitions(context.Background())
	if err != nil {
		return exit{3, fmt.Errorf("%s: %w", u.base, err)}
	}
	return f.withOutputs(c, len(there), u.follow, func(r *checkRun) error { return r.group(u) })
}

// group checks the topic until an interrupt. Without follow=true, it stops at the end of the assigned partitions.
func (r *checkRun) group(u *topicURL) error {
	ctx, cancel := context.WithCancel(r.interrupt.ctx)
	defer cancel()
	store, err := u.store(ctx)
	if err != nil {
		return exit{3, fmt.Errorf("%s: %w", u.base, err)}
	}
	defer store.Close()
	g := &groupRun{checkRun: r, url: u, store: store, version: version(), ctx: ctx, cancel: cancel, shares: make(map[int]*share)}
	defer g.release()
	if g.states, g.form, err = r.stateForm(r.given); err != nil {
		return exit{2, err}
	}
	// The code of the program takes memory too, which Go's limit does not count. A lower GOMEMLIMIT stays.
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), int64(r.memory)-codeSize)))
	members, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{
		ID: u.group, Brokers: u.client.Brokers, Topics: []string{u.client.Topic},
		Dialer:         &kafka.Dialer{ClientID: "tracecheck", Timeout: dialTimeout, DualStack: true, TLS: u.client.TLS, SASLMechanism: u.client.SASL},
		SessionTimeout: u.session, HeartbeatInterval: u.session / 5, RebalanceTimeout: 6 * u.session, JoinGroupBackoff: time.Second,
		GroupBalancers:        []kafka.GroupBalancer{kafka.RangeGroupBalancer{}},
		WatchPartitionChanges: true, StartOffset: kafka.FirstOffset,
	})
	if err != nil {
		return exit{2, fmt.Errorf("%s: %w", u.base, err)}
	}
	g.generations(members)
	members.Close() // waits until every partition is saved
	if g.crash != nil {
		panic(g.crash)
	}
	if g.err != nil {
		return exit{3, fmt.Errorf("%s: %w", u.base, g.err)}
	}
	return g.finish()
}

const (
	dialTimeout = 10 * time.Second
	codeSize    = 24 << 20
	// Active keys get one part in activeShare of --memory. The rest is for garbage, fetched records and the index of idle keys.
	activeShare = 3
)

// generations rejoins the consumer group after each rebalance, until the run ends.
func (g *groupRun) generations(members *kafka.ConsumerGroup) {
	failed := 0
	for {
		gen, err := members.Next(g.ctx)
		switch {
		case g.ctx.Err() != nil:
			return
		case err != nil:
			var of kafka.Error
			// An unknown member id or an old generation only means that we missed a rebalance.
			if failed++; failed >= maxJoinAttempts || errors.As(err, &of) && !of.Temporary() && of != kafka.UnknownMemberId && of != kafka.IllegalGeneration {
				g.fail(g.url.client.Plain(err))
				return
			}
			continue
		}
		failed = 0
		g.generation(gen)
	}
}

// maxJoinAttempts is how often in a row joining the group may fail.
const maxJoinAttempts = 10

// generation starts a goroutine for each assigned partition. They run until the next rebalance.
func (g *groupRun) generation(gen *kafka.Generation) {
	var mine []int
	for _, a := range gen.Assignments[g.url.client.Topic] {
		mine = append(mine, a.ID)
	}
	slices.Sort(mine)
	g.mu.Lock()
	g.release()
	g.left = make(map[int]bool)
	for _, number := range mine {
		g.left[number] = true
	}
	g.mu.Unlock()
	g.logf("generation %d of group %s: %s", gen.ID, g.url.group, partitions(mine))
	if len(mine) == 0 && !g.url.follow {
		g.cancel()
	}
	for _, number := range mine {
		gen.Start(func(ctx context.Context) {
			defer func() {
				if p := recover(); p != nil {
					g.mu.Lock()
					g.crash = p
					g.mu.Unlock()
					g.cancel()
				}
			}()
			if err := g.hold(ctx, gen, number, int(g.memory)/activeShare/len(mine)); err != nil {
				g.fail(fmt.Errorf("partition %d: %w", number, err))
			}
		})
	}
}

// partitions formats a list: "partitions 0, 3".
func partitions(numbers []int) string {
	switch len(numbers) {
	case 0:
		return "no partition"
	case 1:
		return fmt.Sprintf("partition %d", numbers[0])
	}
	return "partitions " + strings.Trim(strings.Join(strings.Fields(fmt.Sprint(numbers)), ", "), "[]")
}

// logf prints a message about the consumer group.
func (g *groupRun) logf(format string, args ...any) {
	if g.quiet {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	report.Fprintf(g.stderr, "tracecheck: "+format+"\n", args...)
}

// fail records the first error and ends the run.
func (g *groupRun) fail(err error) {
	g.mu.Lock()
	if g.err == nil {
		g.err = err
	}
	g.mu.Unlock()
	g.cancel()
}

// hold checks a partition for as long as this member has it.
func (g *groupRun) hold(ctx context.Context, gen *kafka.Generation, number, budget int) error {
	ctx, cancel := merged(ctx, g.ctx)
	defer cancel()
	s, err := g.loadShare(ctx, number, budget)
	if err != nil {
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	g.mu.Lock()
	g.shares[number] = s
	g.mu.Unlock()
	clock := make(chan error, 1)
	go func() { clock <- s.maintain(ctx, gen) }()
	err = s.read(ctx)
	if err == nil && ctx.Err() == nil { // the partition is read to its end
		err = s.saveAndCommit(gen)
		g.end(number)
		<-ctx.Done() // returning would end the generation for all partitions
	}
	cancel()
	err = errors.Join(err, <-clock, s.saveAndCommit(gen))
	if g.metrics != nil && number < len(g.metrics.traces) {
		g.metrics.trace(number).now.Store(nil) // another member has it now
	}
	return err
}

// merged returns a context that is done when a or b is.
func merged(a, b context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(b)
	stop := context.AfterFunc(a, cancel)
	return ctx, func() { stop(); cancel() }
}

// end notes that a partition has been read to its end.
func (g *groupRun) end(number int) {
	g.mu.Lock()
	delete(g.left, number)
	all := len(g.left) == 0
	g.mu.Unlock()
	if all {
		g.cancel()
	}
}

// print writes a finding to the outputs, which all partitions share.
func (g *groupRun) print(r *report.Report, f *report.Finding) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.outs.found(r, f)
}

// release forgets the partitions of a generation that has ended.
func (g *groupRun) release() {
	for _, s := range g.shares {
		s.kept.Close()
	}
	clear(g.shares)
}

// finish reports on the keys that this member owns at the end, including what earlier owners checked.
func (g *groupRun) finish() error {
	t := tally{verdicts: make(map[replay.Verdict]int), before: storedViolations{}}
	for _, number := range slices.Sorted(maps.Keys(g.shares)) {
		s := g.shares[number]
		t.partitions++
		t.before.read(s.kept)
		if s.kept.LostStates() > 0 {
			g.code = report.Worse(g.code, 3)
		}
		for why, n := range s.skippedRecords.Count {
			t.read, t.ignored = t.read+n, t.ignored+n
			if why == whyUnknown {
				t.ignored, t.unrecognised = t.ignored-n, t.unrecognised+n
			}
		}
		err := s.each(func(k *keyed) error {
			s.drop(k)
			return g.finishKey(k, &t)
		})
		if err != nil {
			return err
		}
	}
	if len(t.before) > 0 {
		g.code = report.Worse(g.code, 1)
	}
	if t.keys == t.empty {
		g.code = report.Worse(g.code, report.ExitCode(replay.Inconclusive))
	}
	if g.strict && t.unrecognised > 0 {
		g.code = report.Worse(g.code, 3)
	}
	if g.quiet {
		return nil
	}
	return t.write(g.stderr, g.url)
}

// finishKey reports on one key. The report stays in memory only if an output needs it later.
func (g *groupRun) finishKey(k *keyed, t *tally) error {
	if err := k.Finish(); err != nil {
		return err
	}
	r := k.Report
	r.Strict, r.FailOn = g.strict, g.failOn
	t.add(r)
	if !r.Empty() || r.Strict {
		g.code = report.Worse(g.code, r.ExitCode())
	}
	if !g.outs.streamed() {
		g.reports = append(g.reports, r)
	}
	return g.outs.end(r)
}

// store opens the folder or topic of saved states.
func (u *topicURL) store(ctx context.Context) (checkpoint.Store, error) {
	name, is := strings.CutPrefix(u.state, "topic:")
	if !is {
		return checkpoint.NewFolder(u.state)
	}
	there, err := u.client.Partitions(ctx)
	if err != nil {
		return nil, err
	}
	return checkpoint.NewTopic(ctx, &topic.Client{Brokers: u.client.Brokers, Topic: name, TLS: u.client.TLS, SASL: u.client.SASL}, len(there))
}
