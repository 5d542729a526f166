package kafkatest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// lostLogin plays the bug "Deleting a SCRAM user of Kafka locks another one out". It fails once Kafka has fixed that.
func lostLogin(t *testing.T, r Release, c *checker) {
	const module = "org.apache.kafka.common.security.scram.ScramLoginModule required"
	login := tempFile(t, "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-256", "sasl.jaas.config="+module+` username="app3" password="secret";`)
	folder := c.playBrokers(t, r, func(folder string) error {
		cluster, err := newStandalone(r, folder)
		if err != nil {
			return err
		}
		defer cluster.Close()
		n, guarded := cluster.Broker, fmt.Sprint("127.0.0.1:", freePort())
		n.settings["listeners"] += ",GUARDED://" + guarded
		n.settings["listener.security.protocol.map"] += ",GUARDED:SASL_PLAINTEXT"
		n.settings["sasl.enabled.mechanisms"] = "SCRAM-SHA-256"
		n.settings["listener.name.guarded.scram-sha-256.sasl.jaas.config"] = module + ";"

		o := &outage{Pair: &Pair{Cluster: cluster}}
		alter := func(user, flag, value string) func() error {
			return o.tool(r.configTool(), "--bootstrap-server", n.forClients, "--alter", "--entity-type", "users", "--entity-name", user, flag, value)
		}
		logsIn := o.tool("org.apache.kafka.tools.TopicCommand", "--list", "--bootstrap-server", guarded, "--command-config", login)
		const password = "SCRAM-SHA-256=[password=secret]"
		err = steps(
			n.configure, up(n),
			alter("app3", "--add-config", password), alter("old3", "--add-config", password), alter("old3", "--delete-config", "SCRAM-SHA-256"),
			logsIn, do(n.Stop),
			do(func() { n.settings["metadata.log.max.snapshot.interval.ms"] = "3000" }), n.configure, up(n),
		)
		if err != nil {
			return err
		}
		if err := logsIn(); !strings.Contains(fmt.Sprint(err), "invalid credentials") {
			return fmt.Errorf("want that app3 is refused after the restart, got %v", err)
		}
		return Await("a snapshot", func() bool {
			snapshots, _ := filepath.Glob(n.Metadata() + "/*[1-9]*.checkpoint") // the pattern is valid
			return snapshots != nil
		})
	})
	if report := c.line(folder + "/node1/data"); !says(report, "violation D13 .*app3") {
		t.Errorf("want D13 for the user app3, got %s", report)
	}
}

// configTool is the class behind kafka-configs.
func (r Release) configTool() string {
	if r.reload4j() {
		return "kafka.admin.ConfigCommand"
	}
	return "org.apache.kafka.tools.ConfigCommand"
}
