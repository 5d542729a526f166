package source

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"strings"

	"github.com/segmentio/kafka-go/sasl/plain"
	"github.com/segmentio/kafka-go/sasl/scram"
	"github.com/twmb/franz-go/pkg/kgo"
	franzplain "github.com/twmb/franz-go/pkg/sasl/plain"
	franzscram "github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/tracecheck/tracecheck/ingest/topic"
)

// The environment variables with the Kafka credentials.
const (
	userVariable     = "TRACECHECK_KAFKA_USERNAME"
	passwordVariable = "TRACECHECK_KAFKA_PASSWORD"
)

// errPassword refuses an address with a password in it, without repeating it.
var errPassword = errors.New("do not put a user or a password into the address, because ps would show them; set " +
	userVariable + " and " + passwordVariable + ", or give properties=FILE")

// jaas finds the credentials in sasl.jaas.config: username="alice" password="secret".
var jaas = regexp.MustCompile(`(username|password)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^\s;]+))`)

// access holds the TLS and SASL settings for a Kafka cluster.
type access struct {
	tls            *tls.Config // nil without TLS
	mechanism      string      // the SASL mechanism in capitals, such as PLAIN; empty without SASL
	user, password string
}

// accessOf reads the settings from the URL's options, the properties file that they name, and the environment. Errors
// never contain credentials.
func accessOf(options url.Values) (a access, err error) {
	file := map[string]string{}
	if path := options.Get("properties"); path != "" {
		text, err := os.ReadFile(path)
		if err != nil {
			return a, err
		}
		file = properties(string(text))
	}
	protocol := strings.ToUpper(file["security.protocol"])
	a.mechanism = strings.ToUpper(options.Get("sasl"))
	if a.mechanism == "" && (protocol == "" || strings.HasPrefix(protocol, "SASL")) {
		a.mechanism = strings.ToUpper(cmp.Or(file["sasl.mechanism"], file["sasl.mechanisms"]))
	}
	if err := a.refuse(options, file, protocol); err != nil {
		return a, err
	}
	a.readCredentials(file)
	switch a.mechanism {
	case "", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512":
	default:
		return a, fmt.Errorf("unknown value sasl=%s; use plain, scram-sha-256 or scram-sha-512", a.mechanism)
	}
	if a.mechanism != "" && a.user == "" {
		return a, fmt.Errorf("sasl needs a user: set %s and %s, or give properties=FILE", userVariable, passwordVariable)
	}
	a.tls, err = tlsConfig(options, file, protocol)
	return a, err
}

// readCredentials takes the user and password from the environment, else from librdkafka's keys, else from Java's JAAS line.
func (a *access) readCredentials(file map[string]string) {
	a.user, a.password = os.Getenv(userVariable), os.Getenv(passwordVariable)
	if a.user == "" {
		a.user, a.password = file["sasl.username"], file["sasl.password"]
	}
	if a.user != "" {
		return
	}
	for _, m := range jaas.FindAllStringSubmatch(file["sasl.jaas.config"], -1) {
		value := strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(m[2]) + m[3] + m[4]
		if m[1] == "username" {
			a.user = value
		} else {
			a.password = value
		}
	}
}

// tlsConfig returns the TLS configuration, or nil for plain text. Naming a CA file turns TLS on.
func tlsConfig(options url.Values, file map[string]string, protocol string) (*tls.Config, error) {
	ca := options.Get("ca")
	if ca == "" {
		ca = file["ssl.ca.location"]
	}
	if ca == "" && strings.EqualFold(file["ssl.truststore.type"], "PEM") {
		ca = file["ssl.truststore.location"]
	}
	switch v := options.Get("tls"); {
	case v != "" && v != "true":
		return nil, fmt.Errorf("unknown value tls=%s; write tls=true, or leave it out", v)
	case v == "" && ca == "" && !strings.HasSuffix(protocol, "SSL"):
		return nil, nil
	}
	c := &tls.Config{MinVersion: tls.VersionTLS12}
	if ca == "" {
		return c, nil
	}
	pem, err := os.ReadFile(ca)
	if err != nil {
		return nil, err
	}
	c.RootCAs = x509.NewCertPool()
	if !c.RootCAs.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%s holds no certificate in PEM", ca)
	}
	return c, nil
}

// configure applies the settings to a topic client.
func (a access) configure(c *topic.Client) (err error) {
	c.TLS = a.tls
	switch a.mechanism {
	case "PLAIN":
		c.SASL = plain.Mechanism{Username: a.user, Password: a.password}
	case "SCRAM-SHA-256":
		c.SASL, err = scram.Mechanism(scram.SHA256, a.user, a.password)
	case "SCRAM-SHA-512":
		c.SASL, err = scram.Mechanism(scram.SHA512, a.user, a.password)
	}
	if err != nil {
		return fmt.Errorf("the user name or the password cannot be used with %s", a.mechanism)
	}
	return nil
}

// properties parses a Java properties file: KEY=VALUE lines, comments, and lines continued with a backslash.
func properties(text string) map[string]string {
	values := map[string]string{}
	text = regexp.MustCompile(`\\\r?\n[ \t]*`).ReplaceAllString(text, "")
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if key, value, ok := strings.Cut(line, "="); ok && line[0] != '#' && line[0] != '!' {
			values[strings.TrimSpace(key)] = escaped.ReplaceAllString(strings.TrimSpace(value), "$1")
		}
	}
	return values
}

// options returns the settings as options for franz-go.
func (a access) options() (opts []kgo.Opt) {
	if a.tls != nil {
		opts = append(opts, kgo.DialTLSConfig(a.tls))
	}
	s := franzscram.Auth{User: a.user, Pass: a.password}
	switch a.mechanism {
	case "PLAIN":
		opts = append(opts, kgo.SASL(franzplain.Auth{User: a.user, Pass: a.password}.AsMechanism()))
	case "SCRAM-SHA-256":
		opts = append(opts, kgo.SASL(s.AsSha256Mechanism()))
	case "SCRAM-SHA-512":
		opts = append(opts, kgo.SASL(s.AsSha512Mechanism()))
	}
	return opts
}

// escaped finds what Java escapes when it writes a properties file: username\="alice".
var escaped = regexp.MustCompile(`\\([=:#!])`)

// refuse names a key of the properties without which the connection would fail for no visible reason.
func (a *access) refuse(options url.Values, file map[string]string, protocol string) error {
	if strings.HasPrefix(protocol, "SASL") && a.mechanism == "" {
		return errors.New("sasl.mechanism is missing, and its default, GSSAPI, is not supported")
	}
	if !strings.HasSuffix(protocol, "SSL") {
		return nil
	}
	hasAuthority := options.Get("ca") != "" || file["ssl.ca.location"] != "" || strings.EqualFold(file["ssl.truststore.type"], "PEM")
	if file["ssl.truststore.location"] != "" && !hasAuthority {
		return errors.New("ssl.truststore.location: only ssl.truststore.type=PEM can be read; export the store with keytool -list -rfc, and give ca=FILE")
	}
	return nil
}
