package kafkatest

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// javaStores makes the stores of a client with keytool, as Kafka's manual does. Wherever Kafka's own tool logs in with them, ours must.
func javaStores(t *testing.T, r Release, c *checker) {
	folder := t.TempDir()
	file := func(name string) string { return filepath.Join(folder, name) }
	keytool := func(store string, args ...string) {
		args = append(args, "-J-XX:TieredStopAtLevel=1", "-noprompt", "-keystore", file(store), "-storepass", "store-secret")
		if strings.HasSuffix(store, ".jks") {
			args = append(args, "-storetype", "JKS", "-keypass", "key-secret")
		}
		must(t, run("keytool", args...)())
	}
	broker, _, brokerStore := selfSigned(t, "broker")
	keytool("ca.p12", "-genkeypair", "-alias", "ca", "-keyalg", "EC", "-dname", "CN=authority", "-ext", "bc:c")
	keytool("ca.p12", "-exportcert", "-alias", "ca", "-rfc", "-file", file("ca.pem"))
	for _, kind := range []string{"jks", "p12"} {
		keytool("trust."+kind, "-importcert", "-alias", "broker", "-file", broker)
		keytool("keys."+kind, "-importcert", "-alias", "ca", "-file", file("ca.pem"))
		keytool("keys."+kind, "-genkeypair", "-alias", "client", "-keyalg", "RSA", "-dname", "CN=client")
		keytool("keys."+kind, "-certreq", "-alias", "client", "-file", file("request"))
		keytool("ca.p12", "-gencert", "-alias", "ca", "-infile", file("request"), "-outfile", file("signed"))
		keytool("keys."+kind, "-importcert", "-alias", "client", "-file", file("signed"))
	}
	cluster, _, guarded := standaloneWith(t, r, 1, map[string]string{
		"listener.security.protocol.map": "CONTROLLER:PLAINTEXT,BROKER:PLAINTEXT,GUARDED:SSL", "ssl.client.auth": "required",
		"ssl.keystore.type": "PEM", "ssl.keystore.location": brokerStore, "ssl.truststore.type": "PEM", "ssl.truststore.location": file("ca.pem"),
	})
	commands, err := NewCommands(r, folder)
	must(t, err)
	defer commands.Close()
	stores := func(kind string) string {
		return "security.protocol=SSL\nssl.truststore.location=" + file("trust."+kind) + "\nssl.keystore.location=" + file("keys."+kind) + "\nssl.keystore.password=store-secret\n"
	}
	const trusts = "ssl.truststore.password=store-secret\n"
	for text, opens := range map[string]bool{
		stores("jks") + trusts + "ssl.key.password=key-secret":                          true,
		stores("jks") + "ssl.key.password=key-secret":                                   true,
		stores("p12") + trusts:                                                          true,
		stores("p12") + trusts + "ssl.truststore.type=PKCS12\nssl.keystore.type=PKCS12": true,

		stores("jks") + trusts + "ssl.key.password=wrong-secret": false,
		stores("p12") + "ssl.truststore.password=wrong-secret":   false,
	} {
		properties := tempFile(t, text)
		_, err := commands.Run("org.apache.kafka.tools.TopicCommand", "--list", "--bootstrap-server", guarded, "--command-config", properties)
		out, _ := exec.Command(c.binary, "check", "kraft://"+guarded+"?properties="+properties).CombinedOutput() // the text says how it went
		want := map[bool]string{true: "The cluster works", false: `password is wrong for`}[opens]
		if (err == nil) != opens || !says(string(out), want) || says(string(out), "-secret") {
			t.Errorf("with\n%s\nKafka's tool gives %v, and ours\n%s", text, err, out)
		}
	}
	c.holdClusterToDisks(t, cluster)
}
