package kraftcheck

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// Disks collects what the module needs of the replicas of a metadata log. It grows with their epochs, and not with their records.
type Disks struct {
	Size   int    // how many things it holds
	Hidden string // why a change of voters may be missing; empty if nothing suggests that

	features *metadata.Image // of the records that set one
	runs     []*run
	latest   map[spec.ID]*run
	commits  map[uint64]commit // the highest of each epoch
}

// run is the consecutive batches of one epoch in one replica.
type run struct {
	first, last Source
	holder      int // its node id, or -1
	epoch       uint64
	start, end  uint64
	before      *run // nil at the start of a log, and after a gap
	isContinued bool // another run follows without a gap

	hasLeaderChange bool
	mayComeLate     bool      // that record is still to come, and is taken to be the first
	election        *election // nil unless that record is shown in full
	changes         []write   // its records of voters
}

// election is what a LeaderChange record says.
type election struct {
	leader           int
	voters, granting []int
}

// write is a record that a leader appends after its LeaderChange.
type write struct {
	Source
	offset uint64
	voters []int // nil for data
}

// commit says that the records before end are committed.
type commit struct {
	Source
	end uint64
}

// See takes the next action of a trace.
func (d *Disks) See(nodes Nodes, s Source, a *kraft.Action) {
	if d.latest == nil {
		d.latest, d.commits = map[spec.ID]*run{}, map[uint64]commit{}
		d.features = metadata.New(false)
	}
	if a.Missed {
		d.Hidden = "records of the metadata log are missing"
	}
	switch a.Kind {
	case kraft.LogBegins:
		delete(d.latest, s.Writer)
	case kraft.BatchHeld, kraft.LeaderChangeHeld:
		d.batch(nodes, s, a)
	case kraft.RecordHeld, kraft.SnapshotRecordHeld:
		if a.Record.Type == metadata.FeatureLevel {
			d.features.Apply(a.Record, s.Ref)
		}
	case kraft.VotersHeld:
		d.voters(nodes, s, a.Set, a.Offset)
	case kraft.SnapshotHeld, kraft.QuorumDescribed:
		if a.Offset > d.commits[a.Epoch].end {
			d.commits[a.Epoch] = commit{s, a.Offset}
		}
	}
	// An old controller hears that it leads a moment before the LeaderChange is appended, and may write first.
	if r := d.latest[s.Writer]; r != nil && !r.hasLeaderChange && !r.isCut() && d.features.Before39() {
		r.hasLeaderChange, r.mayComeLate = true, true
	}
}

func (d *Disks) batch(nodes Nodes, s Source, a *kraft.Action) {
	r, isLeaderChange := d.latest[s.Writer], a.Kind == kraft.LeaderChangeHeld
	if r != nil && (a.Fresh || a.Base != r.end) {
		r = nil
	}
	if r == nil || r.epoch != a.Epoch || isLeaderChange && !r.mayComeLate {
		if r != nil {
			r.isContinued = true
		}
		r = &run{first: s, holder: nodes.Number(s.Writer), epoch: a.Epoch, start: a.Base, before: r, hasLeaderChange: isLeaderChange}
		d.runs, d.latest[s.Writer] = append(d.runs, r), r
		d.Size++
	}
	if c := a.Change; c.Granting.Len() > 0 {
		r.election = &election{nodes.Number(c.Leader), nodes.Numbers(c.Voters), nodes.Numbers(c.Granting)}
	}
	r.last, r.end, r.mayComeLate = s, a.Offset, r.mayComeLate && !isLeaderChange
	if a.Lists {
		d.voters(nodes, s, a.Set, a.Base)
	}
}

// voters adds a record of voters to the latest batch. Its offset is 0 if a dump does not print it.
func (d *Disks) voters(nodes Nodes, s Source, set kraft.KeySet, offset uint64) {
	r := d.latest[s.Writer]
	if r == nil || !set.Known {
		d.Hidden = "a record of voters cannot be read"
		return
	}
	w := write{Source: s, offset: cmp.Or(offset, r.end-1)}
	for _, key := range set.Keys {
		w.voters = append(w.voters, nodes.Number(key.ID))
	}
	r.changes = append(r.changes, w)
	d.Size++
}
