package metadata

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// A guard is a check that Kafka's active controller makes before it writes a record. This package repeats those checks on the records
// of the log, each as a function that returns nil or an objection. This file has what they share: [Image.guard] runs one if it applies
// to the cluster's metadata.version, and an objection can name the known bug of Kafka that it matches.

// An objection is why the controller would not have written a record.
type objection struct {
	message, allowed string
	ref              spec.Ref // an earlier record that shows it; may be 0
	earlier          string   // what that does
	bug              bug      // that it matches; usually zero
}

// object returns an objection. allowed says what the controller could have written instead.
func object(allowed, format string, args ...any) *objection {
	return &objection{allowed: allowed, message: fmt.Sprintf(format, args...)}
}

func (o *objection) because(ref spec.Ref, earlier string) *objection {
	o.ref, o.earlier = ref, earlier
	return o
}

func (o *objection) as(b bug) *objection {
	o.bug = b
	return o
}

// decides reports whether the image knows that the controller has applied a guard which holds from some level on.
func (m *Image) decides(since int16) bool {
	isKnownVersion := since <= m.version && m.version <= newestVersion
	return m.detailed && isKnownVersion && !m.isMigrating()
}

// Unchecked returns the rules that the image cannot decide because an earlier release has saved it without what they need.
func (m *Image) Unchecked() []*spec.Rule {
	if m.whole && !m.detailed {
		return Rules[ruleOnlyActiveJoin : ruleEntries+1]
	}
	return nil
}

// Lacks returns the input without which the image cannot repeat the controller's checks of the next record, or "".
func (m *Image) Lacks() string {
	switch {
	case !m.whole:
		return "every record from offset 0, or first a snapshot (.checkpoint) and then every record after it; dump them without --skip-record-metadata"
	case m.version > newestVersion:
		return "a release of tracecheck that knows their metadata version"
	case m.isMigrating():
		return "a cluster that has finished its migration from ZooKeeper"
	}
	return ""
}

// isMigrating reports whether records may come from ZooKeeper, or may have to suit its brokers. Kafka 3.4 has no record for that.
func (m *Image) isMigrating() bool {
	return m.migration == PreMigration || m.migration == dualWrite || m.migration == 0 && m.hadZooKeeper
}

// dualWrite is the ZkMigrationState in which the controller decides, and some brokers may still use ZooKeeper.
const dualWrite = 1

// guard records what one of the controller's guards says of a record in the log. A snapshot has no decisions.
func (m *Image) guard(rule int, since int16, check func() *objection) {
	switch {
	case m.inLoad:
	case m.decides(since):
		m.decided(rule, check())
	default:
		m.verdict(rule, spec.Unknown)
	}
}

// decided records the result of a guard. o is nil if it holds.
func (m *Image) decided(rule int, o *objection) {
	if v := m.verdict(rule, spec.Is(o == nil)); v != nil {
		v.Message, v.Allowed, v.Ref, v.Earlier = o.message+m.blame(o.bug), o.allowed, o.ref, o.earlier
	}
}
