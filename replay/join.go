package replay

import "slices"

// Join adds what another recording of the same run has shown: its states to its calls, or its calls to its states. The findings, the
// coverage and the aspects are left to the caller.
//
// Deprecated: one replay checks both.
func (s *Summary) Join(other *Summary) {
	s.Servers, s.Elections = max(s.Servers, other.Servers), max(s.Elections, other.Elections)
	s.MaxTerm, s.MaxCommit = max(s.MaxTerm, other.MaxTerm), max(s.MaxCommit, other.MaxCommit)
	s.Restarts, s.Exercised = max(s.Restarts, other.Restarts), max(s.Exercised, other.Exercised)
	s.Quality += other.Quality
	s.Unanswered = s.Unanswered && other.Unanswered
	s.Situations = AddSituations(s.Situations, other.Situations)
	s.OwnRecorder = s.OwnRecorder || other.OwnRecorder
	s.Unseen = s.Unseen.And(other.Unseen)
	s.Gaps = slices.Concat(s.Gaps, other.Gaps)
}
