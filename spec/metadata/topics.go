package metadata

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

func (m *Image) addTopic(r *Record, ref spec.Ref) {
	id, name := r.Topic, r.Name // the record is used again
	other, byName := m.names[name]
	was, byID := m.topics[id]
	truth := spec.Is(!byID && !byName)
	if truth == spec.Holds && !m.whole {
		truth = spec.Unknown
	}
	if v := m.verdict(ruleTopicNew, truth); v != nil {
		v.Earlier, v.Allowed = "creates it", "a name and an id that no topic has"
		if byName {
			v.Message = fmt.Sprintf("topic %s is created with id %s; a topic of that name exists, with id %s", name, id, other)
			v.Ref = m.topics[other].ref
		} else {
			v.Message = fmt.Sprintf("topic %s is created with id %s, which topic %s has", name, id, was.name)
			v.Ref = was.ref
		}
		if t := m.topics[other]; byName && !t.created || !byName && !was.created {
			v.Earlier = "is about it"
		}
	}
	m.guard(ruleNewTopic, anyVersion, func() *objection { return m.hasGoodName(name) })
	if metric := inMetrics(name); strings.Contains(metric, "_") {
		m.lookalikes = put(m.lookalikes, metric, name)
	}
	if byID { // its partitions go
		m.index = nil
	}
	m.names[name] = id
	m.topics[id] = &topic{name: name, named: true, created: true, ref: ref, partitions: make(map[int32]*partition)}
	m.does(func() {
		putBack(m.topics, id, was, byID)
		putBack(m.names, name, other, byName)
	})
}

var topicName = regexp.MustCompile(`^[a-zA-Z0-9._-]+$`)

const longestName = 249

// inMetrics returns the name that a topic has in Kafka's metrics.
func inMetrics(name string) string { return strings.ReplaceAll(name, ".", "_") }

// hasGoodName is the guard of ReplicationControlManager.validateNewTopicNames.
func (m *Image) hasGoodName(name string) *objection {
	other := m.lookalikes[inMetrics(name)]
	id, exists := m.names[other] // an abort may have taken it back
	switch {
	case !topicName.MatchString(name), name == ".", name == "..", len(name) > longestName:
		return object("up to 249 letters, digits, periods, underscores and hyphens", "a topic is created with the name %q", name)
	case exists && other != name && m.topics[id] != nil:
		return object("names that differ in more than periods and underscores", "topic %s is created beside topic %s, and both have the same metrics", name, other).
			because(m.topics[id].ref, "creates that").as(collidingNames)
	}
	return nil
}

// topic checks that the topic of a record exists, and returns it or nil. A partial image adds a topic that it has not
// seen.
func (m *Image) topic(r *Record, ref spec.Ref) *topic {
	t := m.topics[r.Topic]
	if t != nil {
		m.verdict(ruleTopicExists, spec.Holds)
		return t
	}
	if v := m.verdict(ruleTopicExists, m.missing()); v != nil {
		v.Message = fmt.Sprintf("a record is about topic %s, which does not exist", r.Topic)
		v.Allowed = "a record about a topic that was created and not removed"
	}
	if m.whole || r.Type == RemoveTopic {
		return nil
	}
	id := r.Topic
	t = &topic{name: id.String(), ref: ref, partitions: make(map[int32]*partition)}
	m.topics[id] = t
	m.does(func() { delete(m.topics, id) })
	return t
}

func (m *Image) removeTopic(r *Record, ref spec.Ref) {
	t := m.topic(r, ref)
	if t == nil {
		return
	}
	id := r.Topic
	delete(m.topics, id)
	for _, p := range t.partitions {
		m.index.remove(t, p)
	}
	hasName := t.named && m.names[t.name] == id // a newer topic may have taken the name
	if hasName {
		delete(m.names, t.name)
		delete(m.lookalikes, inMetrics(t.name))
		m.dropConfigs(t.name)
	}
	m.does(func() {
		m.topics[id] = t
		if hasName {
			m.names[t.name] = id
		}
	})
}
