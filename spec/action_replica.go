package spec

// This file defines the lines in which a production server describes its state machine: a hash of its data, or its list of
// members. Such a line has a [Holding] in [Action.Own]. The machine ignores it, and package replay compares it across the servers.

// Holding is what one line says about the state machine of its server. One of Data and Members is set.
type Holding struct {
	// Server wrote the line, and Writer is its [Group.NameOf]. If no line names it, Server is Nil and Writer is the name of the log.
	Server ID
	Writer string
	Line   []byte // the text of the line, since the comparison may end after later lines

	// Forced: an operator has forced a new cluster on this server since its last Holding.
	Forced bool

	Data    *DataHash
	Members *Membership
}

// DataHash is a hash of the data that a server held at a revision. All servers compute it at the same entry.
type DataHash struct {
	// Revision counts the changes to the data. Since is the revision of the hash before this one, or 0. Two hashes
	// cover the same data only if both are equal.
	Revision, Since uint64
	Hash            uint64

	// Unreached: the server was told to hash Revision, and has fewer revisions. There is no Hash and no Since.
	Unreached bool

	// MayBePartial: the hash may cover only part of the data, and the log may lack the line that would say so.
	MayBePartial bool

	// Hashes of the same data are equal if their servers have the same Build or the same Method. Either may be
	// empty, which is equal to nothing.
	Build, Method string
}

// Membership is a line about the members of the cluster. One of its fields is set.
type Membership struct {
	// Now are the members that the server uses from this line on, such as "voter 1d4a77" and "learner d2e609", sorted.
	// It is not nil if it is set.
	Now []string

	// Applied names the committed change that has led to the last Now. A cluster makes each change once, so the name
	// stands for its entry.
	Applied MemberChange

	// Rejected is why the server has refused a committed change. The line does not say which change.
	Rejected string

	// Replaying: the server has refused a change that it had applied before its restart. Until the next restart, its list of
	// members cannot be compared with the lists of other servers.
	Replaying bool
}

// MemberChange is a change of one member.
type MemberChange struct {
	Verb   string // "adds", "promotes" or "removes"; empty if there is no change
	Member string // empty if the line does not say
}
