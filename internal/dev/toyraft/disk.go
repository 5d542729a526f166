package toyraft

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

type entry struct {
	Term   int       `json:"term"`
	Op     operation `json:"op"`
	Voters voters    `json:"voters,omitempty"` // in place of an operation
}

type position struct{ index, term int }

// stored is what survives a restart.
type stored struct {
	Term     int
	Vote     string
	Snapshot snapshot
	Log      []entry // the entries after the snapshot
}

func (s *stored) lastIndex() int { return s.Snapshot.Index + len(s.Log) }

func (s *stored) entry(index int) entry { return s.Log[index-s.Snapshot.Index-1] }

// after returns the entries after an index, which is not before the snapshot.
func (s *stored) after(index int) []entry { return s.Log[index-s.Snapshot.Index:] }

func (s *stored) termAt(index int) int {
	if index == s.Snapshot.Index {
		return s.Snapshot.Term
	}
	return s.entry(index).Term
}

// change is a line of the file. The file begins with a whole state.
type change struct {
	Term     int
	Vote     string
	Snapshot *snapshot `json:",omitempty"`
	From     int       // the index from which Entries replace the log
	Entries  []entry
}

func (s *server) path() string { return filepath.Join(s.Folder, "state") }

// load reads the file, and writes it again without a line that a kill has cut short.
func (s *server) load() {
	text, err := os.ReadFile(s.path())
	if !errors.Is(err, fs.ErrNotExist) {
		s.check(err)
	}
	for line := range bytes.Lines(text) {
		var c change
		if json.Unmarshal(line, &c) != nil {
			break
		}
		if c.Snapshot != nil {
			s.Snapshot = *c.Snapshot
		}
		s.Term, s.Vote, s.Log = c.Term, c.Vote, append(s.Log[:c.From-s.Snapshot.Index-1], c.Entries...)
	}
	if s.has(LogNotStored) {
		s.Log = nil
	}
	if s.has(VoteNotStored) {
		s.Vote = ""
	}
	if s.has(TermZero) {
		s.Term, s.Vote = 0, ""
	}
	s.restore()
}

// saveVote stores the term and the vote.
func (s *server) saveVote() { s.replace(s.lastIndex()+1, nil) }

// replace cuts the log before an index, appends entries, and stores that.
func (s *server) replace(from int, entries []entry) {
	s.Log = append(s.Log[:from-s.Snapshot.Index-1], entries...)
	s.check(json.NewEncoder(s.file).Encode(change{s.Term, s.Vote, nil, from, entries}))
	grants := entries == nil && s.Vote != "" && s.Vote != s.name
	if forgets := grants && s.has(VoteNotSynced) || entries != nil && s.has(LogNotSynced); !forgets {
		s.sync(s.file)
	}
	s.useConfig()
}

func (s *server) sync(file *os.File) {
	if s.Syncs {
		s.check(file.Sync())
	}
}

// saveAll replaces the file in one step.
func (s *server) saveAll() {
	file, err := os.Create(s.path() + ".new")
	s.check(err)
	s.check(json.NewEncoder(file).Encode(change{s.Term, s.Vote, &s.Snapshot, s.Snapshot.Index + 1, s.Log}))
	if !s.has(RenameNotSynced) {
		s.sync(file)
	}
	s.check(os.Rename(s.path()+".new", s.path()))
	s.file.Close()
	s.file = file
}
