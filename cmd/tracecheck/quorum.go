package main

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/observer"
)

// A quorumURL names the controllers of a running KRaft quorum and how they are read:
// kraft://host:port[,host:port…][?follow=30s&keep=DIR&tls=true&ca=FILE&sasl=MECHANISM&properties=FILE].
type quorumURL struct {
	name        string // without its options
	controllers []string
	options     []kgo.Opt
	follow      time.Duration // how long to keep reading after the end of the log; 0 stops there
	keep        string        // the folder for the fetched log; empty for a temporary one
}

const quorumScheme = "kraft://"

func parseQuorumURL(arg string) (quorumURL, error) {
	var q quorumURL
	// net/url cannot parse a list of hosts.
	rest, query, _ := strings.Cut(strings.TrimPrefix(arg, quorumScheme), "?")
	if strings.Contains(rest, "@") {
		return q, fmt.Errorf("kraft://: %w", errPassword)
	}
	hosts := strings.TrimSuffix(rest, "/")
	q.name = quorumScheme + hosts
	for host := range strings.SplitSeq(hosts, ",") {
		if _, port, ok := strings.Cut(host, ":"); !ok || port == "" {
			return q, fmt.Errorf("%s: %q is not host:port", q.name, host)
		}
		q.controllers = append(q.controllers, host)
	}
	values, err := url.ParseQuery(query)
	for name := range values {
		if err == nil {
			err = q.option(name, values.Get(name))
		}
	}
	var a access
	if err == nil {
		a, err = accessOf(values)
	}
	if err != nil {
		return q, fmt.Errorf("%s: %w", q.name, err)
	}
	q.options = a.options()
	return q, nil
}

func (q *quorumURL) option(name, value string) (err error) {
	switch name {
	case "keep":
		if q.keep = value; value == "" {
			return errors.New("keep= needs a folder")
		}
	case "follow":
		if q.follow, err = time.ParseDuration(value); err != nil || q.follow <= 0 {
			return fmt.Errorf("follow=%s is not a duration such as 30s", value)
		}
	case "tls", "ca", "sasl", "properties":
	default:
		return fmt.Errorf("unknown option %s; the options are follow, keep, tls, ca, sasl and properties", name)
	}
	return nil
}

// options returns the settings as options for franz-go.
func (a access) options() (opts []kgo.Opt) {
	if a.tls != nil {
		opts = append(opts, kgo.DialTLSConfig(a.tls))
	}
	s := scram.Auth{User: a.user, Pass: a.password}
	switch a.mechanism {
	case "PLAIN":
		opts = append(opts, kgo.SASL(plain.Auth{User: a.user, Pass: a.password}.AsMechanism()))
	case "SCRAM-SHA-256":
		opts = append(opts, kgo.SASL(s.AsSha256Mechanism()))
	case "SCRAM-SHA-512":
		opts = append(opts, kgo.SASL(s.AsSha512Mechanism()))
	}
	return opts
}

// mirrorClusters copies every running quorum or cluster among args into a folder, and returns that in its place. Remove deletes
// the temporary folders.
func mirrorClusters(in *interrupt, args []string) (paths []string, remove func(), err error) {
	var folders []string
	remove = func() {
		for _, folder := range folders {
			os.RemoveAll(folder)
		}
	}
	for _, arg := range args {
		var name, folder string
		var read func(context.Context, string) error
		switch {
		case strings.HasPrefix(arg, quorumScheme):
			var q quorumURL
			q, err = parseQuorumURL(arg)
			name, folder, read = q.name, q.keep, q.read
		case isCluster(arg):
			var c clusterURL
			c, err = parseClusterURL(arg)
			name, folder, read = c.name, c.keep, c.read
		default:
			paths = append(paths, arg)
			continue
		}
		if err != nil {
			return nil, remove, exit{2, err}
		}
		if folder == "" {
			if folder, err = os.MkdirTemp("", "tracecheck"); err != nil {
				return nil, remove, exit{3, err}
			}
			folders = append(folders, folder)
		}
		if err := read(in.listen(), folder); err != nil {
			return nil, remove, exit{3, fmt.Errorf("%s: %w", name, err)}
		}
		paths = append(paths, folder)
	}
	return paths, remove, nil
}

// read mirrors the quorum into folder. An interrupt ends the reading; what was read until then is checked.
func (q quorumURL) read(ctx context.Context, folder string) error {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	// Reports call the copy by its address.
	if err := os.WriteFile(filepath.Join(folder, logdir.MirrorFile), []byte("source="+q.name+"\n"), 0o644); err != nil {
		return err
	}
	quorum, err := observer.Connect(q.controllers, q.options...)
	if err != nil {
		return err
	}
	defer quorum.Close()
	m := observer.NewMirror(quorum, folder)
	if err := m.Run(ctx, false); err != nil || q.follow == 0 {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, q.follow)
	defer cancel()
	return m.Run(ctx, true)
}
