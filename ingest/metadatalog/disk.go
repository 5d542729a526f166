package metadatalog

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"

	"github.com/tracecheck/tracecheck/ingest/recordbatch"
	"github.com/tracecheck/tracecheck/survivors"
)

// system holds Kafka's vocabulary and recovery steps.
var system = &survivors.System{
	Name: "Kafka", Entry: "record", Term: "epoch", Member: "node ", FromZero: true,
	Restart: []string{
		"Start these controllers with their folders and their configuration as they were. They elect a leader by themselves.",
		"See whether all caught up: `kafka-metadata-quorum.sh --bootstrap-controller HOST:PORT describe --replication`.",
		"Only then format the disk of a controller that is gone, with `kafka-storage.sh format`, and start it.",
	},
	NoNew: []string{
		"Apache Kafka documents no way to make a quorum from fewer than a majority of its controllers. Do not format any disk.",
		"Copy the folder __cluster_metadata-0 of every controller, and of every broker, to a safe place.",
		"Ask whoever supports your Kafka. Tools that rebuild a quorum want the most complete log, and that is the one of NAME.",
	},
	Manual: "https://kafka.apache.org/documentation/#kraft",
}

// Disk summarises the folder for `tracecheck survivors`.
func (f *Folder) Disk() (*survivors.Disk, error) {
	d := &survivors.Disk{Path: f.Path, Name: system.Member + f.Node, Member: f.Node, Cluster: f.Cluster, System: system}
	f.quorum(d)
	for i, s := range f.segments {
		if err := f.segment(d, s, i == len(f.segments)-1); err != nil {
			return nil, err
		}
	}
	for i := len(f.snapshots) - 1; i >= 0; i-- { // the newest that can be read
		if s := f.snapshots[i]; s.offset > 0 {
			if err := voters(d, s); err != nil {
				d.Notes = append(d.Notes, fmt.Sprintf("%s: %v", filepath.Base(s.path), err))
				continue
			}
			d.Snapshot = survivors.ID{Index: uint64(s.offset), Term: uint64(s.epoch)}
			break
		}
	}
	if len(d.Log) > 0 && d.Last() == d.Snapshot && d.Log[len(d.Log)-1].Last < d.Snapshot.Index {
		d.Log = nil // a snapshot of the leader has replaced it
	}
	d.Commit = d.Snapshot.Index
	return d, nil
}

// quorum reads quorum-state: the epoch, the vote, and in older versions the voters.
func (f *Folder) quorum(d *survivors.Disk) {
	if f.state == "" {
		d.Notes = append(d.Notes, "quorum-state is not here, so its vote is not known")
		return
	}
	var state struct {
		LeaderEpoch   uint64 `json:"leaderEpoch"`
		VotedID       int64  `json:"votedId"`
		CurrentVoters []struct {
			VoterID int64 `json:"voterId"`
		} `json:"currentVoters"`
	}
	if err := json.Unmarshal([]byte(f.state), &state); err != nil {
		d.Notes = append(d.Notes, fmt.Sprintf("quorum-state: %v", err))
		return
	}
	d.Term = state.LeaderEpoch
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
		if n := len(d.Log); n > 0 && len(d.Damage) == 0 && d.Log[n-1].Last+1 != e.Index {
			damaged(d, name, fmt.Errorf("offsets %d to %d are missing", d.Log[n-1].Last, b.Base-1))
		}
		if len(d.Damage) > 0 {
			d.Beyond = survivors.ID{Index: e.Last, Term: e.Term}
			continue
		}
		d.Log = append(d.Log, e)
		for _, c := range votersOf(&b) {
			d.Configs = append(d.Configs, survivors.Config{Index: e.Index, Voters: c})
		}
	}
}

func damaged(d *survivors.Disk, where string, err error) {
	if len(d.Damage) < 10 { // enough to know that the disk is a bad one
		d.Damage = append(d.Damage, survivors.Damage{Where: where, What: err.Error()})
	}
}

// voters verifies a snapshot's checksums, and reads its voters.
func voters(d *survivors.Disk, s file) error {
	r, err := os.Open(s.path)
	if err != nil {
		return err
	}
	defer r.Close()
	in := newBatches(r)
	for {
		var b Batch
		if err := in.Next(&b); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		for _, c := range votersOf(&b) {
			d.Configs = append(d.Configs, survivors.Config{Index: uint64(s.offset), Voters: c})
		}
	}
}

// votersOf returns the voter sets in a control batch: from LeaderChange, and from KRaftVoters records.
func votersOf(b *Batch) (all [][]string) {
	if !b.Control {
		return nil
	}
	if change, ok := leaderChange(b); ok && len(change.Voters) > 0 {
		var ids []string
		for _, v := range change.Voters {
			ids = append(ids, strconv.Itoa(int(v.VoterID)))
		}
		all = append(all, ids)
	}
	for records := b.All(); ; {
		_, key, value, ok, err := records.Next()
		if !ok || err != nil {
			return all
		}
		line, _ := appendVoterSet(nil, key, value)
		var set struct {
			Voters []struct {
				VoterID int64 `json:"voterId"`
			} `json:"voters"`
		}
		at := bytes.IndexByte(line, '{')
		if at < 0 || json.Unmarshal(line[at:], &set) != nil {
			continue
		}
		var ids []string
		for _, v := range set.Voters {
			ids = append(ids, strconv.FormatInt(v.VoterID, 10))
		}
		all = append(all, ids)
	}
}
