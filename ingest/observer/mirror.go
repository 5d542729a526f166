package observer

import (
	"cmp"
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
	news     *news     // a pointer keeps Mirror comparable; nil unless somebody wants them
	progress *progress // the same

	quorum *Quorum
	folder string
	at     Position
	log    *os.File
	other  int

	stream *metadatalog.Stream // nil without a [Feed]
	anew   bool                // the next batches do not continue the ones before

	polled   time.Time
	pending  string // the answers of that time. They wait for the log, which says exactly where an epoch began
	goal     int64  // the high watermark in them
	caughtUp bool   // the last Fetch has reached the high watermark
	failure  error  // why the last step has not reached a leader; otherwise nil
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
	// rounds is how often [Mirror.Begin] asks a quorum in trouble. An election is over by then, and a dead voter is missed.
	rounds = 4
)

// Begin asks the controllers, a few times if something is amiss, and reports whether one leads. It fails at once if a login is
// refused, or if nobody answers.
func (m *Mirror) Begin(ctx context.Context) (hasLeader bool, err error) {
	q := m.quorum
	for round := 1; ; round++ {
		_, err := q.Views(ctx)
		if err := cmp.Or(ctx.Err(), q.refusedLogin(), err); err != nil {
			return false, err
		}
		m.polled = time.Now()
		if m.stream != nil && q.isCalm() && q.leader >= 0 { // without the log, these answers would say that all is well
			m.pending, m.goal = q.answers(), q.followed.last.HighWatermark
			return true, nil
		}
		if err := m.note(q.answers()); err != nil || q.isCalm() || round == rounds {
			return q.leader >= 0, err
		}
		wait(ctx, interval)
	}
}

// Run copies everything that is committed when it starts. With follow it continues through elections and lost
// connections until ctx ends, which is not an error. A second call resumes where the first stopped.
func (m *Mirror) Run(ctx context.Context, follow bool) error {
	defer m.close()
	m.caughtUp = false
	for heard, past := time.Now(), true; ctx.Err() == nil; past = false {
		if follow && m.news != nil {
			m.news.tell(m.news.note, past)
		}
		switch err := m.step(ctx); {
		case err != nil:
			return err
		case follow:
		case m.caughtUp && m.pending == "":
			return nil
		case m.failure == nil:
			heard = time.Now()
		case time.Since(heard) > patience:
			return m.failure
		}
	}
	if !follow {
		return ctx.Err()
	}
	return nil
}

// step writes down one round of answers, or fetches once. Its error is one that no other leader would mend.
func (m *Mirror) step(ctx context.Context) error {
	q := m.quorum
	if m.pending != "" && (q.leader < 0 || m.caughtUp || m.at.Offset >= m.goal && !m.anew) {
		text := m.pending
		m.pending = ""
		return m.note(text)
	}
	var unanswered error
	if m.pending == "" && (q.leader < 0 || time.Since(m.polled) >= interval) {
		wait(ctx, time.Until(m.polled.Add(interval)))
		if _, unanswered = q.Views(ctx); ctx.Err() != nil {
			return nil // those are no answers
		}
		if m.polled, m.pending = time.Now(), q.answers(); q.leader >= 0 {
			m.goal = q.followed.last.HighWatermark
		}
	}
	at, high, err := q.Follow(ctx, m.at, 500, m)
	if err == nil && at == m.at { // a leader with uncommitted records answers at once
		wait(ctx, interval/20)
	}
	isAtEnd := high >= 0 && at.Offset >= high && q.heldBack == nil
	m.at, m.failure, m.caughtUp = at, cmp.Or(unanswered, err), err == nil && isAtEnd && !m.anew
	m.progress.reach(at.Offset, high, time.Now())
	if q.leader < 0 {
		return nil
	}
	return err
}

func (m *Mirror) keepsNoCopy() bool { return m.folder == "" && m.stream != nil }

// note writes down answers.
func (m *Mirror) note(text string) error {
	if m.stream != nil {
		m.stream.Answers(text)
	}
	if m.keepsNoCopy() {
		return nil
	}
	folder := filepath.Join(m.folder, topicName+"-0")
	if err := os.MkdirAll(folder, 0o700); err != nil {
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
	if m.stream != nil {
		m.stream.Batches(first, batches, m.anew)
	}
	if m.anew = false; m.keepsNoCopy() {
		return nil
	}
	if m.log == nil {
		if err := os.MkdirAll(m.metadata(), 0o700); err != nil {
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
	if m.stream != nil {
		m.stream.Snapshot(at.Offset, at.Epoch, content)
	}
	if m.anew = false; m.keepsNoCopy() {
		return nil
	}
	if err := m.close(); err != nil {
		return err
	}
	if err := os.MkdirAll(m.metadata(), 0o700); err != nil {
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
	if !m.anew { // otherwise nothing was written since the last time
		m.other++
	}
	if m.news != nil {
		m.news.image = nil
	}
	m.anew = true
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
