// Package source knows what an argument of the command means: a file, a folder, standard input, a topic, or a running
// cluster.
package source

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/observer"
	"github.com/tracecheck/tracecheck/internal/systems"
)

// Settings say how the arguments are read.
type Settings struct {
	Stdin  io.Reader
	Follow bool  // files and folders are followed
	Live   bool  // a pipe may never end
	Saves  bool  // what is followed keeps a state
	Poll   *Poll // that has the argument; usually nil

	Written []string     // files and folders that the run writes, and so never reads
	Note    func(string) // is told how far the asking of a cluster has come, and when a topic waits for its broker; may be nil

	// Stopped is called if the context has ended the copy of a running quorum, which is checked all the same. whole says
	// that the copy had caught up. It may be nil.
	Stopped func(whole bool)
}

// List is the sources of the arguments.
type List struct {
	Sources []check.Source
	Stopped bool               // see [Settings.Stopped]
	folders []string           // temporary, with the copies of running clusters
	quorums []*observer.Quorum // that are followed
	asked   []*systems.System
}

// Close deletes the copies of running clusters.
func (l *List) Close() {
	for _, q := range l.quorums {
		q.Close()
	}
	for _, folder := range l.folders {
		os.RemoveAll(folder)
	}
}

// wrong marks a mistake in the command line.
func wrong(err error) error { return check.OptionError{Err: err} }

// Resolve turns arguments into sources, and copies the running clusters among them. ctx ends that, and later the
// reading of topics. Close the list also after an error.
func Resolve(ctx context.Context, args []string, s Settings) (*List, error) {
	l := &List{}
	if i := slices.Index(args, "-"); i >= 0 && slices.Contains(args[i+1:], "-") {
		return l, wrong(errors.New("stdin is named twice"))
	}
	for _, arg := range args {
		var err error
		switch kind := kindOf(arg); {
		case s.Follow && (arg == "-" || kind == topicAddress):
			name, _ := withoutSecrets(arg)
			err = wrong(fmt.Errorf("--follow is for files; %s needs no flag: stdin is always followed, and a topic takes follow=true", name))
		case s.Follow && kind == quorumAddress && len(args) > 1:
			err = wrong(errors.New("with --follow, a quorum must be the only argument; follow the logs in another process"))
		case s.Saves && kind == quorumAddress:
			err = wrong(errors.New("--state is for files; a quorum is read anew at each start"))
		case arg == "-":
			l.Sources = append(l.Sources, check.Source{Name: "<stdin>", Pipe: s.Stdin, Live: s.Live})
		case kind == noAddress:
			err = l.addPath(ctx, arg, s)
		case kind == topicAddress:
			err = withHostHint(l.addTopic(ctx, arg, len(args) == 1, s.Note))
		case kind == membersAddress:
			err = l.addMembers(ctx, arg, s)
		default:
			err = withHostHint(l.addCluster(ctx, arg, s))
		}
		if err != nil {
			return l, err
		}
	}
	return l, nil
}

func (l *List) addPath(ctx context.Context, path string, s Settings) error {
	if strings.Contains(path, "://") && !exists(path) { // a mistyped address may hold a password
		name, _ := withoutSecrets(path)
		return fmt.Errorf("%s: no such file; an address begins with %s or %s, or with etcd://, consul://, nomad:// or nats://", name, kafkaScheme, quorumScheme)
	}
	live := s.Follow
	if info, err := os.Stat(path); err == nil && !info.IsDir() && !info.Mode().IsRegular() {
		if s.Follow && info.Mode()&os.ModeNamedPipe == 0 {
			return wrong(fmt.Errorf("--follow: %s is not a file", path))
		}
		live = s.Live
	}
	if s.Follow {
		awaitFiles(ctx, path)
	}
	l.Sources = append(l.Sources, check.Source{Path: path, Live: live, Except: s.Written})
	return nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// awaitFiles gives servers that start together with the check some time to write into an empty folder. If it stays
// empty, it is probably the wrong one.
func awaitFiles(ctx context.Context, folder string) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	never := func(string) bool { return false }
	for ctx.Err() == nil {
		if _, err := ingest.Expand([]string{folder}, never, never); err == nil {
			return
		}
		select {
		case <-ctx.Done():
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// mirror is a running cluster that is copied into a folder, and checked there.
type mirror interface {
	read(ctx context.Context, folder string) error
}

// addCluster copies a running quorum or cluster.
func (l *List) addCluster(ctx context.Context, arg string, s Settings) error {
	a, err := parse(arg)
	if err != nil {
		return wrong(err)
	}
	var m mirror
	if a.kind == quorumAddress {
		m, err = newQuorum(a, s.Note)
	} else {
		m, err = newCluster(a)
	}
	if err != nil {
		return wrong(fmt.Errorf("%s: %w", a.name, err))
	}
	if q, isQuorum := m.(quorum); isQuorum && (s.Follow || q.follow > 0) {
		return l.followQuorum(ctx, q)
	}
	if s.Follow {
		return wrong(fmt.Errorf("--follow: %s is not a log of lines", a.name))
	}
	folder := a.options.Get("keep")
	if folder == "" {
		if folder, err = os.MkdirTemp("", "tracecheck"); err != nil {
			return err
		}
		l.folders = append(l.folders, folder)
	}
	err = m.read(ctx, folder)
	l.Stopped = a.kind == quorumAddress && ctx.Err() != nil && hasRecords(folder)
	switch {
	case l.Stopped && s.Stopped != nil:
		s.Stopped(err == nil)
	case !l.Stopped && err != nil:
		return fmt.Errorf("%s: %w", a.name, err)
	}
	if a.kind == quorumAddress { // the copies of earlier runs lie beside it
		folder = filepath.Join(folder, metadataLog)
	}
	l.Sources = append(l.Sources, check.Source{Path: folder})
	return nil
}
