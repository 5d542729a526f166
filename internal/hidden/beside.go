package hidden

// Beside is what the line of an action shows beside the whole state of its server.
type Beside[Message, Entry any] struct {
	Received, Sent Message // the type of either may be none
	Arrived        Message // like Received, also if the line of its send may be missing
	MayPrecedeSend bool    // the state may be from before the step, so that it says nothing about Sent
	IsWholeStep    bool    // the previous state of the server is from before Received or the Append, and this one has all its effects

	Entries []Entry // those of a request that is sent or of an Append, or the one of Step
	Step    uint8   // the spec.Kind of a step that is about one entry, such as Apply; otherwise 0

	LeastApplied, Applied uint64 // before an Apply, the last index of the state machine has been between these
	FirstApplied          uint64 // where that step begins
	StatesFirst           bool   // its line has that index
	IsBatch               bool   // its line says that it is one; an Append does so by a list
	IsAsLogged            bool   // its command can be compared with that in a log
	MayBeReworded         bool   // but may differ only in its form
	HasOtherForm          bool   // it has another JSON type than the command of a ClientRequest

	ChangeUpTo uint64 // an entry up to this index has changed the voters, and may look like a command
	LoadedUpTo uint64 // a snapshot up to this index may have been loaded, although the log has not changed
}

// OfState is the part of an action that points to its [Beside].
type OfState[Message, Entry any] struct{ beside *Beside[Message, Entry] }

func (s *OfState[Message, Entry]) ofState() *OfState[Message, Entry] { return s }

type state[Message, Entry any] interface {
	ofState() *OfState[Message, Entry]
}

// SetBeside gives the action of a state the rest of its line. That must not change after the line, since a replay may keep the action.
func SetBeside[Message, Entry any](a state[Message, Entry], b *Beside[Message, Entry]) {
	a.ofState().beside = b
}

// BesideOf returns it, or nil.
func BesideOf[Message, Entry any](a state[Message, Entry]) *Beside[Message, Entry] {
	return a.ofState().beside
}
