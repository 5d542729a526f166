// Package ask asks the members of a running cluster what they hold. It only reads, and judges nothing: the answers are
// checked like any other status output. docs/ask.md lists every request.
package ask

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tracecheck/tracecheck/internal/asked"
	"github.com/tracecheck/tracecheck/internal/systems"
)

// rounds has a function for each system with a [systems.Collector]. It asks every question once.
var rounds = map[*systems.System]func(*session) error{
	systems.Etcd:   askEtcd,
	systems.Consul: consul.ask,
	systems.Nomad:  nomad.ask,
	systems.NATS:   askNATS,
}

// SystemOf returns the system whose members an address names, or nil.
func SystemOf(address string) *systems.System {
	return systems.Find(func(s *systems.System) bool {
		return s.Collector != nil && strings.HasPrefix(address, s.Collector.Scheme+"://")
	})
}

// Outlook is what the answers so far show.
type Outlook uint8

// The outlooks.
const (
	Undecided Outlook = iota
	Sound
	Broken
)

// Options say whom to ask, and for how long.
type Options struct {
	Hosts   []string      // host or host:port
	TLS     *tls.Config   // nil leaves it to the environment
	Timeout time.Duration // no further round begins after it

	Met *Met // is used and updated if a cluster is asked again and again; otherwise nil

	Judge func(answers []byte) Outlook
	Note  func(string) // is told of the progress; may be nil
}

// A session is the questions to one cluster.
type session struct {
	Options
	system *systems.Collector
	ctx    context.Context
	web    *http.Client
	grpc   *http.Client
	byRole *http.Client // see [session.acceptName]; usually nil
	login  login
	key    []byte // of the digests

	endpoints        map[string]endpoint // by host
	recalled         []string            // see [Met]; none of them is among the hosts
	roleName         string              // see [session.acceptName]
	mayDropTLS       bool                // only the environment asks for it, and there is no login to protect
	lacksCertificate atomic.Bool         // a server has asked for the client's, and there is none

	lackedLeader bool // in the last round, some Raft group of NATS elected none in time

	// These are of the present round.
	began   time.Time
	survey  asked.Survey
	met     []*member // see [asked.Survey.Met]
	members []*member // those of them that have answered every question so far
	rows    []*asked.Row
	samples [][]byte
}

// A member is one that the cluster lists.
type member struct {
	asked.Member
	id      string
	listens bool     // something answers at its host, but could not be asked
	hosts   []string // at which it may answer
}

// Ask asks until the answers decide, or until the time is up. It returns them in the form of package asked.
func Ask(ctx context.Context, system *systems.System, o Options) ([]byte, error) {
	s := &session{Options: o, system: system.Collector, ctx: ctx, key: []byte(rand.Text())}
	s.Hosts = nil
	for _, host := range o.Hosts {
		if _, _, err := net.SplitHostPort(host); err != nil {
			host = net.JoinHostPort(strings.Trim(host, "[]"), s.system.Port)
		}
		s.Hosts = append(s.Hosts, host)
	}
	if err := s.connect(); err != nil {
		return nil, err
	}
	s.endpoints = map[string]endpoint{}
	for _, host := range s.Hosts {
		s.learn(host, named, false)
	}
	s.recall()
	defer s.disconnect()
	end := time.Now().Add(s.Timeout)
	const mostIncomplete = 3 // rounds in which a request fails
	var answers []byte
	for pause, incomplete := Beat, 0; ; pause = min(2*pause, 8*Beat) {
		s.began, s.survey, s.met, s.members, s.rows = time.Now(), asked.Survey{System: system.Name}, nil, nil, nil
		switch err := rounds[system](s); {
		case ctx.Err() != nil:
			return nil, errors.New("interrupted")
		case errors.Is(err, errSlow) && answers == nil && incomplete+1 < mostIncomplete && time.Until(end) > pause:
			incomplete++
			s.tell("%v; asking again", err)
			continue
		case err != nil && (answers == nil || errors.Is(err, errRefused)):
			return nil, err
		case err != nil: // the address was right, so its member is slow or has gone down
			s.leave("the address has stopped answering (%v)", err)
		}
		failed := len(s.survey.Left) > 0 || slices.ContainsFunc(s.met, func(m *member) bool { return m.Why != "" && m.isNeeded() })
		if failed {
			incomplete++
		}
		answers = s.answers()
		s.remember()
		alone := len(s.members) < 2 && !failed
		if alone || s.lacksMember() || incomplete == mostIncomplete || time.Until(end) < pause || s.Judge(answers) != Undecided {
			return answers, nil
		}
		s.tell("these answers do not decide; asking again in %v", pause)
		s.sleep(pause)
	}
}

// Beat is the unit of all waits. Tests shorten it.
var Beat = time.Second

func (s *session) sleep(d time.Duration) {
	select {
	case <-s.ctx.Done():
	case <-time.After(d):
	}
}

func (s *session) tell(format string, args ...any) {
	if s.Note != nil {
		s.Note(fmt.Sprintf(format, args...))
	}
}

func (s *session) leave(format string, args ...any) {
	s.survey.Left = append(s.survey.Left, fmt.Sprintf(format, args...))
}

// answers writes what the round has gathered so far.
func (s *session) answers() []byte {
	survey := s.survey
	for _, m := range s.members {
		survey.Members = append(survey.Members, m.Member)
	}
	for _, m := range s.met {
		survey.Met = append(survey.Met, m.Member)
	}
	survey.Kept = len(s.rows)
	lines := [][]byte{encode(asked.Line{Version: asked.Version, Survey: &survey})}
	for _, r := range s.rows {
		lines = append(lines, encode(asked.Line{Version: asked.Version, Row: r}))
	}
	return append(bytes.Join(slices.Concat(lines, s.samples), []byte("\n")), '\n')
}

type object = map[string]any

func encode(value any) []byte {
	text, _ := json.Marshal(value) // all are plain data
	return text
}
