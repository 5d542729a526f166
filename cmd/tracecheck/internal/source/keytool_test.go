package source

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestStoresOfJava has Java write stores. We must trust an authority exactly if Java's own trust manager does.
func TestStoresOfJava(t *testing.T) {
	if _, err := exec.LookPath("javac"); err != nil {
		t.Skip("there is no JDK")
	}
	program, err := filepath.Abs("testdata/Stores.java")
	require.NoError(t, err)
	authority, client := writeStores(t)
	other := issue(t, "other", nil)
	require.NoError(t, os.WriteFile("other.der", other.certificate.Raw, 0o600))
	trustedByJava, err := exec.Command("java", "-XX:TieredStopAtLevel=1", program).CombinedOutput()
	require.NoError(t, err, "%s", trustedByJava)

	trusted := ""
	for _, name := range []string{"chain.jks", "both.jks", "other.jks", "leaf.jks", "chain.pkcs12", "both.pkcs12", "other.pkcs12", "leaf.pkcs12"} {
		password := map[string]string{".jks": `hunter2-\u20ac\ud83d\udd11`, ".pkcs12": "hunter2"}[filepath.Ext(name)]
		a, err := accessBy(t, "security.protocol=SSL\nssl.truststore.location="+name+"\nssl.truststore.password="+password+
			"\nssl.keystore.location="+name+"\nssl.keystore.password="+password)
		require.NoError(t, err, name)
		require.True(t, client.key.Equal(a.tls.Certificates[0].PrivateKey), name)
		for _, issuer := range []*identity{authority, other} {
			if _, err := issue(t, "broker", issuer).certificate.Verify(x509.VerifyOptions{Roots: a.tls.RootCAs}); err == nil {
				trusted += name + " trusts " + issuer.certificate.Subject.String() + ";"
			}
		}
	}
	require.Equal(t, string(trustedByJava), trusted)
	require.NotContains(t, trusted, "chain.")

	for name, cause := range map[string]string{
		"two-keys": "several keys", "key-password": "a key that the store's password does not open", "no-mac": "without a MAC", "jceks": "JCEKS",
	} {
		_, err := accessBy(t, "security.protocol=SSL\nssl.keystore.password=hunter2\nssl.keystore.location="+name)
		require.ErrorContains(t, err, cause+", which is not supported; use a copy from: keytool -importkeystore")
	}
}

func TestACertificateWithOnlyACommonName(t *testing.T) {
	authority, _ := writeStores(t)
	broker := issue(t, "localhost", authority)
	certificate := tls.Certificate{Certificate: [][]byte{broker.certificate.Raw}, PrivateKey: broker.key}
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{certificate}})
	require.NoError(t, err)
	defer listener.Close()
	go func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			_ = c.(*tls.Conn).Handshake() // the client refuses
			c.Close()
		}
	}()
	require.NoError(t, os.WriteFile("client", []byte("security.protocol=SSL\nssl.truststore.location=trust.jks"), 0o600))
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	for _, address := range []string{"kraft://localhost:" + port, "kafka://localhost:" + port, "kafka://localhost:" + port + "/traces"} {
		list, err := Resolve(t.Context(), []string{address + "?properties=client"}, Settings{})
		list.Close()
		require.ErrorContains(t, err, "set ssl.endpoint.identification.algorithm=", address)
	}
}
