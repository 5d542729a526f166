package spec

import (
	"cmp"

	"github.com/tracecheck/tracecheck/internal/hidden"
)

// This file checks that an action has its effect on the role of its server.

// rolesAfter has the roles that an action may leave; 0 if it leaves any. A lone voter wins within its Timeout.
var rolesAfter = [NumKinds]Roles{
	Timeout:        only(PreCandidate) | only(Candidate) | only(Leader),
	BecomeLeader:   only(Leader),
	BecomeFollower: only(Follower) | only(PreCandidate),
}

// checkLeavesRole checks the role that a line shows after its step. Any server may step down later, but not within that step.
func (m *Machine) checkLeavesRole(s *server, a *Action) {
	allowed, role := rolesAfter[a.Kind], a.After.Role
	if allowed == 0 || role == UnknownRole || allowed.has(role) || !m.missing.byAuthorsChoice {
		return
	}
	if b := m.breaks(RoleGraph, s, Fails); b != nil {
		b.Message = sprintf("server %s is still %s after %s; that step must change its role", m.Name(s.id), role, cmp.Or(hidden.NameOf(a), a.Kind.String()))
		b.Help = "if the line shows the state before its step, write it after the step"
		m.finish(b, sprintf("shows role %s", role), FieldAction, FieldRole)
	}
}
