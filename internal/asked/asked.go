// Package asked is the form in which the answers of a running cluster are kept.
//
// A file of answers has one JSON value after the other. The first is a [Line] with the [Survey]. Then come a line for each [Row],
// and samples in the forms that the system's own tools print. It has no value of a key, and no secret.
package asked

import "strings"

// Version is that of the form.
const Version = 1

// A Line has either a survey or a row.
type Line struct {
	Version int     `json:"tracecheck_answers"`
	Survey  *Survey `json:"survey,omitempty"`
	Row     *Row    `json:"row,omitempty"`
}

// A Survey says who was asked, and for what.
type Survey struct {
	System  string   `json:"system"`           // its name
	Members []Member `json:"members"`          // those that have answered every question
	Left    []string `json:"left,omitempty"`   // what could not be asked, in a sentence each
	Absent  []string `json:"absent,omitempty"` // in answers without Met: the listed members that have not answered at all

	// Met has every member that the cluster lists, and every other server that the user has named. Those that Members lacks were
	// not compared.
	Met      []Member `json:"met,omitempty"`
	Partial  bool     `json:"partial,omitempty"`  // nobody has listed the members
	Expected int      `json:"expected,omitempty"` // how many voters the cluster is set up with
	Leader   string   `json:"leader,omitempty"`   // according to Witness
	Witness  string   `json:"witness,omitempty"`

	Tables []string `json:"tables,omitempty"` // the kinds of rows that were read of each member
	Read   int      `json:"read,omitempty"`   // the most rows that one member had
	Kept   int      `json:"kept,omitempty"`   // the rows that follow
	More   int      `json:"more,omitempty"`   // those that differed too, beyond the limit of what is read again and kept
	Busy   int      `json:"busy,omitempty"`   // those that differed while they were being written

	Accounts bool `json:"accounts,omitempty"` // users and roles were compared too; Tables and Read leave them out
}

// A Member is where one member stood.
type Member struct {
	Name    string   `json:"name"`
	Host    string   `json:"host"`           // at which it has answered, with the port
	Peer    string   `json:"peer,omitempty"` // its address for Raft, as the cluster lists it
	Leads   bool     `json:"leads,omitempty"`
	Term    uint64   `json:"term,omitempty"`
	Applied uint64   `json:"applied,omitempty"`
	Lag     uint64   `json:"lag,omitempty"` // how many entries it has yet to apply, of those that were committed before it was asked
	Alarms  []string `json:"alarms,omitempty"`
	Size    uint64   `json:"size,omitempty"` // of its database, in bytes

	// Peers says of each other member, by its name, whether this one has a connection to it. It is nil if it does not show that.
	Peers map[string]bool `json:"peers,omitempty"`

	Learner bool   `json:"learner,omitempty"`
	Named   bool   `json:"named,omitempty"` // the user has given its host
	State   State  `json:"state,omitempty"`
	Why     string `json:"why,omitempty"` // it was not compared; this follows its name
}

// State is how a member takes part, by its own answers or those of the others. It is empty if nothing shows that.
type State string

// The states.
const (
	TakesPart  State = "takes-part"
	Behind     State = "behind"
	Leaderless State = "leaderless"
	Silent     State = "silent"   // it does not answer where it should
	Lost       State = "lost"     // the cluster says that it does not reach it
	Stranger   State = "stranger" // the cluster does not list it
)

// A Row is one key, or one thing of another kind, as each member has shown it.
type Row struct {
	Name string `json:"name"`
	Part string `json:"part,omitempty"` // "users" or "roles"; empty for all that count as keys

	// Readings are in the order of the members. Before each later reading, every member has applied all that was committed when
	// the reading before it ended.
	Readings [3][]Seen `json:"readings"`
}

// Seen is "WRITTEN:DIGEST": the index at which a member has written a row last, and a digest of its contents under a random key
// that is not kept. It is empty if the member lacks the row.
type Seen string

// Digest stands for the contents.
func (s Seen) Digest() string {
	_, digest, _ := strings.Cut(string(s), ":")
	return digest
}

// Differs reports whether the members differ in the row by more than lag.
//
// A member that shows one version in the first and the last reading has held it all the time between them, since a write raises
// the index. Each other member has made the second reading at a position within that time, and so must have shown the same.
func (r *Row) Differs() bool {
	first, second, third := r.Readings[0], r.Readings[1], r.Readings[2]
	for witness, held := range first {
		if held == "" || second[witness] != held || third[witness] != held {
			continue
		}
		for other := range first {
			if second[other].Digest() != held.Digest() && third[other].Digest() != held.Digest() {
				return true
			}
		}
	}
	return false
}
