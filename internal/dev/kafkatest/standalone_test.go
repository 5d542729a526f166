package kafkatest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"flag"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// selfSigned writes a new certificate for this machine, its key, and both in one file.
func selfSigned(t *testing.T, name string) (certificate, key, both string) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	must(t, err)
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	must(t, err)
	public := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}))
	hidden := string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}))
	return tempFile(t, public), tempFile(t, hidden), tempFile(t, hidden+public)
}

func tempFile(t *testing.T, lines ...string) string {
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(strings.Join(lines, "\n")), 0o600))
	return path
}

// standaloneWith starts a broker that has a topic "raft". It also returns its two listeners for clients.
func standaloneWith(t *testing.T, r Release, partitions int, settings map[string]string) (cluster *Cluster, open, guarded string) {
	cluster, err := newStandalone(r, t.TempDir())
	must(t, err)
	t.Cleanup(func() { cluster.Close() })
	n := cluster.Broker
	open, guarded = fmt.Sprint("127.0.0.1:", freePort()), fmt.Sprint("127.0.0.1:", freePort())
	n.settings["listeners"] = fmt.Sprintf("CONTROLLER://%s,BROKER://%s,GUARDED://%s", n.address(), open, guarded)
	n.settings["listener.security.protocol.map"] = "CONTROLLER:PLAINTEXT,BROKER:PLAINTEXT,GUARDED:PLAINTEXT"
	maps.Copy(n.settings, settings)
	must(t, steps(n.configure, up(n)))
	_, err = cluster.commands.Run("org.apache.kafka.tools.TopicCommand",
		"--create", "--topic", "raft", "--partitions", fmt.Sprint(partitions), "--bootstrap-server", open)
	must(t, err)
	return cluster, open, guarded
}

// clientCertificates reads through a listener that wants a certificate, with the properties of Java and of librdkafka.
func clientCertificates(t *testing.T, r Release, c *checker) {
	broker, _, brokerStore := selfSigned(t, "broker")
	client, clientKey, clientStore := selfSigned(t, "client")
	cluster, open, guarded := standaloneWith(t, r, 1, map[string]string{
		"listener.security.protocol.map": "CONTROLLER:PLAINTEXT,BROKER:PLAINTEXT,GUARDED:SSL",
		"ssl.client.auth":                "required",
		"ssl.keystore.type":              "PEM",
		"ssl.keystore.location":          brokerStore,
		"ssl.truststore.type":            "PEM",
		"ssl.truststore.location":        client,
	})
	all := &producers{t: t, brokers: []string{open}, of: map[string]*kgo.Client{}}
	all.send("all", "raft", "a", sampleLines(t, "mutant-double-vote"), 0)
	all.busy.Wait()
	java := tempFile(t, "security.protocol=SSL", "ssl.truststore.type=PEM", "ssl.truststore.location="+broker,
		"ssl.keystore.type=PEM", "ssl.keystore.location="+clientStore)
	librdkafka := tempFile(t, "security.protocol=ssl", "ssl.ca.location="+broker, "ssl.certificate.location="+client, "ssl.key.location="+clientKey)
	for options, want := range map[string]int{
		"properties=" + java:                                 1,
		"properties=" + librdkafka:                           1,
		"properties=" + java + "&group=g&state=topic:states": 1,
		"ca=" + broker:                                       3,
	} {
		out, err := exec.Command(c.binary, "check", "kafka://"+guarded+"/raft?"+options).CombinedOutput()
		says := map[int]string{1: "violation V01", 3: "certificate"}[want]
		if code := exitCode(err); code != want || !strings.Contains(string(out), says) {
			t.Errorf("%s: exit status %d:\n%s", options, code, out)
		}
	}
	c.holdClusterToDisks(t, cluster)
}

var former = flag.String("former", "", "the program of an earlier release, for the scenario rolling-upgrade")

// rollingUpgrade has a member of an earlier release begin a consumer group, share it with this build, and leave. Every
// round brings the next part of some healthy and some faulty clusters.
func rollingUpgrade(t *testing.T, r Release, c *checker) {
	if *former == "" {
		t.Skip("-former names no program")
	}
	const clusters, rounds = 6, 3
	cluster, open, _ := standaloneWith(t, r, 4, nil)
	all := &producers{t: t, brokers: []string{open}, of: map[string]*kgo.Client{}}
	written := 0
	send := func(round int) {
		for i := range clusters {
			for key, sample := range map[string]string{"healthy-": "restarts", "faulty-": "mutant-double-vote"} {
				lines := sampleLines(t, sample)
				part := lines[len(lines)*round/rounds : len(lines)*(round+1)/rounds]
				all.send("all", "raft", fmt.Sprint(key, i), part, 0)
				written += len(part)
			}
		}
		all.busy.Wait()
	}
	url := "kafka://" + open + "/raft?group=g&state=topic:states&save=1s"
	send(0)
	old := follow(t, &checker{binary: *former}, url)
	awaitChecked(t, written, old)
	next := follow(t, c, url)
	must(t, Await("a partition for the new member", func() bool { return next.checked() > 0 }))
	send(1)
	awaitChecked(t, written, old, next)
	old.end(syscall.SIGTERM)
	send(2)
	awaitChecked(t, written, next)
	next.end(syscall.SIGTERM)
	expectEachOnce(t, read(old.out)+read(next.out), clusters)
	c.holdClusterToDisks(t, cluster)
}
