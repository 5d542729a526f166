package observer

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// A Mirror copies a quorum into a folder. Its __cluster_metadata-0 has the snapshots and segments, and the answers of the
// controllers in describe.txt. If a new leader's log contradicts the copy, the rest goes to diverged-1/__cluster_metadata-0.
type Mirror struct {
	news *news // a pointer keeps Mirror comparable; nil unless somebody wants them

	quorum *Quorum
	folder string
	at     Position
	log    *os.File
	other  int
}

// news is the unclean elections, and who is told of them.
type news struct {
	elections
	note func(text string)
}

// Tell has note told of each unclean election of a partition while the mirror follows. It may be nil.
func (m *Mirror) Tell(note func(text string)) {
	if note != nil {
		m.news = &news{note: note}
	}
}

// NewMirror mirrors q into folder.
func NewMirror(q *Quorum, folder string) *Mirror { return &Mirror{quorum: q, folder: folder} }

const (
	// interval is the time between two polls of the controllers' views, and between two looks for a leader.
	interval = time.Second
	// patience is how long to wait for a leader when not following.
	patience = 30 * time.Second
)

// Run copies everything that is committed when it starts. With follow it continues through elections and lost
// connections until ctx ends, which is not an error. A second call resumes where the first stopped.
func (m *Mirror) Run(ctx context.Context, follow bool) error {
	defer m.close()
	goal := int64(-1)
	var polled time.Time
	heard := time.Now()
	for past := true; ctx.Err() == nil; past = false {
		if follow && m.news != nil {
			m.news.tell(m.news.note, past)
		}
		if m.quorum.leader < 0 || time.Since(polled) >= interval {
			polled = time.Now()
			if err := m.poll(ctx); err != nil && !follow && time.Since(heard) > patience {
				return err
			}
		}
		at, high, err := m.quorum.Follow(ctx, m.at, 500, m)
		m.at = at
		switch {
		case err == nil:
			heard = time.Now()
		case m.quorum.leader >= 0:
			return err
		case !follow && time.Since(heard) > patience:
			return err
		default:
			wait(ctx, interval) // for an election
			continue
		}
		if goal < 0 {
			goal = high
		}
		if !follow && goal >= 0 && m.at.Offset >= goal {
			return nil
		}
	}
	if !follow {
		return ctx.Err()
	}
	return nil
}

// poll writes down what every controller says. One that knows no leader says nothing.
func (m *Mirror) poll(ctx context.Context) error {
	views, err := m.quorum.Views(ctx)
	if err != nil {
		return err
	}
	text := ""
	for _, v := range views {
		if v.Leader >= 0 {
			text += v.Status() + v.Replication()
		}
	}
	folder := filepath.Join(m.folder, topicName+"-0")
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	f, err := os.OpenFile(filepath.Join(folder, metadatalog.AnswersFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}

// metadata is the folder of the log that is written now.
func (m *Mirror) metadata() string {
	if m.other > 0 {
		return filepath.Join(m.folder, fmt.Sprintf("diverged-%d", m.other), topicName+"-0")
	}
	return filepath.Join(m.folder, topicName+"-0")
}

// Append implements [Sink].
func (m *Mirror) Append(first int64, batches []byte) error {
	if m.log == nil {
		if err := os.MkdirAll(m.metadata(), 0o755); err != nil {
			return err
		}
		var err error
		if m.log, err = os.Create(filepath.Join(m.metadata(), fmt.Sprintf("%020d.log", first))); err != nil {
			return err
		}
	}
	if m.news != nil {
		m.news.read(batches)
	}
	_, err := m.log.Write(batches)
	return err
}

// Snapshot implements [Sink].
func (m *Mirror) Snapshot(at Position, content []byte) error {
	if err := m.close(); err != nil {
		return err
	}
	if err := os.MkdirAll(m.metadata(), 0o755); err != nil {
		return err
	}
	if m.news != nil {
		m.news.image = nil
		m.news.read(content)
	}
	return os.WriteFile(filepath.Join(m.metadata(), fmt.Sprintf("%020d-%010d.checkpoint", at.Offset, at.Epoch)), content, 0o644)
}

// Diverged implements [Sink].
func (m *Mirror) Diverged(Position) error {
	m.other++
	if m.news != nil {
		m.news.image = nil
	}
	return m.close()
}

// close ends the segment; the next Append begins another.
func (m *Mirror) close() error {
	if m.log == nil {
		return nil
	}
	err := m.log.Close()
	m.log = nil
	return err
}

// wait returns after d, or when ctx ends.
func wait(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
	case <-t.C:
	}
}
