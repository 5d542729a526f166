package source

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"slices"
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
	file, err := readProperties(options.Get("properties"))
	if err != nil {
		return a, err
	}
	protocol := strings.ToUpper(file["security.protocol"])
	if !slices.Contains([]string{"", "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}, protocol) {
		return a, errors.New("security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL")
	}
	if err := a.chooseMechanism(options.Get("sasl"), file, protocol); err != nil {
		return a, err
	}
	a.readCredentials(file)
	if a.mechanism != "" {
		if err := a.checkCredentials(file); err != nil {
			return a, err
		}
	}
	a.tls, err = tlsConfig(options, file, protocol)
	return a, err
}

// chooseMechanism takes the mechanism of SASL from the option, or else from the properties.
func (a *access) chooseMechanism(option string, file properties, protocol string) error {
	key, value := "sasl=", option
	if option == "" && (protocol == "" || strings.HasPrefix(protocol, "SASL")) {
		key = cmp.Or(file.firstOf("sasl.mechanism", "sasl.mechanisms"), "sasl.mechanism")
		value = file[key]
	}
	a.mechanism = strings.ToUpper(value)
	switch a.mechanism {
	case "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512":
		return nil
	case "":
		if strings.HasPrefix(protocol, "SASL") {
			return errors.New("sasl.mechanism is missing, and its default, GSSAPI, is not supported")
		}
		return nil
	case "GSSAPI", "OAUTHBEARER", "AWS_MSK_IAM":
		return fmt.Errorf("%s: %s is not supported; use plain, scram-sha-256 or scram-sha-512", strings.TrimSuffix(key, "="), a.mechanism)
	}
	return fmt.Errorf("unknown value of %s; use plain, scram-sha-256 or scram-sha-512", key)
}

// checkCredentials refuses properties by which a login would go otherwise than the user expects.
func (a *access) checkCredentials(file properties) error {
	if os.Getenv(userVariable) != "" {
		return nil
	}
	if key := file.firstOf("sasl.client.callback.handler.class", "sasl.login.callback.handler.class", "sasl.login.class"); key != "" {
		return fmt.Errorf("%s is not supported; set %s and %s", key, userVariable, passwordVariable)
	}
	if tokenAuth.MatchString(file["sasl.jaas.config"]) {
		return errors.New("sasl.jaas.config: delegation tokens are not supported")
	}
	if file["config.providers"] != "" && strings.Contains(a.user+a.password+file["sasl.jaas.config"], "${") {
		return fmt.Errorf("config.providers is not supported; set %s and %s", userVariable, passwordVariable)
	}
	if a.user == "" {
		return fmt.Errorf("sasl needs a user: set %s and %s, or give properties=FILE", userVariable, passwordVariable)
	}
	return nil
}

var tokenAuth = regexp.MustCompile(`(?i)\btokenauth\s*=\s*"?true`)

// readCredentials takes the user and password from the environment, else from librdkafka's keys, else from Java's JAAS line.
func (a *access) readCredentials(file properties) {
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
