package metadata

import (
	"fmt"
	"slices"
)

// A bug is a published bug of the controller.
type bug struct {
	id, fixed string // fixed is the first release without it
	goneAt    int16  // the lowest metadata.version that no release with the bug supports
}

var (
	collidingNames    = bug{"KAFKA-13743", "3.3.0", kafka33}
	aclRemovedTwice   = bug{"KAFKA-13892", "3.3.0", kafka33}
	gapInPartitions   = bug{"KAFKA-14129", "3.3.0", kafka33}
	configOfNoTopic   = bug{"KAFKA-14612", "3.5.0", 9}
	noEpochBump       = bug{"KAFKA-15109", "3.6.0", 12}
	fencedAgain       = bug{"KAFKA-16757", "3.7.1", 20}
	earlyReassignment = bug{"KAFKA-15665", "3.8.0", 20}
	missingFeature    = bug{"KAFKA-17305", "3.9.0", 21}
	restartUnnoticed  = bug{"KAFKA-18106", "4.0.0", 22}
	kraftVersionInLog = bug{"KAFKA-18979", "4.1.0", 26}
	fencedLastLeader  = bug{"KAFKA-19522", "4.1.0", 26}
)

// blame returns the end of a message that matches a bug. It is empty if no controller of the cluster can have that bug.
func (m *Image) blame(b bug) string {
	if m.oldestRelease() >= b.goneAt {
		return ""
	}
	return fmt.Sprintf("; that matches %s, which is fixed in Kafka %s", b.id, b.fixed)
}

// oldestRelease returns a metadata.version that every controller supports. Many clusters keep an old level after an upgrade, so
// the registrations of the controllers may show a later one than the level in force.
func (m *Image) oldestRelease() int16 {
	var supported []int16
	for _, controller := range m.entries[subject{Type: RegisterController}] {
		supported = append(supported, controller.newest)
	}
	if supported == nil {
		return m.version
	}
	return max(m.version, slices.Min(supported))
}

// blameSecondBroker returns the end of a message about a partition whose leader has its replica in a directory that it never registered.
// The controller takes such an assignment even from a process whose registration it has refused. Otherwise the result is empty.
func (m *Image) blameSecondBroker(p *partition) string {
	b := m.brokers[p.leader]
	if !m.isInOfflineDirectory(p, p.leader) || b.hasFailedDirectory {
		return ""
	}
	return fmt.Sprintf("; its replica is in a log directory that broker %d has not registered, as when a second broker runs with node.id %[1]d", p.leader)
}
