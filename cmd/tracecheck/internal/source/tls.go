package source

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// tlsConfig returns the TLS configuration, or nil for plain text. Naming a file of authorities turns TLS on.
func tlsConfig(options url.Values, file properties, protocol string) (c *tls.Config, err error) {
	option, ca := options.Get("tls"), options.Get("ca")
	if option != "" && option != "true" {
		return nil, errors.New("unknown value of tls=; write tls=true, or leave it out")
	}
	namesAuthority := file["ssl.ca.location"] != "" || file.isPEM("ssl.truststore") && file["ssl.truststore.location"] != ""
	if option == "" && ca == "" && !strings.HasSuffix(protocol, "SSL") && (protocol != "" || !namesAuthority) {
		return nil, nil
	}
	if key := file.firstOf("ssl.engine.factory.class", "ssl.engine.location", "ssl.crl.location"); key != "" {
		return nil, fmt.Errorf("%s is not supported", key)
	}
	c = &tls.Config{MinVersion: tls.VersionTLS12}
	if c.RootCAs, err = file.authorities(ca); err != nil {
		return nil, err
	}
	if c.Certificates, err = file.certificates(); err != nil {
		return nil, err
	}
	algorithm, given := file["ssl.endpoint.identification.algorithm"]
	switch {
	case strings.EqualFold(file["enable.ssl.certificate.verification"], "false"):
		return nil, errors.New("enable.ssl.certificate.verification=false is not supported; give the broker's certificate with ca=FILE")
	case given && (algorithm == "" || strings.EqualFold(algorithm, "none")):
		acceptAnyHost(c)
	}
	return c, nil
}

// acceptAnyHost makes a client verify who has signed the broker's certificate, but not for which host.
func acceptAnyHost(c *tls.Config) {
	roots := c.RootCAs
	c.InsecureSkipVerify = true // VerifyConnection takes over
	c.VerifyConnection = func(s tls.ConnectionState) error {
		o := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
		for _, certificate := range s.PeerCertificates[1:] {
			o.Intermediates.AddCert(certificate)
		}
		_, err := s.PeerCertificates[0].Verify(o)
		return err
	}
}

// withHostHint adds the way around a certificate that has only a common name, which Java takes for the host and Go does not.
func withHostHint(err error) error {
	var mismatch x509.HostnameError
	if !errors.As(err, &mismatch) || len(mismatch.Certificate.DNSNames)+len(mismatch.Certificate.IPAddresses) > 0 {
		return err
	}
	return fmt.Errorf("%w; the certificate has no subject alternative name. Issue one that has, or set ssl.endpoint.identification.algorithm= "+
		"in the properties, which accepts any host with a trusted certificate", err)
}

func (p properties) isPEM(store string) bool { return strings.EqualFold(p[store+".type"], "PEM") }

// pem returns the value of a key, or what the file or folder holds that it names.
func (p properties) pem(key string) ([]byte, error) {
	if !strings.HasSuffix(key, ".location") {
		return []byte(mendPEM.Replace(p[key])), nil
	}
	text, err := readAll(p[key])
	if err != nil {
		return nil, fmt.Errorf("%s: %w", key, err)
	}
	return text, nil
}

// mendPEM gives the lines back to a PEM that was continued with backslashes.
var mendPEM = strings.NewReplacer("-----BEGIN", "\n-----BEGIN", "-----END", "\n-----END", "CERTIFICATE-----", "CERTIFICATE-----\n", "KEY-----", "KEY-----\n")

// readAll reads a file, or the files of a folder.
func readAll(path string) (all []byte, err error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return os.ReadFile(path)
	}
	for _, e := range entries {
		text, _ := os.ReadFile(filepath.Join(path, e.Name())) // folders and private files hold no authority
		all = append(append(all, text...), '\n')
	}
	return all, nil
}

// authorities returns whom to trust, or nil for those of the system. ca is the option of the address; it may be empty.
func (p properties) authorities(ca string) (pool *x509.CertPool, err error) {
	key := p.firstOf("ssl.ca.location", "ssl.ca.pem", "ssl.truststore.certificates", "ssl.truststore.location")
	var text []byte
	switch {
	case ca != "":
		text, err = readAll(ca)
	case key == "" || p[key] == "probe":
		return nil, nil
	case key == "ssl.truststore.location" && !p.isPEM("ssl.truststore"):
		return p.trusted()
	default:
		text, err = p.pem(key)
	}
	if err != nil {
		return nil, err
	}
	pool = x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s holds no certificate in PEM", cmp.Or(ca, key))
	}
	return pool, nil
}

// certificates returns the one by which the client proves who it is, or none.
func (p properties) certificates() ([]tls.Certificate, error) {
	chain := p.firstOf("ssl.certificate.location", "ssl.certificate.pem", "ssl.keystore.certificate.chain", "ssl.keystore.location")
	private := p.firstOf("ssl.key.location", "ssl.key.pem", "ssl.keystore.key", "ssl.keystore.location")
	switch {
	case chain == "" && private == "":
		return nil, nil
	case chain == "" || private == "":
		return nil, fmt.Errorf("%s: a client certificate needs both the certificate and its key", chain+private)
	case private == "ssl.keystore.location" && !p.isPEM("ssl.keystore"):
		return p.identities()
	}
	chainText, err := p.pem(chain)
	if err != nil {
		return nil, err
	}
	keyText, err := p.pem(private)
	if err != nil {
		return nil, err
	}
	if bytes.Contains(keyText, []byte("ENCRYPTED")) {
		return nil, fmt.Errorf("ssl.key.password is not supported; decrypt %s with openssl pkey", private)
	}
	certificate, err := tls.X509KeyPair(chainText, keyText)
	if err != nil {
		return nil, fmt.Errorf("%s and %s: %w", chain, private, err)
	}
	return []tls.Certificate{certificate}, nil
}
