package msgcheck

import "github.com/tracecheck/tracecheck/spec"

// Resolve returns the messages of the call that was taken last, with their indexes as the paper counts. A reply on a line of its own
// comes with the request that it names, if that is certain.
func (w *Checker) Resolve(c *spec.Call) (request, reply spec.Message) {
	request, reply = c.Request, c.Reply
	if request.Type == spec.NoMessage {
		named := w.requestOf(&reply)
		if named != nil && (named.uniqueID || hasTermOf(named, &reply)) {
			request, reply.Type = named.Message, named.Type+1
		}
	}
	empty := w.counting.empty()
	switch index := int64(request.LogIndex); {
	case request.Has&spec.MsgLogIndex == 0, index == none:
		request.LogIndex = 0
		request.Has &^= spec.MsgLogIndex
	case aboutVotes(&request):
		request.LogIndex = uint64(w.counting.offered(index) - empty)
	default:
		request.LogIndex = uint64(index - empty)
	}
	if request.Has&spec.MsgCommit != 0 {
		request.Commit = uint64(w.counting.committed(int64(request.Commit)) - empty)
	}
	if reply.Has&spec.MsgMatch != 0 {
		reply.Match -= uint64(empty)
	}
	return request, reply
}

// Numbering returns where an empty log ends in the calls, and whether leaderCommit is only guessed to be a number of entries.
func (w *Checker) Numbering() (emptyLog int64, isCommitGuessed bool) {
	return w.counting.empty(), w.counting.committed(0) != 0
}
