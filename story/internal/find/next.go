package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// chooseNextStep says what to do if the lines show trouble, but not whose fault it is. A few lines of one server seldom do.
func (s *Analysis) chooseNextStep() {
	if len(s.Incidents) > 0 {
		return
	}
	parts := s.Parts
	if len(parts) == 0 {
		parts = []*Analysis{s}
	}
	parts = slices.DeleteFunc(slices.Clone(parts), func(part *Analysis) bool { return part.Unclear })
	// What names a cause comes before what may follow from it.
	for _, part := range parts {
		if step := part.aboutCauses(); step.isSet() {
			s.Next, s.NextGround, s.NextIn = step, Stated, part
			return
		}
	}
	for _, advise := range []func(*Analysis) Step{(*Analysis).aboutConnections, (*Analysis).aboutMoments, (*Analysis).aboutErrors, (*Analysis).aboutStorms} {
		for _, part := range parts {
			if next := advise(part); next.isSet() {
				s.Next, s.NextGround, s.NextIn = next, Inferred, part
				return
			}
		}
	}
}

// aboutCauses is the next step for the first error that names a setting or needs a repair, or else for the first problem that
// brings its own.
func (s *Analysis) aboutCauses() (step Step) {
	for _, m := range slices.DeleteFunc(s.Troubles(), s.DuringBootstrap) {
		if task, isSetting := settingTasks[m.Complaint.Cause]; isSetting {
			return Step{Task: task}
		}
		if m.Complaint.Repair != spec.NoRepair {
			return s.StepFor(m)
		}
		if m.Complaint.Kind != spec.Because && !step.isSet() {
			step = s.StepFor(m)
		}
	}
	return step
}

// aboutConnections is the next step for the server that fails to reach the most others.
func (s *Analysis) aboutConnections() Step {
	failures := s.troublesOf(spec.CannotReach)
	var worst []*record.Moment
	byServer := make(map[spec.ID][]*record.Moment)
	for _, m := range failures {
		byServer[m.Server] = append(byServer[m.Server], m)
		if len(byServer[m.Server]) > len(worst) {
			worst = byServer[m.Server]
		}
	}
	for _, m := range failures {
		if len(m.With) == 0 || len(byServer[m.Server]) > 1 {
			continue
		}
		lostAnother := func(own *record.Moment) bool { return len(own.With) > 0 && own.With[0] != m.Server }
		if slices.ContainsFunc(byServer[m.With[0]], lostAnother) {
			return Step{Task: CheckLostPeer, About: []*record.Moment{m}}
		}
	}
	return s.aboutFailures(worst)
}

// aboutErrors is the next step for errors that need not be about the cluster. A connection may be that of a client.
func (s *Analysis) aboutErrors() Step {
	errors := s.troublesOf(spec.Because)
	if k := slices.IndexFunc(errors, func(m *record.Moment) bool { return m.Complaint.Next != "" }); k >= 0 {
		return Step{Stated: errors[k].Complaint.Next}
	}
	return s.aboutFailures(errors)
}

// troublesOf returns the troubles of one kind, except those of the first start.
func (s *Analysis) troublesOf(kind spec.NoteKind) []*record.Moment {
	return slices.DeleteFunc(s.Troubles(), func(m *record.Moment) bool { return m.Complaint.Kind != kind || s.DuringBootstrap(m) })
}

// aboutFailures is the next step for the failed connections of one server.
func (s *Analysis) aboutFailures(failures []*record.Moment) Step {
	if len(failures) == 0 {
		return Step{}
	}
	peers := make(map[string]bool)
	causes := make(map[spec.Cause]bool)
	for _, m := range failures {
		peers[s.peersKey(m)] = true
		if cause := m.Complaint.Cause; cause != spec.NoCause && cause != spec.Closed { // those fit any of the others
			causes[cause] = true
		}
	}
	step := Step{Task: WhetherPeerRan, About: failures}
	switch {
	case len(causes) == 1 && causes[spec.Refused]:
		step.Task = WhyPeersRefused
	case len(causes) == 1 && causes[spec.NoRoute]:
		step.Task = WhyNoRouteToPeers
	case len(causes) == 1 && causes[spec.Unanswered]:
		step.Task = WhyPeersPaused
	case len(peers) > 1:
		step.Task = WhetherPeersRan
	}
	return step
}

// aboutMoments is the next step for the moment that says most.
func (s *Analysis) aboutMoments() (next Step) {
	best := 0
	led := s.lastLed()
	for _, m := range s.Moments {
		until, aboutElection := concernsElection(m)
		solved := aboutElection && led.Known() && s.Compare(led, until) >= 0
		if solved || s.DuringBootstrap(m) {
			continue
		}
		if task, weight := s.about(m); weight > best {
			next = Step{Task: task, About: []*record.Moment{m}}
			best = weight
		}
	}
	return next
}

// concernsElection reports whether a moment is about an election, which a later leader settles. until is its last line.
func concernsElection(m *record.Moment) (until record.Place, is bool) {
	if m.Kind == record.Troubled {
		return m.Complaint.Until, aboutElections[m.Complaint.Kind]
	}
	return m.Place, m.Kind == record.Election || m.Kind == record.Refused
}

// about returns the next step for a moment, and how much that moment says. Both are zero for one that calls for nothing.
func (s *Analysis) about(m *record.Moment) (task Task, weight int) {
	if m.Kind == record.Over && m.End == record.NoQuorum {
		return WhyMajorityLost, 4
	}
	switch {
	case m.Kind == record.Refused && m.Reason == spec.HearsLeader:
		return WhyLeaderUnheard, 3
	case m.Kind == record.Refused && m.Reason == spec.LogIsOlder:
		return WhyNoneElected, 3
	case m.Kind == record.Refused, m.Kind == record.Election && !m.Won && !m.Rival && s.lacksLogs:
		return WhetherMajorityRan, 2
	case m.Kind != record.Troubled:
		return NoTask, 0
	}
	switch kind := m.Complaint.Kind; {
	case kind == spec.Overdue:
		return WhyOverdue, 5
	case kind == spec.Lags:
		return WhyBehind, 3
	case aboutElections[kind]:
		return WhetherMajorityRan, 2
	case kind == spec.Trouble:
		return ReadBeforeTrouble, 1
	}
	return NoTask, 0
}

// aboutElections are the complaints that a new leader ends.
var aboutElections = map[spec.NoteKind]bool{spec.NoMajority: true, spec.Leaderless: true, spec.AsksFirst: true, spec.LosesLeader: true}

// lastLed returns the line that shows the last leader, if there is one.
func (s *Analysis) lastLed() record.Place {
	if n := len(s.Reigns); n > 0 {
		return record.Begun(s.Reigns[n-1])
	}
	if m := s.LastLeads(); m != nil {
		return m.Place
	}
	return record.Place{}
}

// aboutStorms is the next step after many elections.
func (s *Analysis) aboutStorms() Step {
	if len(s.WorstStorms()) == 0 {
		return Step{}
	}
	return Step{Task: ReadBeforeStorm}
}
