package plain

import (
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// This file compares the answer and the state of a single line, before any reader has got it. So positions stay as they are written, and
// where the numbering is open, the log gets the highest end that it may have.

// contradictsAnswer reports whether a line says yes to a request, writes its entries, wins or applies an entry, and its whole state lacks the effect of that.
func (l *line) contradictsAnswer() bool {
	term := l.number[l.first(names.OwnTerm, names.Term)]
	switch {
	case l.event.Step == names.BecomeLeader:
		return l.role != spec.Leader
	case l.event.Step == names.Apply:
		return l.namesAction() && l.has(names.Commit) && !l.negative[names.Commit] && l.number[names.Index] > l.number[names.Commit]
	case l.event.Step == names.Append:
		return l.role == spec.Follower && l.lacksOwnEntries()
	case l.grantsVote() && !l.event.HasDirection() && l.has(names.Candidate): // VoteAccepted
		return l.has(names.Vote) && l.text(names.Vote) != l.text(names.Candidate)
	case l.result != spec.Holds, !l.event.Receives, l.event.Response, l.pre, !l.has(names.MessageTerm), !l.has(names.From):
		return false
	case l.event.Step == names.RequestVote:
		return term != l.number[names.MessageTerm] || l.has(names.Vote) && l.text(names.Vote) != l.text(names.From)
	case l.event.Step != names.AppendEntries:
		return false
	case l.negative[names.PrevIndex] && (!l.has(names.Log) || !l.negative[names.Commit]): // from 0, only a whole list compares with a count
		return false
	}
	match, prev := l.number[names.Match], l.number[names.PrevIndex]
	if !l.has(names.Match) && prev >= l.number[names.Commit] { // see [decoder.followOvertakenRequest]
		match = prev + l.countOfEntries()
	}
	return term < l.number[names.MessageTerm] || l.highestEnd() < match || match > prev && l.keepsOlderEntries(match-prev)
}

// grantsWithoutVote reports whether a line grants a vote, and its state has none for that candidate.
func (l *line) grantsWithoutVote() bool {
	if !l.grantsVote() || l.event.Response || !l.has(names.Vote) {
		return false
	}
	asker, vote := l.text(l.first(names.Candidate, names.From)), l.text(names.Vote)
	return isNobody(vote) || asker != "" && asker != vote
}

// withholdsVote reports whether a line shows no answer, and a server with neither a vote nor an entry. No candidate is behind such a server.
func (l *line) withholdsVote() bool {
	return l.result == spec.Unknown && l.has(names.Vote) && isNobody(l.text(names.Vote)) && l.highestEnd() == 0
}

// lacksOwnEntries reports whether the log on the line of an Append ends before the first entry that it writes.
func (l *line) lacksOwnEntries() bool {
	first := l.number[l.first(names.Index, names.FirstIndex)]
	if l.has(names.PrevIndex) && (l.number[names.Count] > 0 || gjson.Get(l.text(names.Entries), "0").Exists()) {
		first = l.number[names.PrevIndex] + 1
	}
	return l.highestEnd() < first
}

// keepsOlderEntries reports whether the log on a line ends in an earlier term than the nth entry of its request.
func (l *line) keepsOlderEntries(n uint64) bool {
	log, entries := gjson.Parse(l.text(names.Log)).Array(), gjson.Parse(l.text(names.Entries)).Array()
	if len(log) == 0 || n > uint64(len(entries)) {
		return false
	}
	own := log[len(log)-1].Get("term").Uint()
	return own != 0 && own < entries[n-1].Get("term").Uint()
}

// highestEnd returns the highest index at which the log on a line may end.
func (l *line) highestEnd() uint64 {
	log := gjson.Parse(l.text(names.Log)).Array()
	end := max(l.number[names.LastIndex], l.number[names.OwnLastIndex], l.number[names.SnapshotIndex]+max(uint64(len(log)), l.number[names.Length]))
	if len(log) > 0 && log[len(log)-1].IsObject() {
		end = max(end, parse(unmapped(), log[len(log)-1].Raw).number[names.Index])
	}
	return end
}
