package hunt

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file asks the servers to change the voters or to transfer the leadership, and tracks which voters each one uses. The hunt does
// not wait for an answer to either request. A server that is no longer a voter keeps running.

// minVoters is 2, because a leader that is alone need not send a message.
const minVoters = 2

// configured takes the line in which a server says which voters it uses.
func (r *run) configured(s *server, config gjson.Result) {
	r.record.statement(s.name, "config", config.Raw)
	r.printsConfig = true
	named := config.Get("voters.@flatten").Array()
	voters := slices.DeleteFunc(slices.Clone(r.names), func(name string) bool {
		return !slices.ContainsFunc(named, func(voter gjson.Result) bool { return voter.Str == name })
	})
	if s.name == r.leader && !slices.Equal(voters, s.voters) {
		r.configs++
	}
	sets := config.Get("voters").Raw
	if s.voters = voters; sets == s.config {
		return
	}
	s.config = sets
	r.reconfigured++
	r.tell("uses the voters %s", strings.ReplaceAll(sets, `"`, ""))
}

// voters returns those that the leader uses, from both halves of a joint configuration.
func (r *run) voters() []string {
	if leader := r.servers[r.leader]; leader != nil && len(leader.voters) > 0 {
		return leader.voters
	}
	return r.names
}

// mayCommand reports whether the servers have listed a verb, Transfer or SetVoters, in their answer to init. For SetVoters they must
// also print their configurations, or else no majority could be judged after a change.
func (l *lessons) mayCommand(verb script.Verb) bool {
	return slices.Contains(l.verbs, verb) && (verb != script.SetVoters || l.printsConfig)
}

// command performs a step with one of those verbs.
func (r *run) command(step script.Step) {
	body := map[string]any{"type": step.Do}
	if step.Do == script.Transfer {
		body["node"] = step.Nodes[0]
	} else {
		body["voters"] = step.Nodes
		r.openWrites++
	}
	r.note("ask %s to %s", step.Server, commandText(step))
	r.give(r.servers[step.Server].life, r.envelope(initClient, step.Server, encode(body)))
}

func commandText(step script.Step) string {
	if step.Do == script.Transfer {
		return "transfer its leadership to " + step.Nodes[0]
	}
	return "change the voters to " + prose.List(step.Nodes)
}

func (r *run) transfer(leader string) {
	r.send(script.Step{Do: script.Transfer, Server: leader, Nodes: r.besides(leader)[:1]}, nil)
}

// changeVoters mostly adds or removes one server, since many Rafts take no other change.
func (r *run) changeVoters(leader string) {
	const oddsOfAnySet, oddsOfAllServers = 0.4, 0.4
	voters, name := slices.Clone(r.servers[leader].voters), pick(r, r.names)
	if i := slices.Index(voters, name); i >= 0 {
		voters = slices.Delete(voters, i, i+1)
	} else {
		voters = append(voters, name)
	}
	if len(voters) < minVoters || r.happens(oddsOfAnySet) {
		voters = r.besides()[:minVoters+r.rand.IntN(len(r.names)-minVoters+1)]
	}
	if len(r.servers[leader].voters) < len(r.names) && r.happens(oddsOfAllServers) {
		voters = r.names // few voters cannot outvote a leader
	}
	r.setVoters(leader, voters)
}

func (r *run) setVoters(leader string, voters []string) {
	r.send(script.Step{Do: script.SetVoters, Server: leader, Nodes: slices.Sorted(slices.Values(voters))}, nil)
}

// restoreVoters makes all servers voters again, one by one, as the scenes expect.
func (r *run) restoreVoters() {
	if len(r.voters()) == len(r.names) || !r.mayCommand(script.SetVoters) {
		return
	}
	for try := 0; try < 3*len(r.names) && len(r.voters()) < len(r.names) && r.hasTime(); try++ {
		r.setVoters(r.leader, slices.Concat(r.voters(), r.besides(r.voters()...)[:1]))
		r.sleep(0.4)
	}
	r.recover()
}
