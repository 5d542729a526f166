package metadatalog

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/tracecheck/tracecheck/ingest/internal/dialect"
	"github.com/tracecheck/tracecheck/ingest/recordbatch"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/spec/metadata"
	"github.com/tracecheck/tracecheck/survivors"
)

// A static quorum has its voters in controller.quorum.voters, and a dynamic one in the log (kraft.version 1).
var (
	static  = dialect.Of(systems.Kafka, "")
	dynamic = dialect.Of(systems.KafkaDynamic, "")
)

// Disk summarises the folder for `tracecheck survivors`.
func (f *Folder) Disk() (*survivors.Disk, error) {
	if f.HasOnlyState() {
		return nil, f.errNoLog()
	}
	d := &survivors.Disk{Path: f.Path, Name: static.Member + f.Node, Member: f.Node, Directory: f.directory, Cluster: f.Cluster, System: static}
	f.quorum(d)
	f.snapshot(d)
	for i, s := range f.segments {
		if err := f.segment(d, s, i == len(f.segments)-1); err != nil {
			return nil, err
		}
	}
	if len(d.Damage) == 0 {
		d.Commit = max(d.Commit, f.committedByTopics())
	}
	d.Topics = f.topicsAtEnd()
	if replacesLog(d) {
		d.Log = nil
		d.Configs = slices.DeleteFunc(d.Configs, func(c survivors.Config) bool { return c.Index > d.Snapshot.Index })
	}
	if d.First() > d.Snapshot.Index+1 && d.CannotStart == "" {
		d.CannotStart = fmt.Sprintf("its log begins at offset %d, and it has no snapshot of the records before", d.First()-1)
	}
	return d, nil
}

// replacesLog reports whether the snapshot came from the leader, and is ahead of the log. Kafka then drops the log.
func replacesLog(d *survivors.Disk) bool {
	if len(d.Log) == 0 {
		return false
	}
	last := d.Log[len(d.Log)-1]
	return last.Last < d.Snapshot.Index || last.Term < d.Snapshot.Term
}

// snapshot reads the newest snapshot. Kafka does not fall back on an older one.
func (f *Folder) snapshot(d *survivors.Disk) {
	if len(f.snapshots) == 0 {
		return
	}
	s := f.snapshots[len(f.snapshots)-1]
	d.Commit = uint64(s.offset)
	if err := readSnapshot(s, func(b *Batch) { addVoters(d, b, uint64(s.offset)) }); err != nil {
		d.CannotStart = fmt.Sprintf("its newest snapshot %s cannot be read: %v", filepath.Base(s.path), err)
	} else if s.offset > 0 {
		d.Snapshot = survivors.ID{Index: uint64(s.offset), Term: uint64(s.epoch)}
	}
}

// quorum reads quorum-state: the epoch, its leader, the vote, and in older versions the voters.
func (f *Folder) quorum(d *survivors.Disk) {
	if f.state == "" {
		d.Notes = append(d.Notes, "quorum-state is not here, so its vote is not known")
		return
	}
	state := struct {
		LeaderID      int64  `json:"leaderId"`
		LeaderEpoch   uint64 `json:"leaderEpoch"`
		VotedID       int64  `json:"votedId"`
		CurrentVoters []struct {
			VoterID int64 `json:"voterId"`
		} `json:"currentVoters"`
	}{LeaderID: -1}
	if err := json.Unmarshal([]byte(f.state), &state); err != nil {
		damaged(d, "quorum-state", err)
		return
	}
	d.Term = state.LeaderEpoch
	if state.LeaderID >= 0 {
		d.Leader = strconv.FormatInt(state.LeaderID, 10)
	}
	if state.VotedID >= 0 {
		d.Vote = strconv.FormatInt(state.VotedID, 10)
	}
	var c survivors.Config
	for _, v := range state.CurrentVoters {
		c.Voters = append(c.Voters, strconv.FormatInt(v.VoterID, 10))
	}
	if len(c.Voters) > 0 {
		d.Configs = append(d.Configs, c)
	}
}

// keepLeader notes the leader in quorum-state. A damaged file names none, and its row reports the damage.
func (f *Folder) keepLeader() {
	var d survivors.Disk
	f.quorum(&d)
	hidden.SetLeader(&f.quorumState, d.Leader, d.Term)
}

