package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// Flags cannot say that a configuration counts only once it is applied, as a header can. So this file keeps the rules of membership
// from accusing a log of actions that flags declare, while its lines suggest that.

// laggingVoters is what those lines have shown.
type laggingVoters struct {
	lastChange    spec.Entry    // the last configuration entry that a leader has shown
	lastUsed      spec.ConfigID // in the last state of a leader
	hasLagged     bool          // a leader, or a bootstrapped server, has written other voters than it uses
	switchesEarly bool          // a leader has switched to the voters of an entry before it has committed that
}

// noteLaggingVoters takes a state before the machine does.
func (t *trial) noteLaggingVoters(a *spec.Action) {
	g, now, seen := t.group, &a.After, &t.lagging
	isBootstrap := now.Role != spec.Leader && t.first.Elections == 0
	if now.Role != spec.Leader && !isBootstrap || g.Profile.ConfigOnApply || !conventions.NamesActions(&g.Recording) {
		return
	}
	for _, e := range slices.Backward(a.Entries) {
		seen.hasLagged = seen.hasLagged || areOtherVoters(g, e.Config, now.Config)
		if e.Config != 0 && !isBootstrap { // its earlier changes are over, while etcd applies bootstrapped ones one by one
			seen.lastChange = e
			break
		}
	}
	usesUncommitted := now.Config == seen.lastChange.Config && now.Has&spec.HasCommit != 0 && now.CommitIndex < seen.lastChange.Index
	seen.switchesEarly = seen.switchesEarly || usesUncommitted && areOtherVoters(g, now.Config, seen.lastUsed)
	seen.lastUsed = now.Config
}

// ofEarlySwitch are the rules that ask more if a configuration counts as soon as it is in the log.
var ofEarlySwitch = []string{"M01", "M02", "M05"}

// doubtVoters doubts a finding of one of those.
func (t *trial) doubtVoters(f *Finding) {
	if t.lagging.hasLagged && !t.lagging.switchesEarly && slices.Contains(ofEarlySwitch, f.Rule.ID) {
		f.Doubt(`a configuration counts only once it is applied, as in etcd; replace the flags by a header, with "profile":{"configOnApply":true} if so`)
	}
}
