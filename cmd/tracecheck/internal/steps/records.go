package steps

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/spec/metadata"
)

// This file says what a metadata record does. It prints no value of a configuration, and no credential or token.

var verbs = map[metadata.Type]string{
	metadata.Topic: "create topic", metadata.RemoveTopic: "delete topic",
	metadata.Partition: "create partition", metadata.PartitionChange: "change partition",
	metadata.RegisterBroker: "register broker", metadata.UnregisterBroker: "unregister broker",
	metadata.FenceBroker: "fence broker", metadata.UnfenceBroker: "unfence broker", metadata.BrokerRegistrationChange: "change broker",
	metadata.RegisterController: "register controller", metadata.UnregisterController: "unregister controller",
	metadata.Config: "change configuration", metadata.Quota: "change quota", metadata.FeatureLevel: "set feature",
	metadata.ACL: "add an ACL for", metadata.RemoveACL: "remove an ACL of",
	metadata.Credential: "set the SCRAM credential of", metadata.RemoveCredential: "remove the SCRAM credential of",
	metadata.Token: "issue or renew a delegation token", metadata.RemoveToken: "remove a delegation token",
	metadata.BeginTransaction: "begin a transaction", metadata.EndTransaction: "end the transaction", metadata.AbortTransaction: "abort the transaction",
	metadata.ProducerIDs: "allocate producer ids", metadata.ClearElr: "clear eligible leader replicas",
	metadata.ZkMigrationState: "set the state of the migration from ZooKeeper",
}

var aclsOnTokens = map[metadata.Type]string{
	metadata.ACL: "add an ACL on a delegation token", metadata.RemoveACL: "remove an ACL on a delegation token",
}

// subjectOf returns "create topic ledger". topic is the name of the record's topic, if it has one.
func subjectOf(r *metadata.Record, topic string) string {
	const tokenResource = 6 // its name is the token's id
	if subject := aclsOnTokens[r.Type]; subject != "" && r.ResourceType == tokenResource {
		return subject
	}
	return join(" ", cmp.Or(verbs[r.Type], r.Type.String()), objectOf(r, topic))
}

func objectOf(r *metadata.Record, topic string) string {
	switch r.Type {
	case metadata.Topic, metadata.RemoveTopic:
		return topic
	case metadata.Partition, metadata.PartitionChange:
		return join(": ", fmt.Sprint(topic, "-", r.Partition), partitionText(r))
	case metadata.BrokerRegistrationChange:
		state := join(", ", when(r.Fenced > 0, "fenced"), when(r.Fenced < 0, "unfenced"), when(r.Stopping > 0, "shutting down"),
			when(len(r.Directories.List) > 0, "its log directories"))
		return join(": ", fmt.Sprint(r.Broker), state)
	case metadata.RegisterBroker, metadata.FenceBroker, metadata.UnfenceBroker, metadata.RegisterController, metadata.UnregisterController:
		return fmt.Sprint(r.Broker)
	case metadata.FeatureLevel:
		return fmt.Sprint(r.Name, " to level ", r.Level)
	case metadata.Token, metadata.RemoveToken:
		return when(r.Name != "", "of ", r.Name)
	}
	change, hasName := r.Change()
	return when(hasName, change.Name) + when(r.Deletes, ": removed")
}

func partitionText(r *metadata.Record) string {
	list := func(name string, ids metadata.Ids) string { return when(ids.Known, name, ids.List) }
	return join(", ",
		when(r.Leader >= 0, "leader ", r.Leader),
		when(r.Leader == metadata.None, "no leader"),
		list("replicas ", r.Replicas),
		list("ISR ", r.Isr),
		when(len(r.Elr.List) > 0, "ELR ", r.Elr.List),
		when(r.Recovering, "recovering from an unclean election"),
		when(r.Recovered && r.Type == metadata.PartitionChange, "recovered"),
	)
}
