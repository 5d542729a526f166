package spec

import (
	"errors"
	"fmt"
	"slices"
)

// This file asserts how the fields of a [server] relate. These relations hold after every line of every trace, also a faulty or a
// senseless one, so the code may rely on them.

// Validate returns an error if the state of the machine contradicts itself, which is a bug in this package. It is for
// tests and fuzzing, and too slow for anything else.
func (m *Machine) Validate() error {
	for _, s := range m.servers {
		if s == nil {
			continue
		}
		if err := errors.Join(s.checkVariables(), s.checkMessages(), s.checkDisk()); err != nil {
			return fmt.Errorf("server %s after line %d: %w", m.Name(s.id), m.ref, err)
		}
	}
	return nil
}

// checkVariables checks that each variable has a possible value.
func (s *server) checkVariables() error {
	return errors.Join(
		s.term.check("term"),
		s.commit.check("commit"),
		s.applied.check("applied"),
		s.snapshot.covers.check("snapshot.covers"),
		s.logs.check("logs"),
		relation(s.role.possible != 0, "some role is possible"),
		relation(s.vote.Any || s.vote.Of != Set{}, "some vote is possible, if only Nil"),
		relation(s.voters.configs[beforeLine] == s.config(), "two configurations are in force only during a line"),
		relation(s.lines.assumedStart <= s.lines.start, "a restart that is assumed counts as a start"),
		relation(!s.snapshot.loading || s.snapshot.by.Ref != 0, "only a snapshot that a line has installed is being loaded"),
	)
}

// checkMessages checks what s has received.
func (s *server) checkMessages() error {
	fromCandidate := func(r request) bool { return r.Type == RequestVoteRequest || r.Type == PreVoteRequest }
	notFromCandidate := func(r request) bool { return !fromCandidate(r) }
	errs := []error{
		relation(max(len(s.received.fromLeaders.of), len(s.received.fromCandidates.of)) <= maxRequests, "an inbox is bounded"),
		relation(!slices.ContainsFunc(s.received.fromLeaders.of, fromCandidate), "requests holds only those of leaders"),
		relation(!slices.ContainsFunc(s.received.fromCandidates.of, notFromCandidate), "asked holds only those of candidates"),
	}
	for _, acknowledged := range slices.Concat(s.tally.match, s.tally.later.match) {
		errs = append(errs, acknowledged.check("match"))
	}
	return errors.Join(errs...)
}

// checkDisk checks what is proven about the disk of s.
func (s *server) checkDisk() error {
	d := &s.disk
	errs := []error{relation(d.proof.Index == 0 || d.proofBy.Ref != 0, "a proof has a line")}
	for i := 1; i < len(d.votes); i++ {
		errs = append(errs, relation(d.votes[i].term <= d.votes[i-1].term, "the proven votes are in order, the latest first"))
	}
	return errors.Join(errs...)
}

func (r *Range) check(name string) error {
	if r.Lo.N > r.Hi.N {
		return fmt.Errorf("%s is at least %d and at most %d", name, r.Lo.N, r.Hi.N)
	}
	return nil
}

func (ls *Logs) check(name string) error {
	errs := []error{relation(ls.any == (ls.n == 0), name+" lists some logs, unless any is possible")}
	for _, l := range ls.all() {
		errs = append(errs, relation(l.Base.Index <= l.End, "the known part of a log is within it"))
	}
	return errors.Join(errs...)
}

// relation returns an error unless a statement holds.
func relation(holds bool, statement string) error {
	if holds {
		return nil
	}
	return errors.New("it is not true that " + statement)
}
