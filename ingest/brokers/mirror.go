// Package brokers copies partitions from a running Kafka cluster into a folder that package logdir reads.
// Users are not meant to call it.
//
// It only reads, joins no consumer group and commits nothing. It sends raw Fetch requests, because the rules need the
// headers and markers that a consumer hides.
package brokers

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/tracecheck/tracecheck/ingest/logdir"
)

// Internal are the topics of the coordinators, which are always copied.
var Internal = []string{"__consumer_offsets", transactionState}

const transactionState = "__transaction_state"

// Mirror is a copy of a running cluster.
type Mirror struct {
	Name   string   // for reports: "kafka://broker:9092"
	Folder string   // must be empty
	Topics []string // copied in full; from other partitions, only the batch that blocks consumers is copied

	client *kgo.Client
	high   strings.Builder // replication-offset-checkpoint
}

// Run makes the copy.
//
// It looks at the transaction coordinators before and after all other partitions. If a producer had no transaction during
// that whole time, one that is open in a partition hangs. This needs no clock.
func (m *Mirror) Run(ctx context.Context, options ...kgo.Opt) (err error) {
	if old, _ := os.ReadDir(m.Folder); len(old) > 0 {
		return fmt.Errorf("the directory %s is not empty; give keep= a new one", m.Folder)
	}
	if m.client, err = kgo.NewClient(append(options, kgo.ClientID("tracecheck"), kgo.DisableClientMetrics())...); err != nil {
		return err
	}
	defer m.client.Close()
	others, coordinators, err := m.list(ctx)
	if err != nil {
		return err
	}
	before, err := m.offsets(ctx, coordinators, latest, uncommitted)
	if err != nil {
		return err
	}
	for _, some := range [][]*partition{others, coordinators} {
		if err := m.copyAll(ctx, some); err != nil {
			return err
		}
	}
	if m.high.Len() == 0 {
		return errors.New("no consumer groups or transactions are visible; check that the user may read the internal topics, or add ?topics=NAME")
	}
	about := fmt.Sprintf("source=%s\ntime=%d\n", m.Name, time.Now().UnixMilli())
	for _, p := range coordinators {
		about += fmt.Sprintf("%s %d %d\n", p.topic, p.number, before[p.String()])
	}
	return errors.Join(
		os.WriteFile(filepath.Join(m.Folder, logdir.MirrorFile), []byte(about), 0o644),
		os.WriteFile(filepath.Join(m.Folder, "replication-offset-checkpoint"), []byte(m.high.String()), 0o644),
	)
}

// copyAll copies what is wanted of some partitions, up to where they end now.
func (m *Mirror) copyAll(ctx context.Context, all []*partition) error {
	start, err1 := m.offsets(ctx, all, earliest, uncommitted)
	// If the last stable offset is below an end that was read earlier, a transaction is open there.
	end, err2 := m.offsets(ctx, all, latest, uncommitted)
	stable, err3 := m.offsets(ctx, all, latest, committed)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	for _, p := range all {
		from, to := start[p.String()], end[p.String()]
		if !slices.Contains(m.Topics, p.topic) && !slices.Contains(Internal, p.topic) {
			// Retention may have moved the last stable offset up to the start, where another producer's batch can be.
			if stable[p.String()] <= from && from > 0 {
				continue
			}
			from = stable[p.String()]
			to = min(to, from+1)
		}
		if from >= to {
			continue
		}
		if err := m.copy(ctx, p, from, to); err != nil {
			return fmt.Errorf("reading %s: %w", p, err)
		}
		fmt.Fprintf(&m.high, "%s %d %d\n", p.topic, p.number, to)
	}
	return nil
}

// copy writes the batches that begin below to into one segment.
func (m *Mirror) copy(ctx context.Context, p *partition, from, to int64) error {
	folder := filepath.Join(m.Folder, p.String())
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	id := "version: 0\ntopic_id: " + base64.RawURLEncoding.EncodeToString(p.id[:])
	if err := os.WriteFile(filepath.Join(folder, "partition.metadata"), []byte(id), 0o644); err != nil {
		return err
	}
	f, err := os.Create(filepath.Join(folder, fmt.Sprintf("%020d.log", from)))
	if err != nil {
		return err
	}
	for from < to && err == nil {
		var batches []byte
		if batches, from, err = m.fetch(ctx, p, from, to); err == nil {
			_, err = f.Write(batches)
		}
	}
	return errors.Join(err, f.Close())
}
