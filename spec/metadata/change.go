package metadata

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Change is what a record does, by names alone. It never has a configuration's value or a credential.
type Change struct {
	Type      Type
	Partition int32
	Offset    uint64
	Topic     UUID
	Name      string // of the topic, if the caller knows it, or of whatever else is changed

	// The place of the entry that it changes; zero for a topic or a partition.
	of  subject
	key string
}

// Change returns what a record does. matters is false for the records that no user has asked for.
func (r *Record) Change() (c Change, matters bool) {
	c = Change{Type: r.Type, Partition: r.Partition, Offset: r.Offset, Topic: r.Topic, Name: r.Name}
	switch r.Type {
	case Topic, RemoveTopic, Partition, PartitionChange:
	case Config, Quota, ACL, RemoveACL, Credential, RemoveCredential, Token, RemoveToken, FeatureLevel:
		c.of, c.key = r.place()
		c.Name = r.label()
	case UnregisterBroker:
		c.Name = fmt.Sprint(r.Broker)
	default:
		return c, false
	}
	return c, true
}

// label names what a record of an entry is about: "retention.ms of topic orders".
func (r *Record) label() string {
	switch r.Type {
	case Config:
		return r.Name + " of " + r.resource(configResources)
	case Quota:
		return r.Name + " of " + r.Resource
	case ACL:
		return r.Name + " on " + r.resource(aclResources)
	case RegisterController:
		return fmt.Sprint(r.Broker)
	case Token, RemoveToken: // its id is the name with which a client logs in
		return cmp.Or(r.Name, "an unknown principal")
	}
	return cmp.Or(r.Name, "an unknown principal (id "+r.ID+")")
}

// Differ reports whether two images are known to disagree about what a change has touched.
func Differ(a, b *Image, c Change) bool {
	if !a.detailed || !b.detailed {
		return false
	}
	if c.Type == Topic || c.Type == RemoveTopic {
		return (a.topics[c.Topic] == nil) != (b.topics[c.Topic] == nil)
	}
	x, inA := a.entries[c.of][c.key]
	y, inB := b.entries[c.of][c.key]
	return inA != inB || !x.equals(y)
}

// Configurations and ACLs number their kinds of resources differently.
var (
	configResources = map[int8]string{2: "topic", 4: "broker", 8: "the loggers of broker", 16: "client metrics", 32: "group"}
	aclResources    = map[int8]string{2: "topic", 3: "group", 4: "cluster", 5: "transactional id", 6: "delegation token", 7: "user"}
)

func (r *Record) resource(kinds map[int8]string) string {
	return cmp.Or(kinds[r.ResourceType], "resource") + " " + cmp.Or(r.Resource, "(default)")
}

// A phrase names one change of a type, and several.
type phrase struct{ one, several string }

// phrases say what changes are and what they did, in the order in which a report lists them.
var phrases = []struct {
	of       Type
	are, did phrase
	most     int // names that are listed
}{
	{Topic, phrase{"topic", "topics"}, phrase{"created topic", "created topics"}, 200},
	{Partition, phrase{"partition", "partitions"}, phrase{"created partition", "created partitions"}, 10},
	{RemoveTopic, phrase{"the deletion of topic", "the deletion of topics"}, phrase{"deleted topic", "deleted topics"}, 50},
	{PartitionChange, phrase{"a change of partition", "changes of partitions"}, phrase{"changed partition", "changed partitions"}, 10},
	{Config, phrase{"the configuration", "the configurations"}, phrase{"changed the configuration", "changed the configurations"}, 50},
	{Quota, phrase{"the quota", "the quotas"}, phrase{"changed the quota", "changed the quotas"}, 50},
	{ACL, phrase{"an ACL for", "ACLs for"}, phrase{"added an ACL for", "added ACLs for"}, 50},
	{RemoveACL, phrase{"the removal of an ACL of", "the removal of ACLs of"}, phrase{"revoked an ACL of", "revoked ACLs of"}, 50},
	{Credential, phrase{"the SCRAM credential of", "the SCRAM credentials of"}, phrase{"set the SCRAM credential of", "set the SCRAM credentials of"}, 50},
	{
		RemoveCredential, phrase{"the removal of the SCRAM credential of", "the removal of the SCRAM credentials of"},
		phrase{"revoked the SCRAM credential of", "revoked the SCRAM credentials of"}, 50,
	},
	{Token, phrase{"a delegation token of", "delegation tokens of"}, phrase{"issued a delegation token to", "issued delegation tokens to"}, 10},
	{
		RemoveToken, phrase{"the removal of a delegation token of", "the removal of delegation tokens of"},
		phrase{"revoked a delegation token of", "revoked delegation tokens of"}, 10,
	},
	{FeatureLevel, phrase{"the level of", "the levels of"}, phrase{"set the level of", "set the levels of"}, 10},
	{UnregisterBroker, phrase{"the removal of broker", "the removal of brokers"}, phrase{"unregistered broker", "unregistered brokers"}, 10},
}

// Describe lists changes: "topic ledger; partitions ledger-0, ledger-1; an ACL for User:billing on topic ledger".
func Describe(changes []Change) string { return list(changes, false) }

// Narrate says what changes did: "deleted topic orders; revoked an ACL of User:billing on topic orders".
func Narrate(changes []Change) string { return list(changes, true) }

func list(changes []Change, asDeeds bool) string {
	var parts []string
	for _, p := range phrases {
		words := p.are
		if asDeeds {
			words = p.did
		}
		var names []string
		seen := map[string]bool{}
		for _, c := range changes {
			if name := c.subject(); c.Type == p.of && !seen[name] {
				names, seen[name] = append(names, name), true
			}
		}
		switch {
		case len(names) == 1:
			parts = append(parts, words.one+" "+names[0])
		case len(names) > p.most:
			parts = append(parts, fmt.Sprintf("%s %s and %d more", words.several, strings.Join(names[:p.most], ", "), len(names)-p.most))
		case len(names) > 1:
			parts = append(parts, words.several+" "+strings.Join(names, ", "))
		}
	}
	return strings.Join(parts, "; ")
}

func (c Change) subject() string {
	name := cmp.Or(c.Name, c.Topic.String())
	if slices.Contains([]Type{Partition, PartitionChange}, c.Type) {
		return fmt.Sprintf("%s-%d", name, c.Partition)
	}
	return name
}

// Touches reports whether a change sets or removes the same entry as another. The deletion of a topic removes its configurations.
func (c Change) Touches(other Change) bool {
	isSameEntry := c.key != "" && c.of == other.of && c.key == other.key // the change of a topic or a partition has no key
	deletesItsTopic := c.Type == RemoveTopic && other.of == topicConfigs(c.Name)
	return isSameEntry || deletesItsTopic
}
