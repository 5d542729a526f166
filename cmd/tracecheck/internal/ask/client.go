package ask

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/systems"
)

type login struct {
	token, user, password string
	basic                 string // user:password for a proxy in front of the servers
}

// The time-outs of making a connection, of a cheap request, and of one that reads all data.
const (
	connecting = 4 * time.Second
	cheap      = 5 * time.Second
	costly     = 5 * time.Minute
)

// errSlow says that a host has taken the connection, and has not answered in time.
var errSlow = errors.New("no answer")

// unconnected is the error of a connection that could not be made.
type unconnected struct{ error }

// errRefused ends the asking: another round would be refused too.
var errRefused = errors.New("the login was rejected, or has too few rights")

// connect reads the login, and makes the clients.
func (s *session) connect() (err error) {
	v := s.system.Variables
	s.mayDropTLS = s.TLS == nil && v.Token == "" && v.User == ""
	if s.TLS, err = tlsFrom(v, s.TLS); err != nil {
		return err
	}
	if s.login, err = loginFrom(v); err != nil {
		return err
	}
	if s.TLS != nil && s.TLS.Certificates == nil {
		// A server that refuses the handshake may just close the connection, so only its request shows the reason.
		s.TLS.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			s.lacksCertificate.Store(true)
			return &tls.Certificate{}, nil
		}
	}
	var http1, http2 http.Protocols
	http1.SetHTTP1(true)
	http2.SetHTTP2(true)
	http2.SetUnencryptedHTTP2(s.TLS == nil)
	s.web, s.grpc = newClient(s.TLS, &http1), newClient(s.TLS, &http2)
	return nil
}

func (s *session) disconnect() {
	for _, client := range []*http.Client{s.web, s.grpc, s.byRole} {
		if client != nil {
			client.CloseIdleConnections()
		}
	}
}