// segment adds the batches of a segment, up to the first damage. Offset k becomes index k+1.
func (f *Folder) segment(d *survivors.Disk, s file, last bool) error {
	r, err := os.Open(s.path)
	if err != nil {
		return err
	}
	defer r.Close()
	in, name := newBatches(r), filepath.Base(s.path)
	for {
		var b Batch
		switch err := in.Next(&b); {
		case err == io.EOF:
			return nil
		case errors.Is(err, recordbatch.ErrTorn) && last && len(d.Damage) == 0:
			d.Torn = name
			return nil
		case errors.Is(err, recordbatch.ErrTorn):
			damaged(d, name, err)
			return nil
		case errors.Is(err, recordbatch.ErrCRC):
			damaged(d, fmt.Sprintf("%s at byte %d", name, b.Position), err)
			continue
		case err != nil:
			return fmt.Errorf("%s: %w", s.path, err)
		}
		e := survivors.Entry{Index: uint64(b.Base) + 1, Last: uint64(b.Last) + 1, Term: uint64(b.Epoch), Sum: b.CRC}
		if err := misfit(d, e, s); err != nil && len(d.Damage) == 0 {
			damaged(d, fmt.Sprintf("%s at byte %d", name, b.Position), err)
		}
		if len(d.Damage) > 0 {
			d.Beyond = survivors.ID{Index: e.Last, Term: e.Term}
			continue
		}
		d.Log, d.WriteTime = append(d.Log, e), max(b.MaxTime, 0)
		if e.Index > d.Snapshot.Index || len(d.Configs) == 0 {
			addVoters(d, &b, e.Index)
		}
	}
}

// misfit says why a batch cannot be the next one. Its checksum covers neither its offset nor its epoch.
func misfit(d *survivors.Disk, e survivors.Entry, segment file) error {
	before := survivors.Entry{Last: uint64(segment.offset)}
	if n := len(d.Log); n > 0 {
		before = d.Log[n-1]
	}
	switch {
	case e.Index != before.Last+1:
		return fmt.Errorf("offset %d is due, and the batch has %d", before.Last, e.Index-1)
	case e.Term < before.Term || d.Term > 0 && e.Term > d.Term:
		return fmt.Errorf("the batch has the epoch %d, which cannot be", e.Term)
	}
	return nil
}

func damaged(d *survivors.Disk, where string, err error) {
	if len(d.Damage) < 10 { // enough to know that the disk is a bad one
		d.Damage = append(d.Damage, survivors.Damage{Where: where, What: err.Error()})
	}
}

var (
	errNoFooter = errors.New("its end is missing")
	errEmpty    = errors.New("it is empty")
)

// readSnapshot verifies that a snapshot is whole, and calls each for its batches.
func readSnapshot(s file, each func(*Batch)) error {
	r, err := s.open()
	if err != nil {
		return err
	}
	defer r.Close()
	in := newBatches(r)
	for missing := errEmpty; ; {
		var b Batch
		switch err := in.Next(&b); {
		case err == io.EOF:
			return missing
		case err != nil:
			return err
		}
		each(&b)
		if missing = errNoFooter; isFooter(&b) {
			missing = nil
		}
	}
}

// isFooter reports whether a batch is the one that ends a snapshot.
func isFooter(b *Batch) bool {
	records := b.All()
	_, key, _, _, _ := records.Next()
	return b.Control && len(key) >= 4 && binary.BigEndian.Uint16(key[2:]) == typeSnapshotFooter
}

// addVoters adds the voters that a control batch lists. A dynamic quorum has records for them. In a static one, each
// leader repeats those of its configuration.
func addVoters(d *survivors.Disk, b *Batch, index uint64) {
	if !b.Control {
		return
	}
	if change, ok := leaderChange(b); ok && votersIn(change) != nil && d.System == static {
		d.Configs = append(d.Configs, survivors.Config{Index: index, Voters: votersIn(change)})
	}
	for records := b.All(); ; {
		_, key, value, ok, err := records.Next()
		if !ok || err != nil {
			return
		}
		if c := voterSet(key, value); len(c.Voters) > 0 {
			c.Index = index
			d.Configs = append(d.Configs, c)
			d.System = dynamic
		}
	}
}

// voterSet reads a record that lists the voters. For any other record there are none.
func voterSet(key, value []byte) (c survivors.Config) {
	line, _ := appendVoterSet(nil, key, value)
	var set struct {
		Voters []struct {
			ID        int64  `json:"voterId"`
			Directory string `json:"voterDirectoryId"`
		} `json:"voters"`
	}
	at := bytes.IndexByte(line, '{')
	if at < 0 || json.Unmarshal(line[at:], &set) != nil {
		return c
	}
	c.Directories = map[string]string{}
	for _, v := range set.Voters {
		id := strconv.FormatInt(v.ID, 10)
		c.Voters = append(c.Voters, id)
		if v.Directory != (metadata.UUID{}).String() { // which stands for any
			c.Directories[id] = v.Directory
		}
	}
	return c
}
