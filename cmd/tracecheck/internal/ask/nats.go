package ask

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/asked"
)

// nats is one round of questions.
type nats struct {
	*session
	size    int               // of the meta group
	cluster string            // its name
	isSuper bool              // it has gateways to other clusters
	routes  map[string]string // the names of the servers to which a named host has a route, by their ids
	others  map[string]bool   // the servers that the answers name
	guesses []string
	isLed   map[string]bool // by the name of a Raft group in which some server is the leader, or has none
}

// askNATS adds a sample of each server to those of the earlier rounds. Only several tell lag from a difference.
func askNATS(s *session) error {
	n := &nats{session: s, routes: map[string]string{}, others: map[string]bool{}}
	failures := map[string]error{}
	for _, host := range s.Hosts {
		failures[host] = n.visit(host)
	}
	for _, host := range s.recalled {
		if len(s.members) == 0 {
			_ = n.visit(host) // if none answers, the error of the named host says most
		}
	}
	if len(s.members) == 0 {
		return failures[s.Hosts[0]]
	}
	for i, host := range n.guesses {
		isMissing := len(s.members) < n.size || slices.ContainsFunc(slices.Collect(maps.Keys(n.routes)), n.lacks)
		if isMissing && !slices.Contains(s.Hosts, host) && !slices.Contains(n.guesses[:i], host) {
			_ = n.visit(host) // the size of the meta group shows whether a server is missing
		}
	}
	slices.SortFunc(s.members, func(a, b *member) int { return strings.Compare(a.Name, b.Name) })
	s.met = slices.Clone(s.members)
	err := n.sampleAll()
	n.meetOthers()
	for _, host := range s.Hosts {
		if failures[host] != nil {
			s.meetNamed(host, reply{err: failures[host]})
		}
	}
	return err
}

// sampleAll samples each server. If a group has no leader, it samples again until there is one, so that an election is not taken for
// an outage. A server that does not hear its leader forces one election after another, so it is no use to wait and look only once.
func (n *nats) sampleAll() error {
	const retries, pause = 15, 2 // NATS waits up to 9 s before each election, and a vote may split
	earlier := len(n.samples)
	for retry := 0; ; retry++ {
		n.isLed, n.samples = map[string]bool{}, n.samples[:earlier]
		err := n.each(n.sample)
		lacksLeader := slices.Contains(slices.Collect(maps.Values(n.isLed)), false)
		mayElect := 2*len(n.members) > n.size && !n.lackedLeader && retry < retries
		if err != nil || !lacksLeader || !mayElect {
			n.lackedLeader = lacksLeader
			return err
		}
		n.sleep(pause * Beat)
	}
}

// seeGroup notes whom a server names as the leader of one Raft group.
func (n *nats) seeGroup(m *member, name string, group gjson.Result) {
	switch leader := group.Get("leader").Str; {
	case leader == m.Name:
		n.isLed[name] = true
	case leader == "" && group.Exists() && !n.isLed[name]:
		n.isLed[name] = false
	}
}

func (n *nats) lacks(id string) bool {
	return !slices.ContainsFunc(n.members, func(m *member) bool { return m.id == id })
}

func (n *nats) varz(host string) (gjson.Result, error) { return n.get(host, "/varz") }

