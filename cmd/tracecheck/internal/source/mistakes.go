package source

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/ask"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/systems"
)

// This file answers users who write an address or a flag as their system's own tool takes it.

var hostsAndPort = regexp.MustCompile(`^(?:(?:[\w.-]+|\[[0-9a-fA-F:]+\]):(\d{4,5}),?)+$`)

const askVault = "Vault cannot be asked. Save the log of each server, as with `journalctl -u vault > logs/vault-1.log`, and run: " +
	"tracecheck check logs/; `vault operator raft autopilot state` shows how its servers stand now"

const askControllers = "To read the metadata log, ask the controllers: tracecheck check kraft://CONTROLLER:9093"

// Mistaken says what to write in place of an argument that is no file, and looks like an address. For any other it returns nil.
func Mistaken(arg string) error {
	name, _ := withoutSecrets(arg)
	place := strings.NewReplacer("http://", "", "https://", "").Replace(name)
	hosts, _, _ := strings.Cut(place, "/")
	port, options := "", ""
	if match := hostsAndPort.FindStringSubmatch(hosts); match != nil {
		port = match[1]
	}
	if strings.HasPrefix(name, "https://") {
		options = "?tls=true"
	}
	for _, s := range systems.All {
		if c := s.Collector; c != nil && port != "" && (port == c.Port || port == c.TLSPort) {
			return fmt.Errorf("%s is not a file; to ask %s, run: tracecheck check %s", name, s.Name, prose.ShellWord(c.Scheme+"://"+hosts+options))
		}
	}
	const others = "etcd://, consul://, nomad:// or nats:// before the host of a member"
	switch {
	case strings.HasPrefix(name, "vault://"), port == "8200":
		return fmt.Errorf("%s: %s", name, askVault)
	case place != name:
		return fmt.Errorf("%s is not a file; download a log first, or write %s", name, others)
	case port != "":
		return fmt.Errorf("%s is not a file; write kafka://%[1]s for a broker, or kraft://%[1]s for a controller, or %s", name, others)
	}
	return nil
}

// kafkaFlags has what to write in place of the flags of Kafka's tools.
var kafkaFlags = map[string]string{
	"bootstrap-server":     "name the cluster as an argument. To read the brokers' data: tracecheck check kafka://BROKER:9092. " + askControllers,
	"bootstrap-controller": "name the cluster as an argument. " + askControllers,
	"command-config":       "name the file in the address: tracecheck check 'kraft://CONTROLLER:9093?properties=FILE'",
}

// VariableFor says what takes the place of a flag of etcdctl, consul, nomad, nats or Kafka's tools. It is empty for any
// other flag. If address is that of a system, it speaks only of that one.
func VariableFor(flag, address string) string {
	flag, _, _ = strings.Cut(flag, "=")
	if flag == "endpoints" || flag == "http-addr" || flag == "address" {
		return "name the cluster as an argument, such as etcd://HOST:2379, consul://HOST:8500 or nomad://HOST:4646"
	}
	if hint := kafkaFlags[flag]; hint != "" {
		return hint
	}
	var all []string
	for _, s := range systems.All {
		if only := ask.SystemOf(address); s.Collector == nil || only != nil && only != s {
			continue
		}
		v := s.Collector.Variables
		variables := map[string]string{
			"cacert": v.CA, "ca-cert": v.CA, "ca-file": v.CA, "tlsca": v.CA, "tls-server-name": v.ServerName,
			"cert": v.Cert, "client-cert": v.Cert, "tlscert": v.Cert, "key": v.Key, "client-key": v.Key, "tlskey": v.Key,
			"user": v.User, "password": v.Password, "token": v.Token,
		}
		if variables[flag] != "" {
			all = append(all, variables[flag]+" for "+s.Name)
		}
	}
	if all == nil {
		return ""
	}
	return "set the environment variable " + prose.List(all)
}
