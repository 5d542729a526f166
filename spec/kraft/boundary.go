package kraft

import "github.com/tracecheck/tracecheck/spec"

// onBoundary checks that a snapshot ends at a batch boundary. It only fails for Kafka 4.0 and later.
func (m *Machine) onBoundary(n *node, a *Action) {
	d := &n.disk
	truth := spec.Unknown
	switch {
	case !d.known:
	case a.Offset == d.end || a.Offset == d.base:
		truth = spec.Holds
	case d.base < a.Offset && a.Offset < d.end && n.image != nil && n.image.Since40():
		truth = spec.Fails
	}
	if m.check(SnapshotOnBoundary, truth) {
		b := m.breach(SnapshotOnBoundary, n, spec.FieldSnapshotIndex)
		b.Message = sprintf("server %s has a snapshot that ends at offset %d, within the batch from %d to %d of its log", m.base.Name(n.id), a.Offset, d.base, d.end)
		m.because(b, d.ref, n.id, sprintf("a batch from %d to %d", d.base, d.end))
		b.Allowed = sprintf("a snapshot that ends at %d, or at %d", d.base, d.end)
		m.finish(b, sprintf("has snapshot %d-%d", a.Offset, a.Epoch))
	}
}
