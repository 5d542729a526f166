package health

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file tells of the addresses at which the members reach each other. A wrong one is a common cause of trouble.

// Addresses returns a clause that gives the address of each member whose name does not. It is nil if there is none.
func Addresses(members []Member) []string {
	var parts []string
	for _, m := range members {
		if m.Address != "" && !strings.Contains(m.Name, m.Address) {
			parts = append(parts, m.Name+" is at "+m.Address)
		}
	}
	if parts == nil {
		return nil
	}
	return []string{prose.List(parts)}
}

// OddAddresses returns a clause for each address that several members share, and for a member that only its own host can reach.
func OddAddresses(members []Member) (clauses []string) {
	members = slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return m.Address == "" || m.ip().IsUnspecified() })
	for _, sharers := range lists.GroupBy(members, func(m Member) string { return m.Address }) {
		if len(sharers) > 1 {
			names := namesOf(sharers, func(Member) bool { return true })
			clauses = append(clauses, prose.List(names)+" have the same address, "+sharers[0].Address)
		}
	}
	local := namesOf(members, func(m Member) bool { return slices.Contains([]string{"127.0.0.1", "::1", "localhost"}, m.host()) })
	if local != nil && slices.ContainsFunc(members, Member.isRemote) {
		clauses = append(clauses, prose.List(local)+prose.Choose(len(local), " has", " have")+" a loopback address, which the other hosts cannot reach")
	}
	return clauses
}

// host returns the address of a member without its scheme and its port.
func (m Member) host() string {
	_, address, hasScheme := strings.Cut(m.Address, "://")
	if !hasScheme {
		address = m.Address
	}
	if colon := strings.LastIndexByte(address, ':'); colon > strings.LastIndexByte(address, ']') {
		address = address[:colon]
	}
	return strings.Trim(address, "[]")
}

// ip returns the host of a member. It is not valid if that is a name.
func (m Member) ip() netip.Addr {
	ip, _ := netip.ParseAddr(m.host())
	return ip
}

func (m Member) isRemote() bool { return m.host() != "localhost" && !m.ip().IsLoopback() }
