package ask

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
)

// This file decides how to talk to each host and port: with or without TLS, and whether it may get the user's credentials (the login).
// A host that the user has named or the cluster has listed gets them. One that we have only guessed must first show, without a
// login, that it is a server of the system.

// An origin says how we know of an endpoint.
type origin uint8

const (
	guessed origin = iota // the machine of a member, with a port of the user's address
	listed                // by the cluster, for its clients
	named                 // by the user
)

// An endpoint is how one host and port is spoken to.
type endpoint struct {
	origin origin
	secure bool // its scheme is https
	byRole bool // see [session.acceptName]
	shown  bool // it has shown, without a login, that it is a server of the system
}

func (e endpoint) getsLogin() bool { return e.origin != guessed || e.shown }

// learn records an endpoint. It never turns TLS off. It turns TLS on if the cluster or the options call for it, except at a host that
// the user has named, if that has already answered or if the new information is only a guess.
func (s *session) learn(host string, from origin, secure bool) {
	e := s.endpoints[host]
	settled := e.origin == named && (e.shown || from == guessed)
	if !settled {
		e.secure = e.secure || secure || s.TLS != nil
	}
	e.origin = max(e.origin, from)
	s.endpoints[host] = e
}

// guess returns the machine of an address with each port that the user has given. A cluster lists other ports than those for
// its clients, or addresses that only its own network can use.
func (s *session) guess(address string, secure bool) (hosts []string) {
	machine, _, err := net.SplitHostPort(address)
	if err != nil {
		machine = address
	}
	for _, given := range s.Hosts {
		_, port, _ := net.SplitHostPort(given)
		if host := net.JoinHostPort(machine, port); machine != "" && !slices.Contains(hosts, host) {
			s.learn(host, guessed, secure)
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// acceptName lets a host pass TLS verification with a name such as "server.dc1.consul" in place of its address. Consul and Nomad put that
// name into the certificate of every server, and the servers verify each other by it. This applies only if the user has given a CA,
// and no server name.
func (s *session) acceptName(name string) {
	if s.byRole == nil && s.TLS != nil && s.TLS.RootCAs != nil && s.TLS.ServerName == "" {
		config := s.TLS.Clone()
		config.ServerName, s.roleName = name, name
		s.byRole = newClient(config, nil)
	}
}

// adapt changes how a host is spoken to, if an error calls for that. It reports whether to ask again.
func (s *session) adapt(host string, err error) bool {
	e := s.endpoints[host]
	switch {
	case errors.As(err, new(x509.HostnameError)) && s.byRole != nil && !e.byRole:
		e.byRole = true
	case errors.Is(err, http.ErrSchemeMismatch) && s.mayDropTLS: // NATS_CA is meant for the clients' port
		e.secure = false
	default:
		return false
	}
	s.endpoints[host] = e
	return true
}

var errStranger = errors.New("it has not shown that it is a server of this system, so it got no login")

// vet lets a host show what it is, before it gets the login. probe asks it without one.
func (s *session) vet(host string, probe func(host string) (isServer bool, err error)) error {
	e := s.endpoints[host]
	if e.shown {
		return nil
	}
	isServer, err := probe(host)
	switch {
	case isServer:
		e.shown = true
		s.endpoints[host] = e
	case err != nil && !errors.Is(err, errRefused):
		return err
	case !e.getsLogin():
		return fmt.Errorf("%s: %w", host, errStranger)
	}
	return nil
}