// newClient returns a client that uses no proxy, and follows no redirect.
func newClient(config *tls.Config, protocols *http.Protocols) *http.Client {
	return &http.Client{
		Transport:     &http.Transport{TLSClientConfig: config.Clone(), Protocols: protocols, DialContext: (&net.Dialer{Timeout: connecting}).DialContext},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

func loginFrom(v systems.Variables) (l login, err error) {
	l = login{token: os.Getenv(v.Token), user: os.Getenv(v.User), password: os.Getenv(v.Password), basic: os.Getenv(v.HTTPAuth)}
	if l.password == "" {
		l.user, l.password, _ = strings.Cut(l.user, ":")
	}
	if path := os.Getenv(v.TokenFile); path != "" {
		text, err := os.ReadFile(path)
		if err != nil {
			return l, fmt.Errorf("%s: %w", v.TokenFile, err)
		}
		l.token = strings.TrimSpace(string(text))
	}
	return l, nil
}

// tlsFrom adds what the environment says to the given settings. It returns nil if neither asks for TLS.
func tlsFrom(v systems.Variables, given *tls.Config) (*tls.Config, error) {
	ca, cert := cmp.Or(os.Getenv(v.CA), os.Getenv(v.CAFolder)), os.Getenv(v.Cert)
	useTLS, _ := strconv.ParseBool(os.Getenv(v.UseTLS))
	if given == nil && ca == "" && cert == "" && !useTLS && !strings.Contains(os.Getenv(v.Address), "https://") {
		return nil, nil
	}
	c := cmp.Or(given.Clone(), &tls.Config{MinVersion: tls.VersionTLS12})
	c.ServerName = os.Getenv(v.ServerName)
	if c.RootCAs == nil && ca != "" {
		if c.RootCAs = authorities(ca); c.RootCAs == nil {
			return nil, fmt.Errorf("%s cannot be read, or holds no certificate in PEM", ca)
		}
	}
	if c.Certificates == nil && cert != "" {
		pair, err := tls.LoadX509KeyPair(cert, os.Getenv(v.Key))
		if err != nil {
			return nil, fmt.Errorf("%s and %s: %w", v.Cert, v.Key, err)
		}
		c.Certificates = []tls.Certificate{pair}
	}
	return c, nil
}

// authorities reads a file, or the files of a folder. It returns nil if they have no certificate.
func authorities(path string) *x509.CertPool {
	files, _ := filepath.Glob(filepath.Join(path, "*"))
	pool, found := x509.NewCertPool(), false
	for _, file := range append(files, path) {
		text, _ := os.ReadFile(file) // folders and private files hold no authority
		found = pool.AppendCertsFromPEM(text) || found
	}
	if !found {
		return nil
	}
	return pool
}

// A request is one question to one host.
type request struct {
	host, path string
	timeout    time.Duration
	body       io.Reader // of a call of gRPC; nil for a GET
	header     http.Header
}

// errNoRoute says that a server does not know a question.
var errNoRoute = errors.New("404 Not Found")

// do sends a request, and gives a successful response to read. Its errors begin with the host.
func (s *session) do(r request, read func(*http.Response) error) error {
	ctx, cancel := context.WithTimeout(s.ctx, r.timeout)
	defer cancel()
	err := s.send(ctx, r, read)
	if s.adapt(r.host, err) {
		err = s.send(ctx, r, read)
	}
	var ofURL *url.Error
	var ofNetwork *net.OpError
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		err = fmt.Errorf("%w within %v", errSlow, r.timeout)
	case errors.As(err, &ofNetwork) && ofNetwork.Op == "dial":
		err = unconnected{ofNetwork.Err}
	case errors.As(err, new(x509.HostnameError)) && s.system.Variables.ServerName != "":
		err = fmt.Errorf("%w; set %s to a name in its certificate", errors.Unwrap(err), s.system.Variables.ServerName)
	case errors.As(err, new(x509.UnknownAuthorityError)) && s.TLS != nil:
		err = fmt.Errorf("%w; set %s", errors.Unwrap(err), s.system.Variables.CA)
	case errors.As(err, &ofURL) && s.lacksCertificate.Load():
		v := s.system.Variables
		err = fmt.Errorf("%w; it asks for a client's certificate, so set %s and %s", ofURL.Err, v.Cert, v.Key)
	case errors.As(err, &ofURL) && s.TLS == nil && s.endpoints[r.host].secure:
		err = fmt.Errorf("%w; the cluster lists it with https, so name a port with TLS and set %s", ofURL.Err, s.system.Variables.CA)
	case strings.Contains(err.Error(), "HTTP request to an HTTPS server"):
		err = errors.New("it uses TLS, so add ?tls=true")
	case strings.Contains(err.Error(), "malformed HTTP"), errors.Is(err, io.EOF), errors.Is(err, errNoRoute):
		err = fmt.Errorf("%w; tracecheck asks the %s, which usually has port %s, and ?tls=true turns TLS on", withoutText(err), s.system.API, s.system.Port)
	case errors.As(err, &ofURL) && s.TLS == nil:
		err = fmt.Errorf("%s; if it uses TLS, add ?tls=true", s.quote(ofURL.Err.Error()))
	case errors.As(err, &ofURL):
		err = ofURL.Err
	}
	return fmt.Errorf("%s: %w", r.host, err)
}

// withoutText leaves out what a server of another protocol has said.
func withoutText(err error) error {
	if errors.Is(err, errNoRoute) {
		return errNoRoute
	}
	return errors.New("it speaks another protocol")
}

func (s *session) send(ctx context.Context, r request, read func(*http.Response) error) error {
	client, method, scheme := s.web, http.MethodGet, "http://"
	if r.body != nil {
		client, method = s.grpc, http.MethodPost
	}
	to := s.endpoints[r.host]
	if to.byRole {
		client = s.byRole
	}
	if to.secure {
		scheme = "https://"
	}
	req, err := http.NewRequestWithContext(ctx, method, scheme+r.host+r.path, r.body)
	if err != nil {
		return errors.New("this is no host")
	}
	if r.header != nil {
		req.Header = r.header
	}
	if s.login.token != "" && to.getsLogin() {
		req.Header.Set(s.system.TokenHeader, s.login.token)
	}
	if user, password, _ := strings.Cut(s.login.basic, ":"); user != "" && to.getsLogin() {
		req.SetBasicAuth(user, password)
	}
	response, err := client.Do(req)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	switch code := response.StatusCode; {
	case code == http.StatusOK, code == http.StatusNotFound && response.Header.Get("X-Consul-Index") != "": // Consul has no key
		return read(response)
	case code == http.StatusTooManyRequests && r.path == autopilotPath: // some server is unhealthy
		return read(response)
	case code == http.StatusNotFound:
		return errNoRoute
	case code == http.StatusUnauthorized, code == http.StatusForbidden:
		return s.refused(response.Status + " for " + req.URL.Path)
	}
	text, _ := io.ReadAll(io.LimitReader(response.Body, 4<<10)) // the status says enough without it
	return fmt.Errorf("%s %s", response.Status, s.quote(string(text)))
}

func (s *session) refused(why string) error {
	v := s.system.Variables
	if variable := cmp.Or(v.Token, v.User); variable != "" {
		why += "; it is taken from " + variable
	}
	return fmt.Errorf("%w (%s)", errRefused, why)
}

// quote makes what a server has said fit for a report.
func (s *session) quote(text string) string {
	for _, secret := range []string{s.login.token, s.login.password, s.login.basic} {
		if secret != "" {
			text = strings.ReplaceAll(text, secret, "…")
		}
	}
	return fmt.Sprintf("%.120s", strings.Join(strings.Fields(text), " "))
}

// maxAnswer bounds an answer that is read whole.
const maxAnswer = 256 << 20

func readAll(r io.Reader) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(r, maxAnswer+1))
	if len(text) > maxAnswer {
		return nil, errors.New("the answer has more than 256 MiB")
	}
	return text, err
}

// get asks a cheap question whose answer is JSON.
func (s *session) get(host, path string) (answer gjson.Result, err error) {
	err = s.do(request{host: host, path: path, timeout: cheap}, func(r *http.Response) error {
		text, err := readAll(r.Body)
		if answer = gjson.ParseBytes(text); err == nil && !gjson.ValidBytes(text) {
			return errors.New("the answer is not JSON")
		}
		return err
	})
	return answer, err
}

// isSlow reports whether the round has taken long enough to show each step.
func (s *session) isSlow() bool { return time.Since(s.began) > 2*time.Second }
