package advice

import (
	"cmp"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/internal/systems"
)

// System is what some logs show of their writer. Either field may be empty.
type System struct {
	Program string // as a line of the log states it: "Consul"
	Adapter string // which reads the log. Many programs may share one, as they share a library for Raft
}

// candidates returns the systems that may have written the logs.
func (s System) candidates() []*systems.System {
	return slices.DeleteFunc(slices.Clone(systems.All), func(c *systems.System) bool {
		if s.Program != "" {
			return c.Name != s.Program
		}
		return s.Adapter == "" || c.Adapter() != s.Adapter
	})
}

// HasPartitions reports whether the data of clients is in partitions, which the system's Raft only manages.
func (s System) HasPartitions() bool { return s.known().HasPartitions }

// SkipsTerm reports whether a leader that has lost its majority may move to the next term without a campaign.
func (s System) SkipsTerm() bool { return s.known().SkipsTerm }

// IsEmbedded reports whether the logs are those of a Raft library, and no line names the program around it.
func (s System) IsEmbedded() bool {
	readsIt := func(c *systems.System) bool { return c.Library && slices.Contains(c.Adapters, s.Adapter) }
	return s.Program == "" && slices.ContainsFunc(systems.All, readsIt)
}

// IsUsersOwn reports whether no known system writes such logs. A bug of the program is then as likely as an accident.
func IsUsersOwn(s System) bool {
	readsIt := func(c *systems.System) bool { return slices.Contains(c.Adapters, s.Adapter) }
	return s.Adapter != "" && !slices.ContainsFunc(systems.All, readsIt)
}

// known returns the program. It has no parts if it is not known, or may be one of several.
func (s System) known() *systems.System {
	if all := s.candidates(); len(all) == 1 && !all[0].Library {
		return all[0]
	}
	return &systems.System{}
}

// recovery is empty unless the logs name their program, and that has one.
func (s System) recovery() *systems.Recovery {
	if r := s.known().Recovery; r != nil && s.Program != "" {
		return r
	}
	return &systems.Recovery{}
}

// Survivors continues a sentence with a pointer to tracecheck survivors. It is empty for disks which that does not read.
func (s System) Survivors() string {
	const pointer = "tracecheck survivors says which entries each disk has"
	if s.known().Disks != nil {
		return "; " + pointer
	}
	var programs []string
	for _, c := range s.candidates() {
		if c.Disks != nil && !c.Library {
			programs = append(programs, c.Name)
		}
	}
	if len(programs) == 0 {
		return ""
	}
	if len(programs) > 1 { // they share the library whose disks are read
		return "; " + pointer
	}
	return "; for " + programs[0] + ", " + pointer
}

// Manual returns a sentence, to follow another one, that sends the reader to the system's own manual.
func (s System) Manual() string {
	if program := s.known(); program.Manual != "" {
		return ". Before you change anything, read the manual of " + program.Name + ": " + program.Manual
	}
	return ". Before you change anything, read the system's own manual"
}

// MissesLeader is [systems.System.MissesLeader].
func (s System) MissesLeader() time.Duration {
	return s.longest(func(c *systems.System) time.Duration { return c.MissesLeader })
}

func (s System) longest(of func(*systems.System) time.Duration) (longest time.Duration) {
	for _, c := range s.candidates() {
		longest = max(longest, of(c))
	}
	return longest
}

// HidesHealth is [systems.System.HidesHealth]. It is no method, because users can reach those.
func HidesHealth(s System) bool {
	return slices.ContainsFunc(s.candidates(), func(c *systems.System) bool { return c.HidesHealth })
}

// MissesFollowers is [systems.System.MissesFollowers].
func (s System) MissesFollowers() bool {
	return slices.ContainsFunc(s.candidates(), func(c *systems.System) bool { return c.MissesFollowers })
}

// RemovesForGood is [systems.System.RemovesForGood].
func (s System) RemovesForGood() bool {
	return slices.ContainsFunc(s.candidates(), func(c *systems.System) bool { return c.RemovesForGood })
}

// MissesPeers is [systems.System.MissesPeers].
func (s System) MissesPeers() bool {
	return slices.ContainsFunc(s.candidates(), func(c *systems.System) bool { return c.MissesPeers })
}

// Addresses returns the forms of address at which such a cluster can be asked, such as "etcd://HOST"; or nil.
func Addresses(s System) (forms []string) {
	for _, c := range s.candidates() {
		if c.Collector != nil {
			forms = append(forms, c.Collector.Scheme+"://HOST")
		}
	}
	return forms
}

// Election is [systems.System.Election], or else a time that is enough for the slow defaults of Consul and NATS.
func (s System) Election() time.Duration {
	return cmp.Or(s.longest(func(c *systems.System) time.Duration { return c.Election }), 15*time.Second)
}

// StartsSealed reports whether the program takes no part after a start, until somebody unseals it.
func (s System) StartsSealed() bool { return s.recovery().StartsSealed }
