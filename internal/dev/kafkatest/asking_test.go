package kafkatest

import (
	"strings"
	"testing"

	"github.com/tracecheck/tracecheck/internal/dev/alerttest"
)

// url is the address under which tracecheck asks some nodes.
func (c *Cluster) url(addresses ...string) string {
	return "kraft://" + strings.Join(addresses, ",") + "?properties=" + c.clientConfig()
}

// secured returns the settings of servers and of clients for TLS with SASL on every listener.
func secured(t *testing.T) (servers map[string]string, clients string) {
	const login = `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="right-password"`
	certificate, _, store := selfSigned(t, "kafka")
	servers = map[string]string{
		"listener.security.protocol.map":                  "CONTROLLER:SASL_SSL,BROKER:SASL_SSL",
		"sasl.enabled.mechanisms":                         "PLAIN",
		"sasl.mechanism.controller.protocol":              "PLAIN",
		"sasl.mechanism.inter.broker.protocol":            "PLAIN",
		"listener.name.controller.plain.sasl.jaas.config": login + ` user_admin="right-password";`,
		"listener.name.broker.plain.sasl.jaas.config":     login + ` user_admin="right-password";`,
		"ssl.keystore.type":                               "PEM",
		"ssl.keystore.location":                           store,
		"ssl.truststore.type":                             "PEM",
		"ssl.truststore.location":                         certificate,
	}
	return servers, "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=" + login + ";\n" +
		"ssl.truststore.type=PEM\nssl.truststore.location=" + certificate + "\n"
}

func (c *checker) wrongPassword(t *testing.T, cluster *Cluster) {
	properties := tempFile(t, strings.ReplaceAll(cluster.Login, "right-password", secretValue))
	expectation{"check kraft://" + cluster.Addresses()[0] + "?properties=" + properties, []int{3}, "the login was rejected"}.test(t, c.binary, cluster.Folder)
}

// quorumAlerts follows a quorum with a real Prometheus. A rolling restart pages nobody. A loss and a lost majority do.
func quorumAlerts(t *testing.T, r Release, c *checker) {
	happens := func(s *scene) error {
		if err := s.Start(); err != nil {
			return err
		}
		m := alerttest.Start(t, c.binary, "../../..", s.url(s.Addresses()[0]))
		fires := func(alert string) func() error {
			return do(func() { m.Await(`ALERTS{alertname="` + alert + `"}`) })
		}
		return steps(
			func() error { return rollingRestart(s.Cluster) },
			do(func() {
				m.Await(`tracecheck_health{health="works"} == 1`)
				if pages := m.Pages(); len(pages) > 0 {
					t.Errorf("a rolling restart pages %v", pages)
				}
			}),
			func() error { return s.loseLedger(restoreBackup) }, fires("ConsensusViolation"),
			do(s.Controllers[0].Kill), do(s.Controllers[1].Kill), fires("ClusterDown"), fires("NoLeader"),
		)
	}
	accident{options: Options{Settings: authorizing}, happens: happens}.test(t, r, c)
}
