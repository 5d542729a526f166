package source

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/ask"
)

var errLogin = errors.New("do not put a user, a password or a token into the address, because ps would show them; " +
	"set the environment variables of the system's own tool, which tracecheck help ask lists")

// addMembers asks the members of a running cluster: etcd://host:port[,host:port…][?timeout=5m&keep=DIR].
func (l *List) addMembers(ctx context.Context, arg string, s Settings) error {
	a, err := parse(arg)
	if err != nil {
		return wrong(err)
	}
	system := ask.SystemOf(arg)
	o, err := a.askOptions()
	switch {
	case s.Follow:
		err = errors.New("with --follow it must be the only argument; follow the logs in another process")
	case a.options.Has("every") && s.Poll == nil:
		err = errors.New("every= needs --follow")
	case slices.Contains(l.asked, system):
		err = errors.New("name one cluster of a system at a time, with commas between its hosts")
	}
	if err != nil {
		return wrong(fmt.Errorf("%s: %w", a.name, err))
	}
	l.asked = append(l.asked, system)
	o.Judge = func(answers []byte) ask.Outlook { return outlook(ctx, answers) }
	o.Note = s.Note
	if s.Poll != nil {
		o.Met = &s.Poll.met
	}
	folder := a.options.Get("keep")
	if folder != "" {
		if err := os.MkdirAll(folder, 0o700); err != nil {
			return err
		}
	}
	answers, err := ask.Ask(ctx, system, o)
	if err != nil {
		return fmt.Errorf("%s: %s", a.name, strings.TrimPrefix(err.Error(), strings.Join(a.hosts, ",")+": "))
	}
	from := check.Source{Name: a.name, Pipe: bytes.NewReader(answers)}
	if folder != "" {
		if path, err := keepAnswers(filepath.Join(folder, system.Collector.Scheme+"-answers"), answers); err == nil {
			from = check.Source{Path: path}
		} else if s.Note != nil {
			s.Note("the answers are checked, but could not be kept: " + err.Error())
		}
	}
	l.Sources = append(l.Sources, from)
	return nil
}

// keepAnswers writes STEM.json, or else the first of STEM-2.json, STEM-3.json and so on that does not exist. Earlier answers may
// be the only record of a difference.
func keepAnswers(stem string, answers []byte) (path string, err error) {
	path = stem + ".json"
	for n := 2; ; n++ {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if errors.Is(err, os.ErrExist) {
			path = fmt.Sprintf("%s-%d.json", stem, n)
			continue
		}
		if err != nil {
			return "", err
		}
		_, err = file.Write(answers)
		if err = errors.Join(err, file.Close()); err != nil {
			return "", errors.Join(err, os.Remove(path))
		}
		return path, nil
	}
}

func (a *address) askOptions() (o ask.Options, err error) {
	o = ask.Options{Hosts: a.hosts, TLS: a.access.tls}
	if a.topic != "" || slices.Contains(a.hosts, "") {
		return o, errors.New("write its hosts as host:port,host:port, without a path")
	}
	o.Timeout, err = a.duration("timeout", time.Minute)
	return o, err
}

// duration returns the value of an option, or its default.
func (a *address) duration(key string, usual time.Duration) (time.Duration, error) {
	if !a.options.Has(key) {
		return usual, nil
	}
	d, err := time.ParseDuration(a.options.Get(key))
	if err != nil || d <= 0 {
		return 0, fmt.Errorf("%s=%s is not a duration such as 5m", key, a.options.Get(key))
	}
	return d, nil
}

// A Poll is a running cluster that is asked at intervals.
type Poll struct {
	Address, Name string // with and without its options
	Every         time.Duration

	met ask.Met
}

// PollOf returns what --follow asks; nil unless the only argument names the members of a cluster.
func PollOf(args []string) (*Poll, error) {
	if len(args) != 1 || kindOf(args[0]) != membersAddress {
		return nil, nil
	}
	a, err := parse(args[0])
	if err != nil {
		return nil, wrong(err)
	}
	every, err := a.duration("every", 5*time.Minute)
	if err != nil {
		return nil, wrong(fmt.Errorf("%s: %w", a.name, err))
	}
	return &Poll{Address: args[0], Name: a.name, Every: every}, nil
}

// outlook checks the answers so far, to learn whether more are needed.
func outlook(ctx context.Context, answers []byte) ask.Outlook {
	batch, err := check.Gather(ctx, []check.Source{{Name: "answers", Pipe: bytes.NewReader(answers)}}, check.Options{})
	if err != nil {
		return ask.Undecided // the check itself meets the same error
	}
	defer batch.Close()
	for results, err := range batch.Run(ctx, func(check.Pass) {}) {
		if err == nil {
			return map[int]ask.Outlook{0: ask.Sound, 1: ask.Broken}[results[0].Report.ExitCode()]
		}
	}
	return ask.Undecided
}
