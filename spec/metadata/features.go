package metadata

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file follows the feature levels of a cluster, above all metadata.version, which decides which checks of this package apply. It
// also checks the levels themselves: every registered broker must support them, and a downgrade must not lose any kind of record.

// Levels of metadata.version (MetadataVersion.java). A level also shows that every controller runs that release or a later one.
const (
	anyVersion    = 0  // releases before 3.3 write no level
	kafka33       = 4  // 3.3-IV0
	kip841        = 7  // 3.3-IV3: controlled shutdowns have records, and inactive brokers may not join an ISR
	quietShrink   = 12 // 3.6-IV0: an ISR shrinks without a new leader epoch
	latest3       = 21 // 3.9-IV0
	newestVersion = 33 // of Kafka 4.4, the newest release that the guards were checked against
)

// newRecordsAt are the levels that have changed the records, so that no downgrade may undo them.
var newRecordsAt = []int16{5, 6, 7, 8, 11, 13, 14, 15, 17, 23}

// typeSince has the level that has introduced a type of record.
var typeSince = [256]int16{Credential: 11, BeginTransaction: 13, Token: 14, RegisterController: 15, ClearElr: 23}

const (
	metadataVersion = "metadata.version"
	kraftVersion    = "kraft.version"
	elrVersion      = "eligible.leader.replicas.version"
)

// Since40 reports whether the records show that all servers run Kafka 4.0 or later.
func (m *Image) Since40() bool { return m.version > latest3 }

// Before39 reports whether the records show a metadata.version that servers older than Kafka 3.9 can run.
func (m *Image) Before39() bool { return m.version != 0 && m.version < latest3 }

var features = subject{Type: FeatureLevel}

// hasElr reports whether the controller keeps eligible leader replicas.
func (m *Image) hasElr() bool { return m.entries[features][elrVersion].setting > 0 }

func (m *Image) setLevel(r *Record, ref spec.Ref) {
	m.guard(ruleFeatures, kafka33, func() *objection { return m.maySetLevel(r) })
	if r.Name == kraftVersion { // only some releases keep it in their image
		return
	}
	if r.Name == elrVersion && r.Level == 0 {
		m.forgetElr()
	}
	m.setEntry(features, r.Name, entry{label: r.Name, setting: int32(r.Level), ref: ref}, r.Level != 0)
	if r.Name == metadataVersion {
		was := m.version
		m.version = r.Level
		m.does(func() { m.version = was })
	}
}

// forgetElr makes the lists of eligible replicas unknown when the feature is turned off. Snapshots then leave them out
// (PartitionRegistration.toRecord), so a server keeps them only until it restarts.
func (m *Image) forgetElr() {
	for _, t := range m.topics {
		for _, p := range t.partitions {
			if len(p.elr.List)+len(p.lastKnownElr.List) > 0 {
				m.save(p)
				p.elr, p.lastKnownElr = Ids{}, Ids{}
			}
		}
	}
}

// maySetLevel is the guard of FeatureControlManager.updateFeature.
func (m *Image) maySetLevel(r *Record) *objection {
	isUndone := func(level int16) bool { return r.Level < level && level <= m.version }
	switch {
	case r.Name == kraftVersion:
		return object("kraft.version in a control record", "a FeatureLevelRecord sets kraft.version").as(kraftVersionInLog)
	case r.Level < 0:
		return object("a level of 0 or more", "%s is set to %d", r.Name, r.Level)
	case r.Name == metadataVersion && slices.ContainsFunc(newRecordsAt, isUndone):
		return object("a downgrade between levels with the same records", "metadata.version falls from %d to %d, which cannot hold all records", m.version, r.Level).
			because(m.entries[features][metadataVersion].ref, "sets it before")
	}
	for _, id := range sortedKeys(m.brokers) {
		if o := m.brokers[id].supports(id, r.Name, r.Level); o != nil {
			return o.because(m.brokers[id].ref, "registers the broker")
		}
	}
	return nil
}

// supportsFeatures is the guard of ClusterControlManager.processRegistrationFeature.
func (m *Image) supportsFeatures(id int32, b *broker) *objection {
	for _, name := range sortedKeys(m.entries[features]) {
		level := m.entries[features][name]
		if o := b.supports(id, name, int16(level.setting)); o != nil {
			return o.because(level.ref, "sets that level")
		}
	}
	return nil
}

// supports objects to a level that a broker's registration rules out. Some releases misstate whether they support level 0.
func (b *broker) supports(id int32, name string, level int16) *objection {
	const allowed = "a level that every registered broker supports"
	f, isListed := featureIn(b.features, name)
	release, hasRelease := featureIn(b.features, metadataVersion)
	predatesFeatures := hasRelease && release.Max <= latest3 // all features but these two came with Kafka 4.0
	switch {
	case level == 0:
	case isListed && (level < f.Min || level > f.Max):
		return object(allowed, "%s has level %d, and broker %d supports only %d to %d", name, level, id, f.Min, f.Max)
	case !isListed && predatesFeatures:
		return object(allowed, "%s has level %d, and broker %d does not know that feature", name, level, id).as(missingFeature)
	}
	return nil
}

func featureIn(all []Feature, name string) (Feature, bool) {
	if at := slices.IndexFunc(all, func(f Feature) bool { return f.Name == name }); at >= 0 {
		return all[at], true
	}
	return Feature{}, false
}

// typeIsSupported checks that metadata.version has the type of a record.
func (m *Image) typeIsSupported(r *Record) {
	since := typeSince[r.Type]
	if since == 0 {
		return
	}
	m.guard(ruleFeatures, kafka33, func() *objection {
		if m.version >= since {
			return nil
		}
		return object("records that the level supports", "a %sRecord needs metadata.version %d, and the level is %d", r.Type, since, m.version).
			because(m.entries[features][metadataVersion].ref, "sets that level")
	})
}
