package roster

import "slices"

// IsWholeTest reports whether the cluster is one file with a header and the lines of several servers. A hook has then written the
// whole run into it, so no other file belongs to it.
func (c Cluster) IsWholeTest() bool {
	return len(c.Servers) == 1 && c.Servers[0].sum.declared != "" && len(c.Servers[0].sum.writers) > 1
}

// Way returns the adapter that a report would name for the logs of a cluster, or "" if it has none.
func (c Cluster) Way() string {
	if len(c.Servers) == 0 || c.Servers[0].Adapter() == nil {
		return ""
	}
	return c.Servers[0].system()
}

// MayHaveCalls reports whether some calls may be of the same run as the states of a cluster: they name each server that has states.
func (c Cluster) MayHaveCalls(calls Cluster) bool {
	isStranger := func(name string) bool {
		return !slices.ContainsFunc(calls.Servers, func(s *Server) bool { return s.sum.known[name] })
	}
	hasStranger := func(s *Server) bool { return slices.ContainsFunc(s.sum.named(), isStranger) }
	return c.Name == calls.Name && !slices.ContainsFunc(c.Servers, hasStranger)
}