// visit adds the server at a host, if the user has named it or it is of the same cluster.
func (n *nats) visit(host string) error {
	varz, err := askTwiceIfSlow(n.varz, host)
	id, cluster, isNamed := varz.Get("server_id").Str, varz.Get("cluster.name").Str, slices.Contains(n.Hosts, host)
	if err == nil && id == "" {
		err = errors.New(host + ": this is not the port for monitoring of NATS")
	}
	_, isRouted := n.routes[id]
	if belongs := isNamed || isRouted || cluster != "" && cluster == n.cluster; err != nil || !belongs || !n.lacks(id) {
		return err
	}
	n.members = append(n.members, &member{id: id, Member: asked.Member{Name: varz.Get("server_name").Str, Host: host, Named: isNamed}})
	if !isNamed {
		return nil
	}
	n.cluster, n.isSuper = cluster, varz.Get("gateway.name").Exists()
	n.size = max(n.size, int(varz.Get("jetstream.meta.cluster_size").Int()))
	routez, _ := n.get(host, "/routez") // without it, fewer servers are found
	for _, route := range routez.Get("routes").Array() {
		n.routes[route.Get("remote_id").Str] = route.Get("remote_name").Str
	}
	for _, list := range []gjson.Result{varz.Get("connect_urls"), varz.Get("cluster.urls"), routez.Get("routes.#.ip")} {
		for _, address := range list.Array() {
			n.guesses = append(n.guesses, n.guess(address.Str, false)...)
		}
	}
	return nil
}

func (n *nats) sample(m *member) error {
	const accountsPerPage = 1024
	for offset := 0; ; offset += accountsPerPage {
		jsz, err := n.get(m.Host, fmt.Sprintf("/jsz?accounts=true&streams=true&offset=%d&limit=%d", offset, accountsPerPage))
		if err != nil {
			return err
		}
		if jsz.Get("server_id").Str != m.id {
			return fmt.Errorf("%s: %w", m.Host, errOtherMember)
		}
		if jsz.Get("disabled").Bool() { // it has no JetStream, and so no data
			n.drop(m, "")
			n.met = slices.DeleteFunc(n.met, func(other *member) bool { return other == m })
			return nil
		}
		n.stand(m, jsz)
		sample, _ := json.MarshalIndent(object{"server": object{"name": m.Name}, "data": json.RawMessage(jsz.Raw)}, "", " ") // it is valid
		if n.samples = append(n.samples, sample); jsz.Get("account_details.#").Int() < accountsPerPage {
			return nil
		}
	}
}

// stand records what a server says of the meta group, and which other servers it names.
func (n *nats) stand(m *member, jsz gjson.Result) {
	meta := jsz.Get("meta_cluster")
	leader := meta.Get("leader").Str
	m.Leads, m.State, m.Size = leader == m.Name, stateOf(meta.Exists() && leader == ""), jsz.Get("storage").Uint()
	n.size = max(n.size, int(meta.Get("cluster_size").Int()))
	if leader != "" {
		n.survey.Leader, n.survey.Witness = leader, m.Name
	}
	n.seeGroup(m, "", meta)
	for _, account := range jsz.Get("account_details").Array() {
		for _, stream := range account.Get("stream_detail").Array() {
			n.seeGroup(m, account.Get("name").Str+" "+stream.Get("name").Str, stream.Get("cluster"))
		}
	}
	const peers = `[meta_cluster.replicas,account_details.#.stream_detail.#.cluster.replicas]|@flatten:{"deep":true}`
	for _, peer := range jsz.Get(peers).Array() {
		n.others[peer.Get("name").Str] = true
	}
}

// meetOthers adds the servers of the meta group that have not answered. One to which there is a route takes part.
func (n *nats) meetOthers() {
	if len(n.met) > n.size && n.size > 0 {
		n.leave("%d servers of JetStream have answered, and its meta group has %d, so they are not one cluster", len(n.met), n.size)
	}
	routed := slices.Sorted(maps.Values(n.routes))
	names := slices.Concat(slices.Sorted(maps.Keys(n.others)), routed)
	for k := range min(n.size, 1000) {
		names = append(names, fmt.Sprint("unnamed server ", k+1))
	}
	for _, name := range names {
		if name == "" || len(n.met) >= n.size || slices.ContainsFunc(n.met, func(m *member) bool { return m.Name == name }) {
			continue
		}
		m := asked.Member{Name: name, Why: "did not answer; if it runs, add its host to the address"}
		if slices.Contains(routed, name) {
			m.State = asked.TakesPart
		} else if !n.isSuper && !slices.Contains(routed, "") { // older releases do not name their routes
			m.State = asked.Silent
		}
		n.met = append(n.met, &member{Member: m})
	}
}
