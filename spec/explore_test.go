package spec

// Explorer is a model checker for raft.tla. It walks breadth first through every state
// of a model. What a server can do, and what becomes of it, it asks the machine that
// replays traces. So the counts can be compared with those of TLC; see docs/model.md.
//
// Read Explore first, then successors and takeSteps. raft.tla's Next is in
// explore_next_test.go.
type Explorer struct {
	Model
	Variant

	// Judge is shown what has become a fact by a step, and what a state shows. It
	// returns the name of an invariant that these facts break, or nothing.
	Judge func(b *Book, facts []Fact) string

	visit func(*state) // is shown every state; nil for no one

	Outcome
	m      *Machine
	config ConfigID

	members table[member]       // every server that was met, in each of its states
	letters table[letter]       // every message that was met; place 0 is none
	seen    map[state]struct{}  // the distinct states
	found   []state             // those of the next depth
	steps   map[occasion][]step // what can be done, once it was asked for

	// For the invariants; see explore_judge_test.go.
	plain        []uint32 // by place in members: the place in plainMembers
	plainMembers table[member]
	judged       map[state]string
}

// Variant is what an exploration changes from raft.tla's letter.
type Variant struct {
	Profile   Profile
	Without   []*Rule // left out: what they refuse is allowed
	StartTerm uint64  // currentTerm of the first state
	Batch     uint64  // entries in one AppendEntries at most
	Quorums   []Set   // the configuration; nil is all servers
}

// Letter is raft.tla as published.
var Letter = Variant{Profile: Profile{MatchAsLastSaid: true, RolesAnnounced: true}, StartTerm: 1, Batch: 1}

// Outcome is what an exploration has found.
type Outcome struct {
	Count
	Breach string // the first invariant that is broken; empty if none is
	Step   string // the step that broke it
}

// state is a state of raft.tla: its servers by ID, from 1 on, and the messages under way.
// Each is named by its place in members or letters, so that equal states are equal values.
type state struct {
	servers [maxServers + 1]uint32
	bag     bag
}

const maxServers = 3

// occasion is a server in one of its states, by itself or with a message that it has
// received. A step of raft.tla depends on nothing else. So the machine is asked once for
// each occasion, and not in each of the millions of states that have it.
type occasion struct{ member, letter uint32 }

// step is what a server can do on an occasion.
type step struct {
	name   string
	after  uint32 // the server after it
	sends  uint32 // a letter; 0 is none
	takes  bool   // the message that it handles is gone
	within bool   // after is within the model
	breach string // the invariant that the step breaks; empty if none
}

// Explore looks at every state of the model, until an invariant is broken.
func (x *Explorer) Explore() Outcome {
	first := x.begin()
	x.Generated = 1
	x.reach(first, "Init")
	for len(x.found) > 0 && x.Breach == "" {
		x.Depth++
		level := x.found
		x.found = nil
		for _, s := range level {
			x.successors(&s)
			if x.visit != nil {
				x.visit(&s)
			}
		}
	}
	x.Distinct = len(x.seen)
	return x.Outcome
}

// begin makes the machine and returns the first state.
func (x *Explorer) begin() (first state) {
	x.Profile.SelfVoteOnTimeout = x.Profile.SelfVoteOnTimeout || x.OwnVote
	groups := &Groups{}
	g := groups.Get("", x.Profile, ^ShowsPersist)
	all := Set{}
	for i := range x.Servers {
		all.Add(g.Server([]byte{byte('a' + i)}))
	}
	if x.Quorums == nil {
		x.Quorums = []Set{all}
	}
	x.config = g.Config(Config{Quorums: x.Quorums})
	x.m = Open(g, NothingMissing).Protocol.(*Machine)
	x.m.leftOut = x.Without
	x.seen, x.steps, x.judged = map[state]struct{}{}, map[occasion][]step{}, map[state]string{}
	x.letters.add(letter{})
	for _, id := range all.Members() {
		v := member{id: id, currentTerm: x.StartTerm, role: Follower}
		v.forgetsLeading(x.Servers)
		first.servers[id] = x.members.add(v)
	}
	return first
}

// successors takes every step that is possible in s.
func (x *Explorer) successors(s *state) {
	for id := 1; id <= x.Servers; id++ {
		x.takeSteps(s, id, 0)
	}
	for _, p := range s.bag {
		if p.copies == 0 {
			continue
		}
		x.takeSteps(s, int(x.letters.at[p.letter].To), p.letter)
		if x.Faults {
			twice, once := *s, *s
			within := twice.bag.add(p.letter, &x.Model)
			x.generated(twice, within, "DuplicateMessage")
			once.bag.discard(p.letter)
			x.generated(once, true, "DropMessage")
		}
	}
}

// takeSteps takes every step that a server can take by itself, or with a message.
func (x *Explorer) takeSteps(s *state, id int, letter uint32) {
	steps := x.stepsOn(occasion{s.servers[id], letter})
	for i := range steps {
		t := &steps[i]
		next, within := *s, t.within
		next.servers[id] = t.after
		if t.takes {
			next.bag.discard(letter)
		}
		if t.sends != 0 {
			within = next.bag.add(t.sends, &x.Model) && within
		}
		x.generated(next, within, t.name)
		if t.breach != "" && x.Breach == "" {
			x.Breach, x.Step = t.breach, t.name
		}
	}
}

// generated counts a successor, and keeps it if it is within the model.
func (x *Explorer) generated(s state, within bool, by string) {
	x.Generated++
	if within {
		x.reach(s, by)
	}
}

// reach keeps a state that is new.
func (x *Explorer) reach(s state, by string) {
	if _, old := x.seen[s]; old {
		return
	}
	x.seen[s] = struct{}{}
	x.found = append(x.found, s)
	if broken := x.judge(&s); broken != "" && x.Breach == "" {
		x.Breach, x.Step = broken, by
	}
}

// bag is raft.tla's messages: which are under way, and how many copies of each. The
// order of a bag is always the same, so that equal bags are equal values.
type bag [2]struct{ letter, copies uint32 }

// add is raft.tla's WithMessage. It reports whether the bag is still within the model;
// if not, the bag is useless.
func (b *bag) add(letter uint32, in *Model) bool {
	for i := range in.MaxMsgs {
		if b[i].letter == letter {
			b[i].copies++
			return int(b[i].copies) <= in.MaxCopy
		}
	}
	for i := range in.MaxMsgs {
		if b[i].copies == 0 {
			b[i].letter, b[i].copies = letter, 1
			b.sort()
			return true
		}
	}
	return false
}

// discard is raft.tla's WithoutMessage. A message whose last copy goes is no longer
// in the bag.
func (b *bag) discard(letter uint32) {
	for i := range b {
		if b[i].letter == letter {
			if b[i].copies--; b[i].copies == 0 {
				b[i].letter = 0
			}
		}
	}
	b.sort()
}

func (b *bag) sort() {
	if b[0].letter < b[1].letter {
		b[0], b[1] = b[1], b[0]
	}
}

// table gives each value a place, and equal values the same one.
type table[T comparable] struct {
	at    []T
	place map[T]uint32
}

func (t *table[T]) add(v T) uint32 {
	if i, ok := t.place[v]; ok {
		return i
	}
	if t.place == nil {
		t.place = make(map[T]uint32)
	}
	i := uint32(len(t.at))
	t.at, t.place[v] = append(t.at, v), i
	return i
}
