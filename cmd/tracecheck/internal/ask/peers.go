package ask

import (
	"cmp"
	"errors"
	"net"
	"regexp"
	"slices"
	"syscall"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/asked"
)

// This file finds the servers of Consul and Nomad, and what is known of those that cannot be asked.

const (
	leaderPath    = "/v1/status/leader?stale"
	autopilotPath = "/v1/operator/autopilot/health"
)

// findMembers gets the list of servers from one agent, and finds the host at which each answers. It judges the rest by their Raft
// port and by the leader's autopilot.
func (v *servers) findMembers() error {
	if err := v.firstAnswer(v.listAt); err != nil {
		return v.withoutLogin(err)
	}
	if err := v.locate(v.identify); err != nil {
		return err
	}
	// Autopilot may call a server healthy for half a minute after it has died. So try the Raft ports first if there is no leader to ask, or
	// if a server that the user has not named did answer, which suggests that the others should too.
	if v.survey.Leader == "" || slices.ContainsFunc(v.members, func(m *member) bool { return !m.Named }) {
		v.knock()
	}
	v.askAutopilot()
	return nil
}

func (v *servers) addPeer(id, name, address string, votes bool) *member {
	if name == "" || name == "(unknown)" { // gossip has forgotten it
		name = address
	}
	m := &member{id: id, hosts: v.guess(address, false), Member: asked.Member{Name: name, Peer: address, Learner: !votes}}
	v.met = append(v.met, m)
	return m
}

var peerInStats = regexp.MustCompile(`\{Suffrage:(\w+) ID:(\S+) Address:(\S+?)\}`)

// listAt learns the servers from one agent. A server that has had no leader since its start waits for one even in a stale read, but
// its statistics have the configuration too.
func (v *servers) listAt(host string) error {
	self, err := v.get(host, selfPath)
	if err != nil {
		return err
	}
	v.witness, v.survey.Witness, v.survey.Expected = host, cmp.Or(self.Get(v.name).Str, host), int(self.Get(v.expected).Int())
	if region := self.Get(v.region).Str; region != "" {
		v.acceptName("server." + region + "." + v.system.Scheme)
	}
	stored := peerInStats.FindAllStringSubmatch(self.Get(v.raft+".latest_configuration").Str, -1)
	var configuration gjson.Result
	if stored == nil || !v.isNewlyAlone(self) {
		configuration, err = v.get(host, "/v1/operator/raft/configuration?stale")
	}
	for _, s := range configuration.Get("Servers").Array() {
		m := v.addPeer(s.Get("ID").Str, s.Get("Node").Str, s.Get("Address").Str, s.Get("Voter").Type != gjson.False)
		if s.Get("Leader").Bool() && !v.lacksLeader(self) {
			v.survey.Leader = m.Name
		}
	}
	if v.met == nil && v.lacksLeader(self) {
		for _, s := range stored {
			v.addPeer(s[2], "", s[3], s[1] == "Voter")
		}
	}
	if v.met == nil {
		return cmp.Or(err, errors.New(host+": it lists no server"))
	}
	return nil
}

// withoutLogin handles a failure to list the servers, whose error is why. A cluster without a leader cannot check a token, so for such a
// cluster it records what the status endpoints show, and returns nil. Otherwise it returns the error.
func (v *servers) withoutLogin(why error) error {
	for _, host := range v.Hosts {
		if !v.saysNoLeader(host) {
			continue
		}
		peers, _ := v.get(host, "/v1/status/peers?stale") // without them, nobody is listed
		for _, address := range peers.Array() {
			v.addPeer("", "", address.Str, true).Why = "could not be asked"
		}
		v.knock()
		running := slices.DeleteFunc(slices.Clone(v.met), func(m *member) bool { return m.State == asked.Silent })
		if len(running) == 0 || 2*len(running) > len(v.met) {
			v.meetAlone(asked.Member{Name: host, State: asked.Leaderless})
		}
		for _, m := range running {
			m.State = asked.Leaderless
		}
		v.leave("%s has no leader, and tells no more without one (%v)", host, why)
		return nil
	}
	return why
}

func (v *servers) saysNoLeader(host string) bool {
	leader, _ := v.get(host, leaderPath) // no answer says nothing
	return leader.Raw == `""`
}

func (v *servers) identify(host string) (who member, err error) {
	if !v.endpoints[host].getsLogin() {
		if err := v.vet(host, v.isServer); err != nil {
			return who, err
		}
	}
	self, err := v.get(host, selfPath)
	if errors.Is(err, errRefused) && v.saysNoLeader(host) {
		return who, errNoLeader
	}
	if err == nil && self.Get(v.server).Type == gjson.False {
		return who, errClient
	}
	who.id, who.Name, who.Leads = self.Get(v.id).Str, self.Get(v.name).Str, self.Get(v.raft+".state").Str == "Leader"
	return who, err
}

// isServer asks without a login. With ACLs, a server then tells only who leads, which is one of the peers or nobody.
func (v *servers) isServer(host string) (bool, error) {
	if self, err := v.get(host, selfPath); !errors.Is(err, errRefused) {
		return self.Get(v.id).Str != "", err
	}
	leader, err := v.get(host, leaderPath)
	isLeader := func(m *member) bool { return m.Peer != "" && m.Peer == leader.Str }
	return leader.Raw == `""` || slices.ContainsFunc(v.met, isLeader), err
}

// askAutopilot learns how the leader sees the servers that we cannot ask. By default, Consul serves its API only on localhost.
func (v *servers) askAutopilot() {
	if v.unlocated() == nil || v.survey.Leader == "" {
		return
	}
	health, _ := v.get(v.witness, autopilotPath) // without it, they stay as we have found them
	for _, s := range health.Get("Servers").Array() {
		for _, m := range v.unlocated() {
			switch {
			case m.id != s.Get("ID").Str:
			case s.Get("Healthy").Bool():
				m.State = cmp.Or(m.State, asked.TakesPart)
			case s.Get("SerfStatus").Str == "alive":
				m.State = cmp.Or(m.State, asked.Behind)
			default:
				m.State = asked.Lost
			}
		}
	}
}

// knock distinguishes the servers that are down from those whose HTTP API we merely cannot reach. It opens a connection to their Raft
// port, and sends nothing. A refusal always counts as down. A timeout counts only if there is no leader and we do not run on a server's
// machine, because that machine may be the one that is cut off.
func (v *servers) knock() {
	machine, _, _ := net.SplitHostPort(v.Hosts[0])
	isOnServer := machine == "localhost" || net.ParseIP(machine).IsLoopback()
	for _, m := range v.unlocated() {
		if m.State != "" || m.listens {
			continue
		}
		connection, err := (&net.Dialer{Timeout: connecting}).DialContext(v.ctx, "tcp", m.Peer)
		if err == nil {
			connection.Close()
		} else if !isOnServer && v.survey.Leader == "" || errors.Is(err, syscall.ECONNREFUSED) {
			m.State, m.Why = asked.Silent, "did not answer (nor does its Raft port "+m.Peer+")"
		}
	}
}
