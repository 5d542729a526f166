package ask

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/internal/asked"
)

// firstAnswer asks the given hosts in turn, and then those of the members that were met before, until one answers.
func (s *session) firstAnswer(ask func(host string) error) (first error) {
	for _, host := range slices.Concat(s.Hosts, s.recalled) {
		err := ask(host)
		if err == nil {
			return nil
		}
		if first = cmp.Or(first, err); errors.Is(err, errRefused) {
			return err
		}
	}
	return first
}

// A reply is who answers at a host.
type reply struct {
	member
	err error
}

// errClient says that a host runs an agent which holds no data.
var errClient = errors.New("a client agent answers there")

var errNoLeader = errors.New("it has no leader, without which it accepts no login")

// askTwiceIfSlow is for the question of who answers at a host. A member that is not found ends the asking, so one that only
// stalls for a few seconds gets a second chance.
func askTwiceIfSlow[T any](ask func(host string) (T, error), host string) (T, error) {
	answer, err := ask(host)
	if errors.Is(err, errSlow) {
		return ask(host)
	}
	return answer, err
}

// locate finds the host at which each listed member answers, and accounts for the other hosts that the user has named.
func (s *session) locate(identify func(host string) (member, error)) error {
	known := map[string]reply{}
	at := func(host string) reply {
		r, tried := known[host]
		if !tried {
			r.member, r.err = askTwiceIfSlow(identify, host)
			known[host] = r
		}
		return r
	}
	slices.SortFunc(s.met, func(a, b *member) int { return strings.Compare(a.Name, b.Name) })
	for _, m := range s.met {
		hosts := slices.Concat(s.Hosts, m.hosts)
		i := slices.IndexFunc(hosts, func(host string) bool { return at(host).id == m.id })
		if i < 0 {
			if err := s.miss(m, at); err != nil {
				return err
			}
			continue
		}
		m.Host, m.Named, s.members = hosts[i], i < len(s.Hosts), append(s.members, m)
		if m.Name == m.Peer && m.Name != s.survey.Leader {
			m.Name = cmp.Or(at(m.Host).Name, m.Name)
		}
	}
	for _, host := range s.Hosts {
		s.meetNamed(host, at(host))
	}
	return nil
}

// miss records why a member was not found. Only a refused login is an error.
func (s *session) miss(m *member, at func(host string) reply) error {
	if len(m.hosts) == 0 {
		m.State, m.Why = asked.Silent, "has no address, as if it had never started"
		return nil
	}
	// Members on one machine have each other's ports among their hosts.
	host := m.hosts[max(0, slices.IndexFunc(m.hosts, func(host string) bool { return at(host).err != nil }))]
	err, from := at(host).err, s.endpoints[host].origin
	m.Named = err != nil && from == named
	switch isClosed := errors.As(err, new(unconnected)); {
	case errors.Is(err, errRefused) && m.isNeeded():
		return err
	case errors.Is(err, errNoLeader):
		m.State, m.Why = asked.Leaderless, fmt.Sprintf("could not be asked (%v)", err)
	case err == nil:
		m.listens = true
		m.Why = fmt.Sprintf("did not answer (%s: %v); add a host at which it does to the address", host, errOtherMember)
	case errors.Is(err, errSlow), isClosed && from != guessed:
		m.State, m.Why = asked.Silent, fmt.Sprintf("did not answer (%v)", err)
	case isClosed:
		m.Why = fmt.Sprintf("could not be asked (%v); if it runs, add a host at which it answers to the address", err)
	default:
		m.listens, m.Why = true, fmt.Sprintf("could not be asked (%v)", err)
	}
	return nil
}

// meetNamed adds a host that the user has named, unless it is that of a member.
func (s *session) meetNamed(host string, r reply) {
	isAt := func(m *member) bool {
		if r.err != nil {
			return m.Host == "" && m.Named && slices.Contains(m.hosts, host)
		}
		return m.id == r.id
	}
	if errors.Is(r.err, errClient) || slices.ContainsFunc(s.met, isAt) {
		return
	}
	m := asked.Member{Name: host, Host: host, Named: true, Leads: r.Leads, State: asked.Stranger, Why: "is no member of this cluster"}
	if r.err != nil {
		m.Why = fmt.Sprintf("did not answer (%s)", strings.TrimPrefix(r.err.Error(), host+": "))
	} else if r.Name != "" {
		m.Name = r.Name + " (" + host + ")"
	}
	s.met = append(s.met, &member{Member: m, id: r.id})
}

