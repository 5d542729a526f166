package source

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"software.sslmate.com/src/go-pkcs12"
)

// This file reads Java's key stores and trust stores. Like Java, it goes by the content of a file, whether its type says JKS or PKCS12.

// A javaStore is one of the two stores of a client. Its value begins the names of its properties.
type javaStore string

const (
	trustStore javaStore = "ssl.truststore"
	keyStore   javaStore = "ssl.keystore"
)

func (s javaStore) location() string { return string(s) + ".location" }
func (s javaStore) password() string { return string(s) + ".password" }

// stored is the content of a store.
type stored struct {
	certificates []*x509.Certificate
	keys         []any // only of a key store
}

// The first bytes of each format.
const jksMagic, pkcs12Magic = "\xfe\xed\xfe\xed", "\x30"

// open reads a store. An error names the property at fault, and never repeats a password.
func (p properties) open(s javaStore) (content stored, err error) {
	data, err := os.ReadFile(p[s.location()])
	switch {
	case err != nil:
	case bytes.HasPrefix(data, []byte(jksMagic)):
		content, err = p.openJKS(s, data)
	case bytes.HasPrefix(data, []byte(pkcs12Magic)):
		content, err = p.openPKCS12(s, data)
	default:
		err = fmt.Errorf("%s is neither JKS nor PKCS12; if it is PEM, set %s.type=PEM", p[s.location()], s)
	}
	if err != nil {
		return content, fmt.Errorf("%s: %w", s.location(), err)
	}
	return content, nil
}

// wrongPassword returns the error for a store, or a key in it, that does not open with the value of a property.
func (p properties) wrongPassword(s javaStore, property string) error {
	switch path := p[s.location()]; {
	case p[property] == "":
		return fmt.Errorf("%s needs a password; set %s", path, property)
	case p["config.providers"] != "" && strings.Contains(p[property], "${"):
		return fmt.Errorf("config.providers is not supported; write the password of %s into %s", path, property)
	default:
		return fmt.Errorf("%s is wrong for %s, or that file is damaged", property, path)
	}
}

func (p properties) openJKS(s javaStore, data []byte) (content stored, err error) {
	store := keystore.New(keystore.WithOrderedAliases(), keystore.WithCaseExactAliases())
	err = store.Load(bytes.NewReader(data), latin1(p[s.password()]))
	switch failsDigest := err != nil && strings.Contains(err.Error(), "invalid digest"); { // the library has no value for that error
	case failsDigest && s == trustStore && p[s.password()] == "": // then Java does not verify the digest either
	case failsDigest:
		return content, p.wrongPassword(s, s.password())
	case err != nil:
		return content, fmt.Errorf("%s is damaged: %w", p[s.location()], err)
	}
	for _, alias := range store.Aliases() {
		chain, _ := store.GetPrivateKeyEntryCertificateChain(alias) // any other entry has none
		if entry, err := store.GetTrustedCertificateEntry(alias); err == nil {
			chain = append(chain, entry.Certificate)
		}
		for _, c := range chain {
			if certificate, err := x509.ParseCertificate(c.Content); err == nil { // as for PEM, one that Go refuses is left out
				content.certificates = append(content.certificates, certificate)
			}
		}
		if s == keyStore && store.IsPrivateKeyEntry(alias) {
			key, err := p.keyInJKS(store, alias)
			if err != nil {
				return content, err
			}
			content.keys = append(content.keys, key)
		}
	}
	return content, nil
}

func (p properties) keyInJKS(store keystore.KeyStore, alias string) (any, error) {
	entry, err := store.GetPrivateKeyEntry(alias, latin1(cmp.Or(p["ssl.key.password"], p[keyStore.password()])))
	if err != nil {
		return nil, p.wrongPassword(keyStore, "ssl.key.password")
	}
	return x509.ParsePKCS8PrivateKey(entry.PrivateKey)
}

// latin1 returns a password as the library for JKS takes it, with a byte for each character.
func latin1(password string) (encoded []byte) {
	for _, c := range password {
		encoded = append(encoded, byte(c))
	}
	return encoded
}

// openPKCS12 tries both kinds of content, because one file often serves as both stores.
func (p properties) openPKCS12(s javaStore, data []byte) (stored, error) {
	if trusted, err := pkcs12.DecodeTrustStore(data, p[s.password()]); err == nil {
		return stored{certificates: trusted}, nil
	}
	key, first, others, err := pkcs12.DecodeChain(data, p[s.password()])
	switch {
	case errors.Is(err, pkcs12.ErrIncorrectPassword):
		return stored{}, p.wrongPassword(s, s.password())
	case err != nil:
		return stored{}, fmt.Errorf("%s cannot be read: %w", p[s.location()], err)
	}
	return stored{append(others, first), []any{key}}, nil
}

// trusted returns the authorities of the trust store.
func (p properties) trusted() (*x509.CertPool, error) {
	content, err := p.open(trustStore)
	if err != nil {
		return nil, err
	}
	if len(content.certificates) == 0 {
		return nil, fmt.Errorf("%s holds no certificate", trustStore.location())
	}
	pool := x509.NewCertPool()
	for _, c := range content.certificates {
		pool.AddCert(c)
	}
	return pool, nil
}

// identities returns each key of the key store with its chain. The handshake takes the first one that the server accepts. Like Java, it
// goes on without any if the store has no key.
func (p properties) identities() (all []tls.Certificate, err error) {
	content, err := p.open(keyStore)
	for _, key := range content.keys {
		if chain := content.chainOf(key); chain != nil {
			all = append(all, tls.Certificate{PrivateKey: key, Certificate: chain})
		}
	}
	return all, err
}

// chainOf returns the certificate of a key, and then those of its issuers. A store keeps them in no order.
func (s stored) chainOf(key any) (chain [][]byte) {
	signer, canSign := key.(crypto.Signer)
	isNext := func(c *x509.Certificate) bool {
		return canSign && signer.Public().(interface{ Equal(crypto.PublicKey) bool }).Equal(c.PublicKey)
	}
	left := slices.Clone(s.certificates)
	for at := slices.IndexFunc(left, isNext); at >= 0; at = slices.IndexFunc(left, isNext) {
		last := left[at]
		chain, left = append(chain, last.Raw), slices.DeleteFunc(left, last.Equal)
		isNext = func(c *x509.Certificate) bool { return bytes.Equal(c.RawSubject, last.RawIssuer) }
	}
	return chain
}
