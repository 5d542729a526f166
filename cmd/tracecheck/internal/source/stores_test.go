package source

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"github.com/stretchr/testify/require"
	"software.sslmate.com/src/go-pkcs12"
)

// The stores here come from Go libraries. `make test-kafka` logs in to a real broker with those of keytool.

const storePassword, keyPassword = "hunter2-störe", "hunter2-key"

type identity struct {
	key         *ecdsa.PrivateKey
	certificate *x509.Certificate
}

// issue returns a new identity. It is an authority if issuer is nil.
func issue(t testing.TB, name string, issuer *identity) *identity {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)}
	if issuer == nil {
		template.IsCA, template.BasicConstraintsValid, issuer = true, true, &identity{key, template}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.certificate, key.Public(), issuer.key)
	require.NoError(t, err)
	certificate, err := x509.ParseCertificate(der)
	require.NoError(t, err)
	return &identity{key, certificate}
}

// jksOf returns a store that trusts an authority, and has the key of a client unless that is nil.
func jksOf(t testing.TB, authority, client *identity) []byte {
	store := keystore.New()
	root := keystore.Certificate{Type: "X.509", Content: authority.certificate.Raw}
	require.NoError(t, store.SetTrustedCertificateEntry("authority", keystore.TrustedCertificateEntry{Certificate: root}))
	if client != nil {
		key, err := x509.MarshalPKCS8PrivateKey(client.key)
		require.NoError(t, err)
		chain := []keystore.Certificate{{Type: "X.509", Content: client.certificate.Raw}, root}
		require.NoError(t, store.SetPrivateKeyEntry("client", keystore.PrivateKeyEntry{PrivateKey: key, CertificateChain: chain}, []byte(keyPassword)))
	}
	var file bytes.Buffer
	require.NoError(t, store.Store(&file, []byte("hunter2-st\xf6re")))
	return file.Bytes()
}

func writeStores(t *testing.T) (authority, client *identity) {
	authority = issue(t, "authority", nil)
	client = issue(t, "client", authority)
	trust, err := pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{authority.certificate}, storePassword)
	require.NoError(t, err)
	keys, err := pkcs12.Modern.Encode(client.key, authority.certificate, []*x509.Certificate{client.certificate}, storePassword) // its own comes last
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	whole := jksOf(t, authority, client)
	for name, content := range map[string][]byte{
		"trust.jks": jksOf(t, authority, nil), "keys.jks": whole, "cut.jks": whole[:100], "trust.p12": trust, "keys.p12": keys, "text": []byte("-----BEGIN"),
	} {
		require.NoError(t, os.WriteFile(name, content, 0o600))
	}
	return authority, client
}

func TestJavaStores(t *testing.T) {
	authority, client := writeStores(t)
	const trusts, has = "\nssl.truststore.password=" + storePassword + "\nssl.truststore.location=", "\nssl.keystore.password=" + storePassword + "\nssl.keystore.location="
	for _, text := range []string{
		trusts + "trust.jks" + has + "keys.jks\nssl.key.password=" + keyPassword,
		trusts + "keys.jks" + has + "keys.p12",
		trusts + "trust.p12" + has + "keys.p12\nssl.truststore.type=PKCS12\nssl.keystore.type=PKCS12",
		trusts + "trust.p12" + has + "keys.p12\nssl.truststore.type=JKS",
		"\nssl.truststore.location=trust.jks" + has + "keys.p12",
	} {
		a, err := accessBy(t, "security.protocol=SSL"+text)
		require.NoError(t, err, text)
		require.Len(t, a.tls.Certificates, 1, text)
		require.Equal(t, [][]byte{client.certificate.Raw, authority.certificate.Raw}, a.tls.Certificates[0].Certificate, text)
		require.True(t, client.key.Equal(a.tls.Certificates[0].PrivateKey), text)
		_, err = issue(t, "broker", authority).certificate.Verify(x509.VerifyOptions{Roots: a.tls.RootCAs})
		require.NoError(t, err, text)
	}
}

func TestStoresThatDoNotOpen(t *testing.T) {
	writeStores(t)
	const rightStore = "ssl.keystore.location=keys.jks\nssl.keystore.password=" + storePassword
	for text, want := range map[string]string{
		"ssl.truststore.location=trust.jks\nssl.truststore.password=hunter2": "ssl.truststore.password is wrong for trust.jks",
		"ssl.truststore.location=trust.p12\nssl.truststore.password=hunter2": "ssl.truststore.password is wrong for trust.p12",
		"ssl.keystore.location=keys.jks\nssl.keystore.password=hunter2":      "ssl.keystore.password is wrong for keys.jks",
		"ssl.keystore.location=keys.p12\nssl.keystore.password=hunter2":      "ssl.keystore.password is wrong for keys.p12",

		rightStore + "\nssl.key.password=hunter2": "ssl.key.password is wrong for keys.jks",
		rightStore:                          "keys.jks needs a password; set ssl.key.password",
		"ssl.truststore.location=trust.p12": "trust.p12 needs a password; set ssl.truststore.password",
		"ssl.truststore.location=cut.jks":   "cut.jks is damaged",
		"ssl.truststore.location=text":      "set ssl.truststore.type=PEM",

		"ssl.truststore.location=trust.p12\nssl.truststore.password=${file:hunter2}\nconfig.providers=file": "config.providers is not supported",
	} {
		_, err := accessBy(t, "security.protocol=SSL\n"+text)
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "hunter2")
	}
}

func FuzzStores(f *testing.F) {
	authority := issue(f, "authority", nil)
	f.Add(jksOf(f, authority, issue(f, "client", authority)))
	path := filepath.Join(f.TempDir(), "store")
	f.Fuzz(func(t *testing.T, content []byte) {
		require.NoError(t, os.WriteFile(path, content, 0o600))
		file := properties{"ssl.truststore.location": path, "ssl.keystore.location": path, "ssl.keystore.password": storePassword, "ssl.key.password": keyPassword}
		pool, err := file.trusted()
		require.Equal(t, err == nil, pool != nil)
		if _, err := file.identities(); err != nil {
			require.NotContains(t, err.Error(), "hunter2")
		}
	})
}
