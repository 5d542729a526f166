package conventions

// Recording says how the lines of one Raft group in our own format were read.
type Recording struct {
	HasCalls   bool // some lines are calls, or what a test adds to those
	EveryCall  bool // their header promises that none is missing
	CallsApart bool // each server has its own file of calls
	// CallsBeside: the calls have other files than the states, so only their folder suggests that both are of one run.
	CallsBeside bool

	Keys    []string // of the states, such as "term" or "voted_for = votedFor"
	Ignored []string // those that no rule looks at

	// Users can reach this type, so the fields below have functions in place of exported names.
	misspelt       string
	hasUnreadEntry bool
	unsureTerms    uint32               // a bit for each spec.MessageType
	commands       map[uint64][2]string `state:"-"`
	reader         any                  `state:"-"`

	commitMayFall bool
	doubts        []Doubt  // those that are open
	excuses       []Excuse // those that no line has refuted
	refuted       []Excuse `state:"-"` // by the current line
	hasRefuted    bool     `state:"-"` // by any line

	hasWholeStates, logsFollowWrites, hasHiddenCopy, countsByOthers, namesActions, hasUnreadHandler, hasUnreadMessage, mayTurnToStates, hasLateVotes bool

	handedOver []Copy `state:"-"` // by the current line

	openCommit uint64 `state:"-"` // a spec.Ref
	isTied     bool   `state:"-"`
}

// DeclareFallingCommits records whether the header itself has commitMayFall. The default profile has it only for recorded requests.
func DeclareFallingCommits(r *Recording, mayFall bool) { r.commitMayFall = mayFall }

// DeclaresFallingCommits reports whether it has.
func DeclaresFallingCommits(r *Recording) bool { return r.commitMayFall }

// NoteMisspelt takes a key of the header that seems to be meant for one without which a legal run can look faulty.
func NoteMisspelt(r *Recording, key string) { r.misspelt = key }

// Misspelt returns that key, or "".
func Misspelt(r *Recording) string { return r.misspelt }

// NoteUnreadEntry records that a log has an entry of which only the place is known.
func NoteUnreadEntry(r *Recording) { r.hasUnreadEntry = true }

// HasUnreadEntry reports whether there was one.
func HasUnreadEntry(r *Recording) bool { return r.hasUnreadEntry }

// NoteUnsureTerm records that the term of a received message of some type may only be that of its receiver.
func NoteUnsureTerm(r *Recording, messageType uint8) { r.unsureTerms |= 1 << messageType }

// HasUnsureTerm reports whether there was one.
func HasUnsureTerm(r *Recording, messageType uint8) bool { return r.unsureTerms&(1<<messageType) != 0 }

// NoteCommands takes the texts of two commands that differ at an index: that of an earlier state, and that of the current one.
func NoteCommands(r *Recording, index uint64, earlier, current string) {
	if r.commands == nil {
		r.commands = make(map[uint64][2]string)
	}
	r.commands[index] = [2]string{earlier, current}
}

// CommandsAt returns those texts, or two empty ones.
func CommandsAt(r *Recording, index uint64) (earlier, current string) {
	return r.commands[index][0], r.commands[index][1]
}

// ForgetCommands begins the next state.
func ForgetCommands(r *Recording) { r.commands = nil }

// MemoryOfReader returns the place where the readers of several files keep what they share.
func MemoryOfReader(r *Recording) *any { return &r.reader }

// NoteWholeState notes an event that has the whole state of its server, as a recording would.
func NoteWholeState(r *Recording) { r.hasWholeStates = true }

// NoteMayTurnToStates notes that states may follow the events, although no line shows that those have had whole ones.
func NoteMayTurnToStates(r *Recording) { r.mayTurnToStates = true }

// MayTurnToStates reports whether [NoteMayTurnToStates] was called.
func MayTurnToStates(r *Recording) bool { return r.mayTurnToStates }

// NoteLateVotes notes a win among events whose states have shown the votes for it only later.
func NoteLateVotes(r *Recording) { r.hasLateVotes = true }

// HasLateVotes reports whether there was one.
func HasLateVotes(r *Recording) bool { return r.hasLateVotes }

// Copy is an entry with the hash that it has in a state. An event may have given it another.
type Copy struct{ Index, Term, Hash uint64 }

// HandOver takes the entries that the logs of events have shown, when the reader of states takes over.
func HandOver(r *Recording, copies []Copy) { r.handedOver = copies }

// HandedOver returns them.
func HandedOver(r *Recording) []Copy { return r.handedOver }

// NoteActionName notes a state beside the name of an action, under the keys of an event.
func NoteActionName(r *Recording) { r.namesActions = true }

// NamesActions reports whether [NoteActionName] was called.
func NamesActions(r *Recording) bool { return r.namesActions }

// NoteUnreadHandler notes that such an action is about a message to a follower, or about an answer. Only the state was read.
func NoteUnreadHandler(r *Recording) { r.hasUnreadHandler = true }

// HasUnreadHandler reports whether [NoteUnreadHandler] was called.
func HasUnreadHandler(r *Recording) bool { return r.hasUnreadHandler }

// NoteUnreadMessage notes a state beside a message or an entry that no rule gets.
func NoteUnreadMessage(r *Recording) { r.hasUnreadMessage = true }

// HasUnreadMessage reports whether [NoteUnreadMessage] was called.
func HasUnreadMessage(r *Recording) bool { return r.hasUnreadMessage }

// NoteLogAfterWrite notes that such an event has handled a request, and has the entries of that request in its log.
func NoteLogAfterWrite(r *Recording) { r.logsFollowWrites = true }

// LogsFollowWrites reports whether [NoteLogAfterWrite] was called.
func LogsFollowWrites(r *Recording) bool { return r.logsFollowWrites }

// HasWholeStates reports whether [NoteWholeState] was called.
func HasWholeStates(r *Recording) bool { return r.hasWholeStates }

// NoteOpenCommit notes that the commit on the current line may have copies whose handlers have logged their states before they wrote them.
func NoteOpenCommit(r *Recording, line uint64) { r.openCommit = line }

// NoteCountByOthers notes a win or a commit whose majority may follow only from the lines of other servers.
func NoteCountByOthers(r *Recording) { r.countsByOthers = true }

// CountsByOthers reports whether [NoteCountByOthers] was called.
func CountsByOthers(r *Recording) bool { return r.countsByOthers }

// NoteTie notes whether the next line of another file has the time of the current one.
func NoteTie(r *Recording, isTied bool) { r.isTied = isTied }

// IsTied reports what [NoteTie] was last told.
func IsTied(r *Recording) bool { return r.isTied }

// NoteHiddenCopy notes a line that handles a leader's request, and shows neither the answer nor the log.
func NoteHiddenCopy(r *Recording) { r.hasHiddenCopy = true }

// HasHiddenCopy reports whether [NoteHiddenCopy] was called.
func HasHiddenCopy(r *Recording) bool { return r.hasHiddenCopy }

// IsOpenCommit reports whether a line has such a commit.
func IsOpenCommit(r *Recording, line uint64) bool { return r.openCommit == line && line != 0 }
