package metadata

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/tracecheck/tracecheck/spec"
)

// An entry is a configuration, a quota, an ACL, a credential, a delegation token, a feature level, or the registration of a
// controller. Each is a value under a key, and later records replace or remove it.
type entry struct {
	label   string // see [Record.label]
	digest  uint32
	setting int32 // see [Record.Setting]; the level of a feature
	newest  int16 // the highest metadata.version that a controller supports; 0 if unknown
	guards  int8  // the ResourceType of an ACL; 0 if unknown
	ref     spec.Ref
}

func (e entry) equals(other entry) bool {
	// A digest has the whole value. An earlier release may have saved another setting for it.
	return e.label == other.label && e.digest == other.digest && (e.digest != 0 || e.setting == other.setting)
}

// A subject is what some entries have in common, such as the configurations of one topic.
type subject struct {
	Type         Type // of the record that sets them
	ResourceType int8
	Resource     string
}

const topicResource, brokerResource = 2, 4

func topicConfigs(name string) subject { return subject{Config, topicResource, name} }

// place returns where the entry of a record is kept.
func (r *Record) place() (of subject, key string) {
	switch r.Type {
	case ACL, RemoveACL:
		return subject{Type: ACL}, r.ID
	case Token, RemoveToken:
		return subject{Type: Token}, r.ID
	case Credential, RemoveCredential:
		return subject{Type: Credential, ResourceType: r.ResourceType}, r.Name
	case RegisterController, UnregisterController:
		return subject{Type: RegisterController}, strconv.Itoa(int(r.Broker))
	}
	return subject{r.Type, r.ResourceType, r.Resource}, r.Name
}

// changeEntry sets or removes an entry. A removal that has only an id gets the Name of what it removes.
func (m *Image) changeEntry(r *Record, ref spec.Ref) {
	of, key := r.place()
	was, had := m.entries[of][key]
	removes := r.Deletes || r.Type != of.Type
	switch r.Type {
	case RemoveToken:
		r.Name = was.label
	case RemoveACL:
		r.Name, r.ResourceType = was.label, was.guards
		fallthrough
	case ACL, RemoveCredential:
		m.guard(ruleEntries, anyVersion, func() *objection { return fitsEntry(r, was, had) })
	case Config:
		if _, exists := m.names[r.Resource]; r.ResourceType == topicResource && !exists {
			m.owe(duty{kind: configured, name: r.Resource, ref: ref})
		}
	}
	e := entry{label: was.label, digest: r.Digest, setting: r.Setting, ref: ref}
	if release, isListed := featureIn(r.Features, metadataVersion); isListed {
		e.newest = release.Max
	}
	if !had || r.Type == ACL {
		e.label, e.guards = r.label(), r.ResourceType
	}
	m.setEntry(of, key, e, !removes)
}

// fitsEntry is what AclControlManager and ScramControlManager need in order to replay a record.
func fitsEntry(r *Record, was entry, had bool) *objection {
	switch {
	case r.Type == ACL && had:
		return object("an id that no ACL has", "an ACL for %s is added with id %s, which the ACL for %s has", r.label(), r.ID, was.label).because(was.ref, "adds that")
	case r.Type == RemoveACL && !had:
		return object("one removal of an ACL that exists", "ACL %s is removed, but does not exist", r.ID).as(aclRemovedTwice)
	case r.Type == RemoveCredential && !had:
		return object("one removal of a credential that exists", "the SCRAM credential of %s with mechanism %d is removed, but does not exist", r.Name, r.ResourceType)
	}
	return nil
}

// setEntry stores an entry if it exists, and otherwise removes it.
func (m *Image) setEntry(of subject, key string, e entry, exists bool) {
	was, had := m.entries[of][key]
	m.storeEntry(of, key, e, exists)
	if m.transaction != 0 {
		m.does(func() { m.storeEntry(of, key, was, had) })
	}
}

func (m *Image) storeEntry(of subject, key string, e entry, exists bool) {
	if exists {
		m.entries = put(m.entries, of, put(m.entries[of], key, e))
		return
	}
	if delete(m.entries[of], key); len(m.entries[of]) == 0 {
		delete(m.entries, of)
	}
}

// dropConfigs removes the configurations of a deleted topic.
func (m *Image) dropConfigs(topic string) {
	for key := range m.entries[topicConfigs(topic)] {
		m.hadOrphans = true
		m.setEntry(topicConfigs(topic), key, entry{}, false)
	}
}

// minIsr returns the min.insync.replicas of a topic. It is 0 if only the servers' own files could set it.
func (m *Image) minIsr(topic string) int {
	ofCluster := subject{Config, brokerResource, ""}
	return int(cmp.Or(m.entries[topicConfigs(topic)][minIsrConfig].setting, m.entries[ofCluster][minIsrConfig].setting))
}

func sortedKeys[K cmp.Ordered, V any](of map[K]V) []K { return slices.Sorted(maps.Keys(of)) }
