package ask

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/asked"
)

// This file finds the members of etcd, and what is known of those that cannot be asked.

type etcdMember struct {
	ID      uint64   `json:"ID"`
	Name    string   `json:"name"`
	Peers   []string `json:"peerURLs"`
	Clients []string `json:"clientURLs"`
	Learner bool     `json:"isLearner,omitempty"`
}

// membersOf decodes a MemberListResponse. The numbers are those of the fields in etcd's protobuf messages.
func membersOf(list message) (all []etcdMember) {
	for _, b := range list.bytes[2] {
		m, _ := parseMessage(b) // a broken one is a member that cannot be found
		all = append(all, etcdMember{m.numbers[1], m.text(2), m.texts(3), m.texts(4), m.numbers[5] != 0})
	}
	return all
}

func (e *etcd) findMembers() error {
	var list message
	err := e.firstAnswer(func(host string) (err error) {
		list, err = e.callAt(host, "Cluster/MemberList", nil, cheap)
		if errors.Is(err, errLearner) {
			delete(e.tokens, host) // a voter has yet to give one
		}
		return err
	})
	if err != nil {
		return e.withoutList(err)
	}
	for _, m := range membersOf(list) {
		own := &member{id: hexID(m.ID), Member: asked.Member{Name: cmp.Or(m.Name, hexID(m.ID)), Peer: strings.Join(m.Peers, ","), Learner: m.Learner}}
		for _, client := range m.Clients {
			if u, err := url.Parse(client); err == nil && strings.HasPrefix(u.Scheme, "http") {
				secure := u.Scheme == "https"
				e.learn(u.Host, listed, secure)
				own.hosts = slices.Concat(own.hosts, []string{u.Host}, e.guess(u.Host, secure && e.login.user != ""))
			}
		}
		e.met = append(e.met, own)
	}
	return e.locate(func(host string) (who member, err error) {
		status, err := e.callAt(host, "Maintenance/Status", nil, cheap)
		h := headerOf(status)
		if err == nil && h.Cluster != headerOf(list).Cluster {
			e.leave("%s answers for another cluster, %x, which was not asked", host, h.Cluster)
		}
		who.id, who.Leads = hexID(h.Member), err == nil && status.numbers[leaderField] == h.Member
		return who, err
	})
}

// withoutList handles a failed MemberList, whose error is why. If a named host runs but has no leader, or is a learner, it records that
// and returns nil. Otherwise it returns the error.
func (e *etcd) withoutList(why error) error {
	if k := slices.IndexFunc(e.Hosts, func(host string) bool { return e.leaderless[host] }); k >= 0 {
		for _, host := range e.Hosts {
			m := asked.Member{Name: host, Named: true, State: asked.Silent, Why: "did not answer"}
			if e.leaderless[host] {
				m.State, m.Why = asked.Leaderless, "has no leader, without which etcd accepts no login"
			}
			e.met = append(e.met, &member{Member: m})
		}
		e.survey.Partial = strings.Count(e.metrics(e.Hosts[k]), "\netcd_network_known_peers{") != len(e.Hosts)
		return nil
	}
	if errors.Is(why, errLearner) {
		e.meetAlone(asked.Member{Name: e.Hosts[0], Learner: true, Why: "does not list the members; add a voter to the address"})
		return nil
	}
	if errors.Is(why, errSlow) {
		return fmt.Errorf("%w; a member that has started without a majority answers no client, so name the others too, or check the logs", why)
	}
	return why
}

// metrics returns those of whoever answers at a host, or "". They need neither a login nor a leader.
func (e *etcd) metrics(host string) string {
	var text []byte
	err := e.do(request{host: host, path: "/metrics", timeout: cheap}, func(r *http.Response) (err error) {
		text, err = readAll(r.Body)
		return err
	})
	if err != nil {
		return ""
	}
	return string(text)
}

// askAboutPeers learns from each member's metrics to which others it is connected. A member that we cannot ask gets its state from the
// connections of the witness, which is the member whose word we take for who leads.
func (e *etcd) askAboutPeers() {
	for _, m := range e.members {
		m.Peers = e.peersOf(m)
		if m.Name != e.survey.Witness || m.Peers == nil {
			continue
		}
		for _, other := range e.unlocated() {
			if isActive, isPeer := m.Peers[other.Name]; isActive {
				other.State = asked.TakesPart
			} else if isPeer {
				other.State = asked.Lost
			}
		}
	}
}

// peersOf returns [asked.Member.Peers]. The gauge has no row for a peer that was never reached.
func (e *etcd) peersOf(m *member) map[string]bool {
	gauge := regexp.MustCompile(`(?m)^etcd_network_active_peers\{Local="` + m.id + `",Remote="(\w+)"\} (\S+)$`)
	rows := gauge.FindAllStringSubmatch(e.metrics(m.Host), -1)
	if rows == nil {
		return nil
	}
	peers := map[string]bool{}
	for _, other := range e.met {
		if other != m && other.State != asked.Stranger {
			peers[other.Name] = slices.ContainsFunc(rows, func(row []string) bool { return row[1] == other.id && row[2] != "0" })
		}
	}
	return peers
}
