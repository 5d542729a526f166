package roster

// IsWholeTest reports whether the cluster is one file with a header and the lines of several servers. A hook has then written the
// whole run into it, so no other file belongs to it.
func (c Cluster) IsWholeTest() bool {
	return len(c.Servers) == 1 && c.Servers[0].sum.declared != "" && len(c.Servers[0].sum.writers) > 1
}
