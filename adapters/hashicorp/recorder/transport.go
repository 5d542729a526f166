package recorder

import (
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// transport writes a line before a message leaves, and one when its answer comes.
type transport struct {
	raft.Transport
	s        *server
	requests chan raft.RPC // to raft; has room for one, and never holds more
	closed   chan struct{}
	served   chan struct{} // closed when serve has returned
	once     sync.Once
}

// preVoting is a transport that knows pre-votes.
type preVoting struct {
	*transport
	inner raft.WithPreVote
}

// wrapTransport returns the transport to give to raft, and the recording wrapper inside it.
func (s *server) wrapTransport(trans raft.Transport) (raft.Transport, *transport) {
	t := &transport{Transport: trans, s: s, requests: make(chan raft.RPC, 1),
		closed: make(chan struct{}), served: make(chan struct{})}
	go t.serve(trans.Consumer())
	if p, ok := trans.(raft.WithPreVote); ok {
		return &preVoting{t, p}, t
	}
	return t, t
}

func (t *transport) Consumer() <-chan raft.RPC { return t.requests }

// Close ends the hand-over of requests, and the transport within if it can be closed.
// Raft calls it when it has stopped.
func (t *transport) Close() error {
	t.leave()
	if c, ok := t.Transport.(raft.WithClose); ok {
		return c.Close()
	}
	return nil
}

// leave ends the hand-over of requests.
func (t *transport) leave() {
	t.once.Do(func() {
		close(t.closed)
		select {
		case t.s.answers <- raft.RPCResponse{Response: closing{}}:
		case <-t.served:
		}
	})
}

// message writes a line about a request or, if there is one, the answer to it. The other
// end is "from" or "to" somebody. The caller holds the lock.
func (s *server) message(action, end string, other raft.ServerID, request, response any) {
	s.write(action, func(l *line) {
		l.open("message")
		l.server(end, other)
		if response == nil {
			l.request(request)
		} else {
			l.response(request, response)
		}
		l.close()
	})
}

// exchange writes a request that is sent and, unless it is lost, the answer when
// it comes.
func (t *transport) exchange(to raft.ServerID, request, response any, call func() error) error {
	k := kindOf(request)
	t.s.step(func() { t.s.message(k.asks, "to", to, request, nil) })
	err := call()
	if err == nil && k.hears != "" {
		t.s.step(func() { t.s.message(k.hears, "from", to, request, response) })
	}
	return err
}

func (t *transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, r *raft.AppendEntriesRequest,
	a *raft.AppendEntriesResponse) error {
	return t.exchange(id, r, a, func() error { return t.Transport.AppendEntries(id, target, r, a) })
}

func (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress, r *raft.RequestVoteRequest,
	a *raft.RequestVoteResponse) error {
	t.s.step(func() { t.s.campaigns(r.Term) })
	return t.exchange(id, r, a, func() error { return t.Transport.RequestVote(id, target, r, a) })
}

func (p *preVoting) RequestPreVote(id raft.ServerID, target raft.ServerAddress, r *raft.RequestPreVoteRequest,
	a *raft.RequestPreVoteResponse) error {
	return p.exchange(id, r, a, func() error { return p.inner.RequestPreVote(id, target, r, a) })
}

func (t *transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, r *raft.InstallSnapshotRequest,
	a *raft.InstallSnapshotResponse, data io.Reader) error {
	return t.exchange(id, r, a, func() error { return t.Transport.InstallSnapshot(id, target, r, a, data) })
}

func (t *transport) TimeoutNow(id raft.ServerID, target raft.ServerAddress, r *raft.TimeoutNowRequest,
	a *raft.TimeoutNowResponse) error {
	return t.exchange(id, r, a, func() error { return t.Transport.TimeoutNow(id, target, r, a) })
}

// pipeline is a stream of AppendEntries to one peer, whose answers come later.
type pipeline struct {
	raft.AppendPipeline
	s       *server
	id      raft.ServerID
	answers chan raft.AppendFuture // has no room, so that a slow leader still holds up its own pipeline
	closed  chan struct{}
	once    sync.Once
}

func (t *transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	inner, err := t.Transport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	p := &pipeline{AppendPipeline: inner, s: t.s, id: id, answers: make(chan raft.AppendFuture), closed: make(chan struct{})}
	go p.receive()
	return p, nil
}

func (p *pipeline) AppendEntries(r *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.s.step(func() { p.s.message(kindOf(r).asks, "to", p.id, r, nil) })
	return p.AppendPipeline.AppendEntries(r, a)
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.answers }

func (p *pipeline) Close() error {
	p.once.Do(func() { close(p.closed) })
	return p.AppendPipeline.Close()
}

// receive writes the line of each answer before raft sees it.
func (p *pipeline) receive() {
	for {
		select {
		case f := <-p.AppendPipeline.Consumer():
			if f.Error() == nil {
				p.s.step(func() { p.s.message(kindOf(f.Request()).hears, "from", p.id, f.Request(), f.Response()) })
			}
			select {
			case p.answers <- f:
			case <-p.closed:
				return
			}
		case <-p.closed:
			return
		}
	}
}
