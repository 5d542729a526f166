package ask

import (
	"maps"
	"slices"
)

// Met is the hosts at which the members of a cluster have answered before. If the named hosts go down, those are asked in their place.
// The zero value has met nobody.
type Met struct {
	endpoints map[string]endpoint // by host
	roleName  string              // see [session.acceptName]
}

// recall makes the hosts that were met before known to a new session. Another program may have such an address by now, so a host
// that was only guessed must show again what it is before it gets the login.
func (s *session) recall() {
	if s.Met == nil {
		return
	}
	for _, host := range slices.Sorted(maps.Keys(s.Met.endpoints)) {
		if e := s.Met.endpoints[host]; !slices.Contains(s.Hosts, host) {
			s.endpoints[host] = endpoint{origin: e.origin, secure: e.secure}
			s.recalled = append(s.recalled, host)
		}
	}
	if s.Met.roleName != "" {
		s.acceptName(s.Met.roleName)
	}
}

// remember adds the hosts that have answered in this round, and forgets those that belong to no member any more.
func (s *session) remember() {
	if s.Met == nil || len(s.members) == 0 {
		return
	}
	kept := map[string]endpoint{}
	for _, m := range s.met {
		for _, host := range m.hosts {
			if e, wasMet := s.Met.endpoints[host]; wasMet {
				kept[host] = e
			}
		}
	}
	for _, m := range s.members {
		kept[m.Host] = s.endpoints[m.Host]
	}
	*s.Met = Met{kept, s.roleName}
}
