package ruletest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/cockroachdb/datadriven"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// This file sets up the traces that users record themselves, as their readers do, and plays the lines of states and calls.

// What a trace of events or states promises, and what a whole run adds to that.
const (
	factsOfEvents = spec.ShowsTerm | spec.ShowsRole | spec.ShowsLastIndex | spec.ShowsLogTerms | spec.ShowsContents |
		spec.ShowsCommit | spec.ShowsConfig
	factsOfWholeRun = spec.ShowsVote | spec.ShowsApply | spec.ShowsReceives | spec.ShowsRestart | spec.ShowsClientAcks
)

// declarations are the arguments without a value that say something about the whole trace.
var declarations = map[string]func(g *spec.Group){
	"whole-run":      func(g *spec.Group) { g.WholeRun, g.Complete = true, true },
	"complete":       func(g *spec.Group) { g.Complete = true },
	"separate-files": func(g *spec.Group) { g.Apart = true },
	"killed-run-on":  func(g *spec.Group) { g.RunsOn = true },
	"shared-logger":  func(g *spec.Group) { g.Family = g },
}

// recordAs makes the group that of a kind of trace. The empty kind is the trace of a library.
func (c *conversation) recordAs(kind string, stated conventions.Value) error {
	g := c.group
	g.Counted = g.Complete
	switch kind {
	case "":
		return nil
	case "actions":
		g.Recorded = true
	case "calls":
		g.Shows = spec.ShowsSends
	case "states":
		g.OfStates, g.Profile.CommitsPastRequest = true, true
		c.implyMessages(stated.Learning(conventions.States, true))
	case "rows":
		c.groups.Rows = &conventions.Rows{}
		c.implyMessages(stated)
		g.Plain = false
	case "events":
		c.implyMessages(stated)
	default:
		return fmt.Errorf("there is no trace of %s", kind)
	}
	if c.voters != "" {
		g.Voters, g.VoterLists = c.config(c.voters), 1
	}
	return nil
}

func (c *conversation) implyMessages(stated conventions.Value) {
	g := c.group
	g.Plain, g.Counted = true, g.Complete && !g.Apart
	g.Shows &= factsOfEvents | factsOfWholeRun
	if !g.WholeRun {
		g.Shows &= factsOfEvents
	}
	for convention, holds := range conventions.OfEvents.Known() {
		stated = stated.Supposing(convention, holds)
	}
	g.Adopt(stated)
}

// stateConventions adds those of an argument follows=(…), denies=(…) or suggests=(…).
func stateConventions(v *conventions.Value, arg datadriven.CmdArg) error {
	for _, name := range arg.Vals {
		convention, known := conventions.Named(name)
		if !known {
			return fmt.Errorf("there is no convention %s", name)
		}
		if arg.Key == "suggests" {
			*v = v.Supposing(convention, true)
		} else {
			*v = v.Stating(convention, arg.Key == "follows")
		}
	}
	return nil
}

// state plays a whole state, of which the words give only what has changed. A new role says which step it is.
func (c *conversation) state(text, who string, kind spec.Kind, words []string) error {
	if c.states[who] == nil {
		c.states[who] = []string{"role=follower", "term=0", "vote=none", "log=0", "commit=0"}
	}
	was, _ := c.action(who, kind, message{}, "", c.states[who])
	a, err := c.action(who, kind, message{}, "", slices.Concat(c.states[who], words))
	if err != nil {
		return err
	}
	for _, w := range words {
		if isVariable := strings.Contains(w, "=") && w[0] > '9'; isVariable {
			c.states[who] = append(c.states[who], w)
		}
	}
	isNewTerm := a.After.CurrentTerm > was.After.CurrentTerm
	switch role := a.After.Role; {
	case kind == spec.Restart:
	case role == spec.Candidate && isNewTerm:
		a.Kind = spec.Timeout
	case role == spec.Leader && (isNewTerm || was.After.Role != spec.Leader):
		a.Kind = spec.BecomeLeader
	}
	c.step(a, text)
	return nil
}

// call plays an RPC. Its words are the peer, the request, a slash and the reply.
func (c *conversation) call(text, who string, words []string) error {
	slash := slices.Index(words, "/")
	if slash < 2 || slash == len(words)-1 {
		return fmt.Errorf("whom does it call, with what, and what is the reply?")
	}
	a, err := c.action(who, spec.Send, messages[words[1]], words[0], words[2:slash])
	if err != nil {
		return err
	}
	reply, err := c.action(words[0], spec.Send, messages[words[slash+1]], who, words[slash+2:])
	if err != nil {
		return err
	}
	a.Own = &spec.Call{Request: a.Message, Reply: reply.Message}
	if voters := c.group.Voters; voters != 0 {
		a.Before = spec.State{Has: spec.HasConfig, Config: voters}
	}
	c.step(a, text)
	return nil
}
