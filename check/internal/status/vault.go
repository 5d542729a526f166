package status

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/health"
)

// This file reads `vault operator raft list-peers`. That prints the Raft configuration of the leader, in which a dead server stands
// as a follower like any other.

// A peerList is the output of one run.
type peerList []vaultPeer

type vaultPeer struct {
	name         string
	leads, votes bool
	at           string
}

var (
	peersHeading = regexp.MustCompile(`\bNode\s+Address\s+State\s+Voter$`)
	peerRow      = regexp.MustCompile(`(\S+)\s+\S+:\d+\s+(leader|follower)\s+(true|false)$`)
	peersRule    = regexp.MustCompile(`-+(\s+-+){3}$`)
)

// startOfPeers returns where a line of the table starts, or -1.
func startOfPeers(line []byte) int {
	line = bytes.TrimRight(line, " \t\r")
	for _, form := range []struct {
		ending string // most lines need not be matched against the pattern
		*regexp.Regexp
	}{{"Voter", peersHeading}, {"-----", peersRule}, {" true", peerRow}, {" false", peerRow}} {
		if !bytes.HasSuffix(line, []byte(form.ending)) {
			continue
		}
		if at := form.FindIndex(line); at != nil {
			return len(bytes.TrimRight(line[:at[0]], " \t"))
		}
	}
	return -1
}

// peersLine reads a line of the table, and reports whether it is one.
func (p *parser) peersLine(line string) bool {
	if strings.HasSuffix(line, "Voter") && peersHeading.MatchString(line) {
		p.peerLists, p.inPeers, p.certain = append(p.peerLists, nil), true, true
		p.calls++
		return true
	}
	if !p.inPeers || line == "" || peersRule.MatchString(line) {
		return p.inPeers
	}
	row := peerRow.FindStringSubmatch(line)
	if p.inPeers = row != nil; p.inPeers {
		p.addPeer(row[1], row[2] == "leader", row[3] == "true")
	}
	return p.inPeers
}

// peersJSON reads the servers in the output of -format=json.
func (p *parser) peersJSON(servers gjson.Result) {
	p.peerLists = append(p.peerLists, nil)
	for _, s := range servers.Array() {
		p.addPeer(s.Get("node_id").Str, s.Get("leader").Bool(), s.Get("voter").Bool())
	}
}

func (p *parser) addPeer(name string, leads, votes bool) {
	last := &p.peerLists[len(p.peerLists)-1]
	*last = append(*last, vaultPeer{name, leads, votes, p.at.String()})
}

// vaultPeers returns the members of the latest list. Only its leader is seen to run.
func (o *Output) vaultPeers() []health.Group {
	if o.peerLists == nil {
		return nil
	}
	g := health.Group{List: health.Stated}
	for _, peer := range o.peerLists[len(o.peerLists)-1] {
		m := health.Member{Name: peer.name, Why: "listed; the list does not show whether it runs", At: peer.at}
		if !peer.votes {
			m.NonVoter = "non-voter"
		}
		if peer.leads {
			m.Condition, m.Why = health.Stores, ""
			g.Claims = append(g.Claims, health.Claim{Leader: m.Name, By: m.Name})
		}
		g.Members = append(g.Members, m)
	}
	return []health.Group{g}
}

// compareVault has nothing to compare, and says what would show more.
func (o *Output) compareVault() Result {
	return Result{
		Read: "the leader and the voters in `list-peers`",
		Seen: "this list shows the leader and the voters, but not whether the followers run; add the log of each server",
	}
}
