package source

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func accessBy(t *testing.T, text string) (access, error) {
	t.Setenv(userVariable, "")
	path := filepath.Join(t.TempDir(), "client.properties")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return accessOf(url.Values{"properties": {path}})
}

func TestCredentials(t *testing.T) {
	const java = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
	for text, password := range map[string]string{
		java + `sasl.jaas.config=x.Plain required username="me" password="p w";`:                                "p w",
		java + `sasl.jaas.config=x.Plain required username\="me" password\="a\:b";`:                             "a:b",
		java + `sasl.jaas.config=x.Plain required username="me" password="a\\\\b\\"c";`:                         `a\b"c`,
		java + `sasl.jaas.config=x.Plain required username="me" password="\u00e4\ud83d\ude00";`:                 "ä😀",
		java + "# a comment \\\r\nsasl.jaas.config : x.Plain required \\\r\n  username='me' password=pw;\r\n":   "pw",
		"\ufeffsecurity.protocol sasl_plaintext\nsasl.mechanisms=plain\nsasl.password=a\\b\\\nsasl.username=me": `a\b\`,
	} {
		a, err := accessBy(t, text)
		require.NoError(t, err, text)
		require.Equal(t, access{mechanism: "PLAIN", user: "me", password: password}, a, text)
	}
}

// TestRefusedProperties: what cannot be honoured is refused by the name of its key, and no value is repeated.
func TestRefusedProperties(t *testing.T) {
	const sasl, ssl = "sasl.mechanism=PLAIN\n", "security.protocol=SSL\n"
	for _, text := range []string{
		"security.protocol=hunter2",
		"sasl.mechanisms=OAUTHBEARER",
		"sasl.mechanism=hunter2",
		sasl + "sasl.login.callback.handler.class=hunter2",
		sasl + `sasl.jaas.config=x required username="a" password="hunter2" tokenauth="true";`,
		sasl + `sasl.jaas.config=x required username="a" password="${file:hunter2}";` + "\nconfig.providers=file",
		ssl + "ssl.truststore.password=hunter2\nssl.truststore.location=trust.jks",
		ssl + "ssl.keystore.password=hunter2\nssl.keystore.location=key.p12",
		ssl + "ssl.key.pem=hunter2",
		ssl + "ssl.ca.pem=hunter2",
		ssl + "ssl.certificate.pem=x\nssl.key.pem=ENCRYPTED\nssl.key.password=hunter2",
		ssl + "enable.ssl.certificate.verification=false",
	} {
		key, _, _ := strings.Cut(text[strings.LastIndex(text, "\n")+1:], "=")
		_, err := accessBy(t, text)
		require.ErrorContains(t, err, key)
		require.NotContains(t, err.Error(), "hunter2")
	}
}

func selfSigned(t *testing.T) (certificate, key string) {
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC), DNSNames: []string{"broker"}}
	der, err := x509.CreateCertificate(nil, template, template, public, private)
	require.NoError(t, err)
	keyDER, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(t, err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

func TestCertificates(t *testing.T) {
	certificate, key := selfSigned(t)
	both := filepath.Join(t.TempDir(), "both.pem")
	require.NoError(t, os.WriteFile(both, []byte(key+certificate), 0o600))
	continued := strings.NewReplacer("\n", " \\\n  ").Replace
	for _, text := range []string{
		"ssl.ca.location=" + filepath.Dir(both) + "\nssl.certificate.location=" + both + "\nssl.key.location=" + both,
		"ssl.truststore.type=PEM\nssl.keystore.type=PEM\nssl.truststore.location=" + filepath.ToSlash(both) + "\nssl.keystore.location=" + filepath.ToSlash(both),
		"ssl.truststore.certificates=" + continued(certificate) + "\nssl.keystore.certificate.chain=" + continued(certificate) + "\nssl.keystore.key=" + continued(key),
	} {
		a, err := accessBy(t, "security.protocol=SSL\n"+text+"\n")
		require.NoError(t, err, text)
		require.Len(t, a.tls.Certificates, 1)
		require.NotNil(t, a.tls.RootCAs)
		require.False(t, a.tls.InsecureSkipVerify)
	}

	a, err := accessBy(t, "ssl.endpoint.identification.algorithm=\nssl.ca.location="+both)
	require.NoError(t, err)
	shows := func(text string) error {
		block, _ := pem.Decode([]byte(text))
		c, err := x509.ParseCertificate(block.Bytes)
		require.NoError(t, err)
		return a.tls.VerifyConnection(tls.ConnectionState{ServerName: "other", PeerCertificates: []*x509.Certificate{c}})
	}
	stranger, _ := selfSigned(t)
	require.NoError(t, shows(certificate), "any host will do")
	require.Error(t, shows(stranger), "but not any authority")
}

func TestPasswordInAddress(t *testing.T) {
	for _, arg := range []string{
		"kafka://me:hunter2@host/t", "kafka://me:hun?ter2@host/t", "kafka://host/t/?password=hunter2", "kafka://host/t?sasl=hunter2",
		"KAFKA://me:hunter2@host/t", "kafka+ssl://host/t?password=hunter2", "kraft://host?sasl.password=hunter2", "kafka://host/t&password=hunter2",
	} {
		_, err := Resolve(t.Context(), []string{arg}, Settings{})
		require.Error(t, err, arg)
		require.NotContains(t, strings.ToLower(err.Error()), "ter2")
	}
}
