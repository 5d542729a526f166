package story

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// nextStep returns what to do if the lines show trouble, but not whose fault it is. A few lines of one server seldom do.
func (s *Story) nextStep() string {
	if len(s.Incidents) > 0 {
		return ""
	}
	parts := s.Parts
	if len(parts) == 0 {
		parts = []*Story{s}
	}
	// What names a cause comes before what may follow from it.
	for _, advise := range []func(*Story) string{(*Story).aboutConnections, (*Story).aboutMoments, (*Story).aboutStorms} {
		for _, part := range parts {
			if part.Unclear {
				continue
			}
			if next := advise(part); next != "" {
				return next
			}
		}
	}
	return ""
}

// aboutConnections is the next step for the server that fails to reach the most others.
func (s *Story) aboutConnections() string {
	var worst []*Moment
	failures := make(map[spec.ID][]*Moment)
	for _, m := range slices.DeleteFunc(s.Troubles(), s.teething) {
		c := m.Complaint
		if c.Kind != spec.CannotReach && c.Kind != spec.Because {
			continue
		}
		if advice := settingAdvice[c.Cause]; advice != "" {
			return advice
		}
		if c.Kind == spec.CannotReach { // other connections may be those of clients
			failures[m.Server] = append(failures[m.Server], m)
			if len(failures[m.Server]) > len(worst) {
				worst = failures[m.Server]
			}
		}
	}
	if len(worst) == 0 {
		return ""
	}
	var peers []string
	for _, m := range worst {
		if peer := s.others(m); !slices.Contains(peers, peer) {
			peers = append(peers, peer)
		}
	}
	x, y := s.Name(worst[0].Server), listed(peers)
	refused := !slices.ContainsFunc(worst, func(m *Moment) bool { return m.Complaint.Cause != spec.Refused })
	switch {
	case refused:
		return "nothing listened on the port of " + y + ": find out whether a process ran there, and why it ended"
	case len(peers) > 1:
		return "find out whether " + y + " ran and reached each other. If they did, look at the network of " + x
	}
	return "find out whether " + y + " ran, and whether other servers reached it. If they did, look at the network of " + x
}

// aboutMoments is the next step for the moment that says most.
func (s *Story) aboutMoments() (next string) {
	best := 0
	led := s.lastLed()
	for _, m := range s.Moments {
		solved := m.Kind == Troubled && aboutElections[m.Complaint.Kind] && led.Known() && s.Compare(led, m.Complaint.Until) >= 0
		if solved || s.teething(m) {
			continue
		}
		if advice, weight := s.about(m); weight > best {
			next = advice
			best = weight
		}
	}
	return next
}

// about returns the next step for a moment, and how much that moment says. Both are zero for one that calls for nothing.
func (s *Story) about(m *Moment) (advice string, weight int) {
	x := s.Name(m.Server)
	if m.Kind == Over && m.End == NoQuorum {
		return "look at the network, the disk and the garbage collection of " + x + ", and at whether the others ran", 4
	}
	if m.Kind != Troubled {
		return "", 0
	}
	switch kind := m.Complaint.Kind; {
	case kind == spec.Overdue:
		return "look at the disk, the CPU and the garbage collection of " + x, 5
	case kind == spec.Lags:
		return "find out why " + x + " does not catch up: its disk, its link to the leader, a snapshot that fails", 3
	case aboutElections[kind]:
		return "find out whether a majority of the voters ran, and whether " + x + " reached them. " +
			"The logs of all servers from that time would show it", 1
	}
	return "", 0
}

// aboutElections are the complaints that a new leader ends.
var aboutElections = map[spec.NoteKind]bool{spec.NoMajority: true, spec.Leaderless: true, spec.AsksFirst: true, spec.LosesLeader: true}

// lastLed returns the line that shows the last leader, if there is one.
func (s *Story) lastLed() Place {
	if n := len(s.Reigns); n > 0 {
		return s.Reigns[n-1].begun()
	}
	if m := s.lastLeads(); m != nil {
		return m.Place
	}
	return Place{}
}

// aboutStorms is the next step after many elections.
func (s *Story) aboutStorms() string {
	if len(s.worstStorms()) == 0 {
		return ""
	}
	return "read what came just before the first of these elections: tracecheck timeline takes --from and --to"
}
