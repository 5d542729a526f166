package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/observer"
	"github.com/tracecheck/tracecheck/internal/prose"
)

const (
	metadataTopic = "__cluster_metadata"
	metadataLog   = metadataTopic + "-0"
)

// quorum is the controllers of a running KRaft quorum: kraft://host:port[,host:port…][?follow=30s&keep=DIR].
type quorum struct {
	*address
	follow time.Duration // how long to keep reading after the end of the log; 0 stops there
	note   func(string)  // may be nil
}

func newQuorum(a *address, note func(string)) (q quorum, err error) {
	q.address, q.note = a, note
	for _, host := range a.hosts {
		if _, port, ok := strings.Cut(host, ":"); !ok || port == "" || a.topic != "" && a.topic != metadataTopic {
			return q, fmt.Errorf("%q is not host:port", strings.TrimSuffix(host+"/"+a.topic, "/"))
		}
	}
	if value := a.options.Get("follow"); a.options.Has("follow") {
		if q.follow, err = time.ParseDuration(value); err != nil || q.follow <= 0 {
			return q, fmt.Errorf("follow=%s is not a duration such as 30s", value)
		}
	}
	return q, nil
}

// connect returns the mirror of the quorum. Without a folder, it keeps no copy.
func (q quorum) connect(folder string) (*observer.Quorum, *observer.Mirror, error) {
	if folder != "" {
		if err := errors.Join(os.MkdirAll(folder, 0o755), setAside(folder)); err != nil {
			return nil, nil, err
		}
		// Reports call the copy by its address.
		if err := os.WriteFile(filepath.Join(folder, logdir.MirrorFile), []byte("source="+q.name+"\n"), 0o644); err != nil {
			return nil, nil, err
		}
	}
	controllers, err := observer.Connect(q.hosts, q.access.options()...)
	m := observer.NewMirror(controllers, folder)
	m.ShowProgress(q.note)
	return controllers, m, err
}

// setAside moves the copy of an earlier run into a folder of its own. It may have the only copy of lost records.
func setAside(folder string) error {
	if !exists(filepath.Join(folder, metadataLog)) {
		return nil
	}
	if exists(filepath.Join(folder, "meta.properties")) {
		return fmt.Errorf("keep=%s is a data directory of Kafka; choose another", folder)
	}
	earlier, err := os.MkdirTemp(folder, "before-"+time.Now().UTC().Format("20060102-150405")+"-")
	names, _ := fs.Glob(os.DirFS(folder), "diverged-*")
	for _, name := range append(names, metadataLog, logdir.MirrorFile) {
		if err == nil && exists(filepath.Join(folder, name)) {
			err = os.Rename(filepath.Join(folder, name), filepath.Join(earlier, name))
		}
	}
	return err
}

// begin asks the quorum for the first time, and tells somebody who has named a broker where the controllers are.
func (q quorum) begin(ctx context.Context, controllers *observer.Quorum, m *observer.Mirror) (hasLeader bool, err error) {
	hasLeader, err = m.Begin(ctx)
	if addresses, isBroker := controllers.BehindBrokers(); isBroker && err == nil && q.note != nil {
		hosts := cmp.Or(strings.Join(addresses, ","), "CONTROLLER:PORT")
		q.note(q.name + " is a broker, which describes the quorum and the partitions, but does not serve the metadata log. " +
			"To check that log, and to see since when a partition is offline: tracecheck check " + prose.ShellWord(quorumScheme+hosts))
	}
	return hasLeader, err
}

// read mirrors the quorum into folder. An interrupt ends the reading; what was read until then is checked.
func (q quorum) read(ctx context.Context, folder string) error {
	controllers, m, err := q.connect(folder)
	if err != nil {
		return err
	}
	defer controllers.Close()
	if hasLeader, err := q.begin(ctx, controllers, m); err != nil || !hasLeader {
		return err
	}
	return m.Run(ctx, false)
}

// followQuorum adds a quorum that is checked while it is read.
func (l *List) followQuorum(ctx context.Context, q quorum) error {
	controllers, m, err := q.connect(q.options.Get("keep"))
	if err != nil {
		return fmt.Errorf("%s: %w", q.name, err)
	}
	l.quorums = append(l.quorums, controllers)
	feed := m.Feed(ctx, q.name, q.follow)
	if _, err := q.begin(ctx, controllers, m); err != nil {
		return fmt.Errorf("%s: %w", q.name, err)
	}
	open := func() (*ingest.Source, error) { return ingest.NewFeed(feed, q.name, 0), nil }
	l.Sources = append(l.Sources, check.Source{Name: q.name, Live: true, Open: open, Waiting: func(idle func()) { feed.Idle = idle }})
	return nil
}

// hasRecords reports whether the copy of a quorum has a segment or a snapshot.
func hasRecords(folder string) bool {
	files, _ := fs.Glob(os.DirFS(folder), metadataLog+"/0*")
	return len(files) > 0
}
