package drive

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Keyed checks the records of one key of a topic, in the order of their offsets. They may come from one producer, or
// from one for each server of a cluster.
type Keyed struct {
	*Driver
	records *records
	judge   decode.Recogniser
	action  spec.Action
	from    *State // that it continues; may be nil
}

// NewKeyed starts the check of a new key. If no adapter is given, the first records decide, and until then the report names none.
func NewKeyed(given *decode.Choice, name string, o Options) *Keyed {
	a, groups := cmp.Or(given, &decode.Choice{Adapter: decode.AnyLog}), &spec.Groups{}
	k := newKeyed(a, groups, &records{name: name, opening: &opening{}}, o)
	if k.judge.Given = given; given == nil {
		k.Report.Adapter = ""
	}
	return k
}

func newKeyed(a *decode.Choice, groups *spec.Groups, r *records, o Options) *Keyed {
	k := &Keyed{Driver: NewDriver(r.traceOf(a, groups), o), records: r, judge: decode.Recogniser{Fields: o.Fields, IsAlone: true}}
	k.fitStory()
	return k
}

// fitStory leaves a story only to ordinary logs. Others show no incidents, and a partition may have very many keys.
func (k *Keyed) fitStory() {
	if k.story != nil && k.trace.adapter.Printed {
		k.story.Endless = true
	} else {
		k.story, k.Checker.Watch = nil, nil
	}
}

// Take checks the next record.
func (k *Keyed) Take(rec *ingest.Record) error { return k.TakeFrom("", rec) }

// TakeFrom is [Keyed.Take] for a record whose header names its server. The name is empty if there is no such header.
func (k *Keyed) TakeFrom(server string, rec *ingest.Record) error {
	if k.records.opening != nil {
		return k.keep(server, rec)
	}
	k.Begin()
	for origin, line := range k.records.lines.Lines(server, rec) {
		if !decode.TraitsOf(k.trace.adapter).Ordinary { // the lines of a trace name their servers
			origin = ""
		}
		if err := k.takeLine(server, origin, line); err != nil {
			return err
		}
	}
	return nil
}

func (k *Keyed) takeLine(server, origin string, rec *ingest.Record) error {
	k.clock.line = rec
	out := k.records.decode(server, origin, rec, &k.action)
	out, err := k.live.passOver(rec, &k.action, out)
	if err != nil {
		return err
	}
	k.live.seeNote(rec, &k.action)
	if err := k.line(rec, &k.action, &out); err != nil {
		return err
	}
	k.live.reconsider()
	return cmp.Or(k.live.pending.failed, k.reportUnsent(patienceInLines))
}

// Begin says that all watchers have been added. From then on the key has its leaders, its incidents and its condition. The
// first record implies it.
func (k *Keyed) Begin() {
	if k.live == nil && k.records.opening == nil {
		k.monitor(Followed{From: k.from, mayEnd: !k.trace.adapter.Printed}, func(Pass) {})
		k.from = nil
	}
}

// Idle gives the watchers the events that have become known. Call it about once a second, and before [Keyed.State].
func (k *Keyed) Idle() {
	if k.Begin(); k.live != nil {
		k.live.Idle(Status{})
	}
}

// Finish completes the report.
func (k Keyed) Finish() error {
	if k.records.opening != nil {
		return k.finishKept()
	}
	k.Begin()
	if err := cmp.Or(k.reportUnsent(0), k.atEnd()); err != nil {
		return err
	}
	if k.records.arrivals.overtaken && k.Report.Files == "" {
		k.Report.Files = "records of some servers came after younger ones of others, so some rules were left undecided"
	}
	if k.story != nil && !k.story.Merged {
		k.story.Joined, _, _ = k.records.Concatenated()
	}
	if err := k.Driver.Finish(); err != nil {
		return err
	}
	NoteReadOnce(k.Report, "a topic")
	return k.live.settle() // only the finished report says which held findings rest on a guess
}

// State returns the current state. It shares memory with k, so freeze it before the next record.
func (k *Keyed) State() *State {
	state := k.stateWith
	if k.Begin(); k.live != nil {
		state = k.live.State
	}
	s := state(&k.records.Decoder)
	s.Key = &savedKey{arrivals: k.records.arrivals, opening: k.records.opening, lines: k.records.lines, isGiven: k.judge.Given != nil}
	s.Key.resends = k.trace.resends
	for _, name := range slices.Sorted(maps.Keys(k.records.servers)) {
		s.Key.servers = append(s.Key.servers, merge.SaveServer(name, k.records.servers[name]))
	}
	return s
}

// savedKey is the part of a [State] that only a key has.
type savedKey struct {
	servers  []merge.SavedServer
	arrivals *arrivals
	opening  *opening
	lines    decode.Records
	resends  *resends // nil in the states of earlier releases
	isGiven  bool     // the user has chosen the adapter
}

// Keyed resumes the check of a key.
func (s *State) Keyed(o Options) *Keyed {
	r := &records{name: s.Report.Trace, Decoder: s.lines()}
	k := newKeyed(SavedAdapter(s), s.Report.Groups, r, o)
	k.restore(s, o)
	k.from = s
	if s.Key == nil {
		joined, _, _ := r.Concatenated()
		k.records.arrivals.trusted = !joined
		return k
	}
	r.arrivals, r.opening, r.lines = s.Key.arrivals, s.Key.opening, s.Key.lines
	k.trace.resends = cmp.Or(s.Key.resends, k.trace.resends)
	if s.Key.isGiven {
		k.judge.Given = SavedAdapter(s)
	}
	r.lines.Resume(k.judge)
	for _, was := range s.Key.servers {
		l := was.Lines(SavedAdapter(s))
		r.servers[was.Server] = &l
	}
	return k
}
