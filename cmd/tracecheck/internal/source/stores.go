package source

import (
	"bytes"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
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

	// anchors are the certificates that Java trusts: the trusted entries, and that of each key, but not its issuers.
	anchors []*x509.Certificate
}

// The first bytes of each format.
const jksMagic, jceksMagic, pkcs12Magic = "\xfe\xed\xfe\xed", "\xce\xce\xce\xce", "\x30"

// open reads a store. An error names the property at fault, and never repeats a password.
func (p properties) open(s javaStore) (content stored, err error) {
	data, err := os.ReadFile(p[s.location()])
	switch {
	case err != nil:
	case bytes.HasPrefix(data, []byte(jksMagic)):
		content, err = p.openJKS(s, data)
	case bytes.HasPrefix(data, []byte(pkcs12Magic)):
		content, err = p.openPKCS12(s, data)
	case bytes.HasPrefix(data, []byte(jceksMagic)):
		err = p.unsupported(s, "has the type JCEKS")
	default:
		err = fmt.Errorf("%s is neither JKS nor PKCS12; if it is PEM, set %s.type=PEM", p[s.location()], s)
	}
	if err != nil {
		return content, fmt.Errorf("%s: %w", s.location(), err)
	}
	return content, nil
}

// unsupported returns the error for a store that Java reads, and we do not.
func (p properties) unsupported(s javaStore, trait string) error {
	path := p[s.location()]
	return fmt.Errorf("%s %s, which is not supported; use a copy from: keytool -importkeystore -srckeystore %s -destkeystore copy.jks -deststoretype JKS",
		path, trait, prose.ShellWord(path))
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

// trusted returns the authorities of the trust store.
func (p properties) trusted() (*x509.CertPool, error) {
	content, err := p.open(trustStore)
	if err != nil {
		return nil, err
	}
	if len(content.anchors) == 0 {
		return nil, fmt.Errorf("%s holds no certificate", trustStore.location())
	}
	pool := x509.NewCertPool()
	for _, c := range content.anchors {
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
	isNext := certifies(key)
	left := slices.Clone(s.certificates)
	for at := slices.IndexFunc(left, isNext); at >= 0; at = slices.IndexFunc(left, isNext) {
		last := left[at]
		chain, left = append(chain, last.Raw), slices.DeleteFunc(left, last.Equal)
		isNext = func(c *x509.Certificate) bool { return issues(c, last) }
	}
	return chain
}

// certifies returns a test for the certificate of a key.
func certifies(key any) func(*x509.Certificate) bool {
	signer, canSign := key.(crypto.Signer)
	return func(c *x509.Certificate) bool {
		return canSign && signer.Public().(interface{ Equal(crypto.PublicKey) bool }).Equal(c.PublicKey)
	}
}