// meetAlone records a named host that runs, and does not list the members.
func (s *session) meetAlone(m asked.Member) {
	m.Named = true
	s.met, s.survey.Partial = []*member{{Member: m}}, true
}

// unlocated returns the listed members that answer at no host, or nil.
func (s *session) unlocated() (all []*member) {
	for _, m := range s.met {
		if m.Host == "" {
			all = append(all, m)
		}
	}
	return all
}

// isNeeded reports whether there is no pass without the member's data.
func (m *member) isNeeded() bool { return !m.Learner || m.Named }

// lacksMember reports whether a member is missing that another round would hardly bring back. It would only read the others' data again.
func (s *session) lacksMember() bool {
	isMissing := func(m *member) bool {
		isOut := m.Host == "" || m.State == asked.Behind || m.State == asked.Stranger || m.State == asked.Leaderless
		return isOut && m.Why != "" && m.isNeeded()
	}
	return slices.ContainsFunc(s.met, isMissing) || s.met != nil && len(s.met) < s.survey.Expected
}

var errOtherMember = errors.New("another member answers there, as behind a load balancer")

// each asks one member after the other. One that fails is left out from then on. Only a refused login is an error.
func (s *session) each(ask func(*member) error) error {
	for _, m := range slices.Clone(s.members) {
		err := ask(m)
		if errors.Is(err, errRefused) {
			return err
		}
		if err != nil {
			s.drop(m, fmt.Sprintf("did not answer (%v)", err))
		}
		if errors.Is(err, errSlow) && m.State != asked.Leaderless || errors.As(err, new(unconnected)) {
			m.State, m.Leads = asked.Silent, false
		}
	}
	return nil
}

func (s *session) drop(m *member, why string) {
	m.Why = why
	s.members = slices.DeleteFunc(s.members, func(other *member) bool { return other == m })
}

// A position is how far a member has come in the log.
type position struct {
	committed, applied uint64
	pending            bool // some entries that count as applied still wait for the state machine
}

// awaitElection gives a majority without a leader the time to elect one, so that an election is not taken for an outage.
func (s *session) awaitElection(stand func(*member) (position, error)) {
	hasLeader := func(m *member) bool {
		_, _ = stand(m) // the next question meets the same error
		return m.State != asked.Leaderless
	}
	for range 10 {
		if 2*len(s.members) <= len(s.met) || slices.ContainsFunc(s.members, hasLeader) {
			return
		}
		s.sleep(Beat)
	}
}

func stateOf(lacksLeader bool) asked.State {
	if lacksLeader {
		return asked.Leaderless
	}
	return asked.TakesPart
}

// catchUp waits until every member has applied all that any of them has committed by now. One that does not is behind, and is
// left out. stand asks a member, and updates what is known of it.
func (s *session) catchUp(stand func(*member) (position, error)) error {
	s.awaitElection(stand)
	var mark uint64
	err := s.each(func(m *member) error {
		p, err := stand(m)
		mark, m.Applied = max(mark, p.committed), p.applied
		m.Lag = mark - min(mark, p.applied)
		return err
	})
	if err != nil {
		return err
	}
	patience := 10 * Beat
	return s.each(func(m *member) error {
		for end := time.Now().Add(patience); ; s.sleep(Beat / 20) {
			p, err := stand(m)
			if m.Applied = p.applied; err != nil || p.applied >= mark && !p.pending {
				return err
			}
			if time.Now().After(end) {
				s.drop(m, fmt.Sprintf("is behind: it has applied entry %d, and has not caught up with entry %d within %v", p.applied, mark, patience))
				if m.State != asked.Leaderless {
					m.State = asked.Behind
				}
				return nil
			}
		}
	})
}
