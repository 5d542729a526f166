package assume

// Kind says what an assumption is about.
type Kind uint8

// The kinds of assumptions.
const (
	OneServer     Kind = iota // some files are logs of one server
	OneCluster                // some logs, or disks, are from one cluster
	OneGeneration             // the cluster was not built again between some lines
	OtherCluster              // logs that are checked apart are from another cluster
	OneWriter                 // one server has written all of a file
	OwnID                     // the writer of a log is the server that it is taken for
	StillMember               // a server that starts empty was not meant to
	OwnNames                  // two names that no line has tied together yet are two servers
	NoLog                     // a file that was skipped is no log of the cluster
	InOrder                   // the lines, or the operations of a history, are in the order in which they happened
	NoRepeats                 // the pieces of a log do not overlap, and each follows the one before it
	ClocksAgree               // the times of two logs can be compared
	AllLogs                   // no other file has lines of the same server from the same time
	NothingLost               // no line that could not be read matters to the story
	KeysMean                  // the keys of a trace, and the numbers in them, mean what the adapter takes them for
	Model                     // a history has the model, and the initial value, that it is checked with
	Specification             // the user's specification describes the system
	NotReplaced               // the empty cluster that begins right after this one has not taken its place
	Unmixed                   // the lines under each name are those of one server, in one cluster
	SameMoment                // the answers or the disks of several members show the same point of their log
	NoClone                   // no other server runs under the id of this one
	NewMember                 // a server that is added has never been a member of this cluster
	WroteNothing              // an empty file is the log of a member
	Bootstrap                 // the entries that no leader has written are the same everywhere
	WipedServer               // nobody counts on what a removed server had before it was wiped
	ActiveConfigs             // CCF's way to change the voters is safe
	SignedCommits             // CCF's way to compare logs is safe
	TermFirst                 // a term reaches the disk before its entries
	JointGivenUp              // nobody finishes a joint change that a server has given up
	FreshReads                // the leases or quorums behind reads were valid
	InstantVoters             // a change of voters without an entry takes effect everywhere at once
	OneGroup                  // a program that embeds a Raft library runs only one group
	LaterCommit               // a server may learn a commit of a later term than its own
	LeaderResumes             // a leader that restarts with all its entries has only paused
)

// risks is what a wrong guess can do. Any guess rules out advice that changes something.
type risks struct {
	name     string // in JSON
	violates bool   // it can make a rule seem broken
	invents  bool   // it can make a server seem to have lost data
	hides    bool   // it can hide a fault, so it prevents a pass
}

// kinds is the one table of what follows from a guess. The machine deals with repeated and lost lines itself, so those can
// mislead only the story.
var kinds = [...]risks{
	OneServer:     {name: "one-server", violates: true, invents: true},
	OneCluster:    {name: "one-cluster", violates: true, invents: true},
	OneGeneration: {name: "one-generation", violates: true},
	OtherCluster:  {name: "other-cluster", hides: true},
	OneWriter:     {name: "one-writer"}, // the story then compares no lines across a start
	OwnID:         {name: "own-id"},
	StillMember:   {name: "still-member"},
	OwnNames:      {name: "own-names", violates: true, invents: true},
	NoLog:         {name: "no-log"},
	InOrder:       {name: "in-order", violates: true, invents: true},
	NoRepeats:     {name: "no-repeats", invents: true},
	ClocksAgree:   {name: "clocks-agree", invents: true},
	AllLogs:       {name: "all-logs", violates: true, invents: true},
	NothingLost:   {name: "nothing-lost", invents: true},
	KeysMean:      {name: "keys-mean", violates: true},
	Model:         {name: "model", violates: true},
	Specification: {name: "specification", violates: true},
	NotReplaced:   {name: "not-replaced"}, // the later cluster has the guess that prevents a pass
	Unmixed:       {name: "unmixed", violates: true},
	SameMoment:    {name: "same-moment", violates: true},
	NoClone:       {name: "no-clone"}, // the story then only suspects an old copy of a disk
	NewMember:     {name: "new-member", invents: true},
	WroteNothing:  {name: "wrote-nothing"},
	Bootstrap:     {name: "bootstrap"},
	WipedServer:   {name: "wiped-server"},
	ActiveConfigs: {name: "active-configurations"},
	SignedCommits: {name: "signed-commits"},
	TermFirst:     {name: "term-first"},
	JointGivenUp:  {name: "joint-given-up"},
	FreshReads:    {name: "fresh-reads"},
	InstantVoters: {name: "instant-voters"},
	OneGroup:      {name: "one-group", invents: true},
	LaterCommit:   {name: "later-commit"},
	LeaderResumes: {name: "leader-resumes"},
}

func (k Kind) String() string { return kinds[k].name }

// MayViolate returns the guesses that can make a rule seem broken.
func (l List) MayViolate() List {
	return l.where(func(a Assumption) bool { return a.IsGuess() && kinds[a.Kind].violates })
}

// MayInvent returns the guesses that can make a server seem to have lost data.
func (l List) MayInvent() List {
	return l.where(func(a Assumption) bool { return a.IsGuess() && kinds[a.Kind].invents })
}

// MayHide returns the guesses that prevent a pass. A statement that the lines contradict always does.
func (l List) MayHide() List {
	return l.where(func(a Assumption) bool { return a.Source == Contradicted || a.IsGuess() && kinds[a.Kind].hides })
}
