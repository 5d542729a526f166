package toyraft

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"time"
)

// Config says how a server runs.
type Config struct {
	Folder  string        // holds its state
	Timeout time.Duration // the longest election timeout; the shortest is half of it
	Bugs    []Bug
	Rand    *rand.Rand

	Syncs   bool // it syncs its file
	Hunted  bool // it prints what it applies and which voters it uses, and takes the verbs of the hunt
	Virtual bool // it accepts the virtual clock
}

type role uint8

const (
	follower role = iota
	candidate
	leader
)

type server struct {
	Config
	stored
	out   *bufio.Writer
	file  *os.File
	timer *time.Timer // for the next campaign or heartbeat

	now, wake time.Duration // on the virtual clock

	name          string
	peers         []string
	first, config config // of an empty log, and of this one
	lastID        int    // of its requests

	role        role
	leader      string // empty if it is not known
	votes       []string
	next, match map[string]int

	commit  int
	applied int
	store   store
	waiting map[position]origin // the clients, by the entry of their operation
}

// Run is one server, until its input ends or ctx is done. It panics if it cannot use its disk.
func Run(ctx context.Context, in io.Reader, out io.Writer, c Config) {
	s := &server{Config: c, out: bufio.NewWriter(out), timer: time.NewTimer(0), waiting: map[position]origin{}}
	s.timer.Stop()
	defer func() { s.file.Close() }()
	if s.Virtual {
		s.runVirtual(in)
		return
	}
	messages := make(chan envelope)
	go read(ctx, in, messages)
	for s.out.Flush() == nil {
		select {
		case <-ctx.Done():
			return
		case <-s.timer.C:
			s.timeOut()
		case m, open := <-messages:
			if !open {
				return
			}
			s.handle(m)
		}
	}
}

func read(ctx context.Context, in io.Reader, messages chan<- envelope) {
	defer close(messages)
	for lines := json.NewDecoder(in); ; {
		var m envelope
		if lines.Decode(&m) != nil {
			return
		}
		select {
		case messages <- m:
		case <-ctx.Done():
			return
		}
	}
}

func (s *server) has(b Bug) bool { return slices.Contains(s.Bugs, b) }

func (s *server) check(err error) {
	if err != nil {
		panic(err)
	}
}

func (s *server) resetTimer() {
	s.wakeIn(s.Timeout/2 + time.Duration(s.Rand.Int64N(int64(s.Timeout/2))))
}

func (s *server) timeOut() {
	if s.role != leader {
		s.campaign()
		return
	}
	s.wakeIn(s.Timeout / 6)
	s.replicate()
}

func (s *server) handle(m envelope) {
	h := decode[head](s, m)
	if h.Term > s.Term {
		if s.role == leader {
			s.resetTimer()
		}
		if s.role != leader || !s.has(LeaderStays) {
			s.role, s.leader = follower, ""
		}
		s.Term, s.Vote = h.Term, ""
		if !s.has(TermNotStored) {
			s.saveVote()
		}
	}
	switch from := (origin{m.Src, h.ID}); h.Type {
	case "init":
		s.initialise(from, decode[initRequest](s, m))
	case "tick":
		s.tick(decode[command](s, m).Seed)
	case "transfer":
		s.transfer(decode[command](s, m).Node)
	case "set_voters":
		s.beginChange(decode[command](s, m).Voters)
	case "timeout_now":
		if h.Term == s.Term {
			s.campaign()
		}
	case "request_vote":
		s.vote(from, decode[voteRequest](s, m))
	case "request_vote_ok":
		s.countVote(from, decode[voteReply](s, m))
	case "append_entries":
		s.appendEntries(from, decode[appendRequest](s, m))
	case "install_snapshot":
		s.installSnapshot(from, decode[snapshotRequest](s, m))
	case "append_entries_ok", "install_snapshot_ok":
		s.countCopy(from, decode[appendReply](s, m))
	case "read", "write", "cas":
		s.serve(from, decode[clientRequest](s, m))
	}
}

func decode[T any](s *server, m envelope) (body T) {
	s.check(json.Unmarshal(m.Body, &body))
	return body
}

func (s *server) initialise(from origin, r initRequest) {
	s.name, s.first = r.Node, config{Voters: voters{slices.Clone(r.Nodes)}}
	s.peers = slices.DeleteFunc(r.Nodes, func(name string) bool { return name == r.Node })
	s.resetTimer()
	s.load()
	reply := initReply{head: head{Type: "init_ok", InReplyTo: from.id}}
	if s.Virtual {
		reply.Clock = "virtual"
	}
	if s.Hunted {
		reply.Verbs = []string{"transfer", "set_voters"}
	}
	s.send(from.src, reply)
}

func (s *server) request(kind string) head {
	s.lastID++
	return head{Type: kind, ID: s.lastID, Term: s.Term}
}

func (s *server) replyTo(from origin, kind string) head {
	return head{Type: kind, InReplyTo: from.id, Term: s.Term}
}

func (s *server) send(dest string, body any) { s.sendAs(s.name, dest, body) }

func (s *server) sendAs(src, dest string, body any) {
	text, err := json.Marshal(body)
	s.check(err)
	fmt.Fprintf(s.out, `{"src":%q,"dest":%q,"body":%s}`+"\n", src, dest, text)
}

// state tells the hunt something about this server.
func (s *server) state(key string, value any) {
	if s.Hunted {
		text, err := json.Marshal(value)
		s.check(err)
		fmt.Fprintf(s.out, "{%q:%s}\n", key, text)
	}
}
