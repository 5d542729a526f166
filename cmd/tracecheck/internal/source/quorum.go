package source

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/observer"
)

// quorum is the controllers of a running KRaft quorum: kraft://host:port[,host:port…][?follow=30s&keep=DIR].
type quorum struct {
	*address
	follow time.Duration // how long to keep reading after the end of the log; 0 stops there
	note   func(string)  // is told that it follows, and of unclean elections meanwhile; may be nil
}

func newQuorum(a *address, note func(string)) (q quorum, err error) {
	q.address, q.note = a, note
	for _, host := range a.hosts {
		if _, port, ok := strings.Cut(host, ":"); !ok || port == "" || a.topic != "" {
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

// read mirrors the quorum into folder. An interrupt ends the reading; what was read until then is checked.
func (q quorum) read(ctx context.Context, folder string) error {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	// Reports call the copy by its address.
	if err := os.WriteFile(filepath.Join(folder, logdir.MirrorFile), []byte("source="+q.name+"\n"), 0o644); err != nil {
		return err
	}
	controllers, err := observer.Connect(q.hosts, q.access.options()...)
	if err != nil {
		return err
	}
	defer controllers.Close()
	m := observer.NewMirror(controllers, folder)
	if q.follow > 0 && q.note != nil {
		q.note(fmt.Sprintf("following %s for %s", q.name, q.follow))
		m.Tell(q.note)
	}
	if err := m.Run(ctx, false); err != nil || q.follow == 0 {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, q.follow)
	defer cancel()
	return m.Run(ctx, true)
}

// hasRecords reports whether the copy of a quorum has a segment or a snapshot.
func hasRecords(folder string) bool {
	files, _ := fs.Glob(os.DirFS(folder), "__cluster_metadata-0/0*")
	return len(files) > 0
}
