package replay

// A trace conforms only if enough of it was checked. These two numbers say how much is
// enough. docs/report.md and the help of check name them too.
const (
	// MinRules is how many rules must have had anything to check. A rule counts if it was
	// verified, or assumed because the trace does not show all that it needs. The log of
	// one election has five such rules, a log that only names the leaders has two.
	MinRules = 5

	// MinUnderstood is the percentage of lines that must have been understood. Only lines
	// that could matter count: not blank ones, nor those that are known to say nothing
	// about consensus. Most lines of a healthy etcd server are of that kind.
	MinUnderstood = 50
)

// Weigh changes the verdict from Conforms to Inconclusive if too little was checked, and to Loss if data was lost. It
// takes how many lines were replayed, and how many were not recognised.
func (s *Summary) Weigh(replayed, unrecognised uint64) {
	few := s.Exercised < MinRules && !s.Records() // disks and histories have few rules
	if s.Verdict == Conforms && (few || !Understood(replayed, unrecognised)) {
		s.Verdict = Inconclusive
	}
	nothingInDoubt := s.Open == 0 && !s.Mixed && !s.Spoilt
	certain := s.Verdict == Conforms || s.Verdict == Inconclusive && nothingInDoubt
	if certain && s.Account.Lost() { // a loss is proven even if too little of the protocol was checked
		s.Verdict = Loss
	}
}

// Understood reports whether enough of the lines that could matter were understood.
func Understood(replayed, unrecognised uint64) bool {
	return 100*replayed >= MinUnderstood*(replayed+unrecognised)
}

// Records reports whether the records of partitions or clients were checked.
func (s *Summary) Records() bool {
	return s.Disks.Partitions > 0 || s.Account != nil && s.Account.Clients != nil
}
