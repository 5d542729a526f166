package member

import (
	"context"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/checkpoint"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/saved"
	"github.com/tracecheck/tracecheck/ingest/topic"
)

// openStore opens the folder or topic of saved states.
func (g *groupRun) openStore() (checkpoint.Store, error) {
	u := g.Topic
	there, err := u.Client.Partitions(g.ctx)
	if err != nil {
		return nil, err
	}
	name, is := strings.CutPrefix(u.State, "topic:")
	if !is {
		folder, err := checkpoint.NewFolder(u.State)
		if saved.IsDiskFull(err) { // the first save says so
			err = nil
		}
		return folder, err
	}
	log := &topic.Client{Brokers: u.Client.Brokers, Topic: name, TLS: u.Client.TLS, SASL: u.Client.SASL, Waiting: g.waiting}
	store, err := checkpoint.NewTopic(g.ctx, log, len(there))
	if err != nil || !u.Follow {
		return store, err
	}
	return patientStore{store, g.ctx}, nil
}

// patientStore is the topic of states of a member that follows. It waits for its brokers for as long as the member runs,
// whatever time its callers allow.
type patientStore struct {
	checkpoint.Store
	run context.Context
}

// insist repeats a call. That is safe, because a name is never used for another value.
func (s patientStore) insist(ctx context.Context, call func(context.Context) error) error {
	const timeout = 30 * time.Second
	err := call(ctx)
	for topic.Away(err) && s.run.Err() == nil && ctx.Err() != context.Canceled {
		if ctx.Err() == nil {
			err = call(ctx)
			continue
		}
		again, cancel := context.WithTimeout(s.run, timeout)
		err = call(again)
		cancel()
	}
	return err
}

func (s patientStore) All(ctx context.Context, partition int) (records []checkpoint.Record, err error) {
	err = s.insist(ctx, func(ctx context.Context) (err error) {
		records, err = s.Store.All(ctx, partition)
		return err
	})
	return records, err
}

func (s patientStore) Has(ctx context.Context, partition int, name string) (has bool, err error) {
	err = s.insist(ctx, func(ctx context.Context) (err error) {
		has, err = s.Store.Has(ctx, partition, name)
		return err
	})
	return has, err
}

func (s patientStore) Put(ctx context.Context, partition int, records []checkpoint.Record) error {
	return s.insist(ctx, func(ctx context.Context) error { return s.Store.Put(ctx, partition, records) })
}

func (s patientStore) Remove(ctx context.Context, partition int, names []string) error {
	return s.insist(ctx, func(ctx context.Context) error { return s.Store.Remove(ctx, partition, names) })
}
