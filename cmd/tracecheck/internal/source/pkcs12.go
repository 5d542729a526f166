package source

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	"software.sslmate.com/src/go-pkcs12"
)

// pkcs12Limits has what Java allows in a store and the library does not, by the words of its error.
var pkcs12Limits = []struct{ words, trait string }{
	{"exactly one key bag", "is PKCS12 with several keys"},
	{"no MAC in data", "is PKCS12 without a MAC"},
	{"PKCS#8 shrouded key bag", "is PKCS12 with a key that the store's password does not open"},
}

// openPKCS12 tries both kinds of content, because one file often serves as both stores.
func (p properties) openPKCS12(s javaStore, data []byte) (stored, error) {
	password := p[s.password()]
	if trusted, err := pkcs12.DecodeTrustStore(data, password); err == nil {
		return stored{certificates: trusted, anchors: trusted}, nil
	}
	key, first, others, err := pkcs12.DecodeChain(data, password)
	if err != nil {
		return stored{}, p.explainPKCS12(s, err)
	}
	content := stored{certificates: slices.Insert(others, 0, first), keys: []any{key}}
	content.anchors = content.anchorsBeside(key, hasTrustedEntry(data, password))
	return content, nil
}

func (p properties) explainPKCS12(s javaStore, err error) error {
	if errors.Is(err, pkcs12.ErrIncorrectPassword) {
		return p.wrongPassword(s, s.password())
	}
	for _, limit := range pkcs12Limits {
		if strings.Contains(err.Error(), limit.words) {
			return p.unsupported(s, limit.trait)
		}
	}
	return fmt.Errorf("%s cannot be read: %w", p[s.location()], err)
}

// hasTrustedEntry reports whether a certificate has Java's mark of trust. Beside a key, the library shows that only by this error.
func hasTrustedEntry(data []byte, password string) bool {
	const trustedKeyUsage = "2.16.840.1.113894.746875.1.1"
	//lint:ignore SA1019 no other function looks at the attributes
	_, err := pkcs12.ToPEM(data, password)
	return err != nil && strings.HasSuffix(err.Error(), trustedKeyUsage)
}

// anchorsBeside returns what Java trusts in a store with a key. Java writes the issuers right after the key's own certificate, and each
// trusted entry by itself, even if it is one of them. Where that leaves a doubt, the certificate is not trusted.
func (s stored) anchorsBeside(key any, hasTrustedEntry bool) []*x509.Certificate {
	all := s.certificates
	own := slices.IndexFunc(all, certifies(key))
	switch {
	case own < 0:
		return nil
	case !hasTrustedEntry:
		return all[own : own+1]
	case len(all) == 2: // the other one must be that entry
		return all
	}
	last := own
	for last+1 < len(all) && issues(all[last+1], all[last]) && !issues(all[last], all[last]) {
		last++
	}
	return slices.Concat(all[:own+1], all[last+1:])
}

func issues(issuer, c *x509.Certificate) bool { return bytes.Equal(issuer.RawSubject, c.RawIssuer) }
