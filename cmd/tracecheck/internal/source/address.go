package source

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/ask"
	"github.com/tracecheck/tracecheck/ingest/brokers"
)

const (
	kafkaScheme  = "kafka://"
	quorumScheme = "kraft://"
)

// kind says what an address names.
type kind uint8

const (
	noAddress      kind = iota
	topicAddress        // kafka://HOSTS/TOPIC: the records are the lines of a log
	clusterAddress      // kafka://HOSTS: the data of the brokers
	quorumAddress       // kraft://HOSTS: the metadata log of the controllers
	membersAddress      // etcd://HOSTS and the like: what each member holds
)

// accessOptions are the options of every address; see [accessOf].
var accessOptions = []string{"tls", "ca", "sasl", "properties"}

// options lists the other options of each kind.
var options = map[kind][]string{
	topicAddress:   {"partition", "from", "follow", "group", "state", "session", "save", "server"},
	clusterAddress: {"topics", "keep"},
	quorumAddress:  {"follow", "keep"},
	membersAddress: {"timeout", "every", "keep"},
}

// address is SCHEME://host:port[,host:port…][/TOPIC][?OPTIONS]. net/url cannot parse a list of hosts.
type address struct {
	kind    kind
	name    string // without the options, so it can be printed
	hosts   []string
	topic   string
	options url.Values
	access  access
}

// kindOf says what an argument is. Kafka's internal topics have no lines of a log, so they stand for their cluster.
func kindOf(arg string) kind {
	if ask.SystemOf(arg) != nil {
		return membersAddress
	}
	if strings.HasPrefix(arg, quorumScheme) {
		return quorumAddress
	}
	rest, is := strings.CutPrefix(arg, kafkaScheme)
	if !is {
		return noAddress
	}
	rest, _, _ = strings.Cut(rest, "?")
	if strings.HasSuffix(rest, "/"+metadataTopic) { // no broker serves it
		return quorumAddress
	}
	if hosts, topic, _ := strings.Cut(rest, "/"); hosts != "" && (topic == "" || slices.Contains(brokers.Internal, topic)) {
		return clusterAddress
	}
	return topicAddress
}

// withoutSecrets returns the part of an address that may be printed. It is only the scheme if credentials may be
// anywhere else than among the options.
func withoutSecrets(arg string) (name string, safe bool) {
	scheme, rest, is := strings.Cut(arg, "://")
	if !is {
		return arg, true
	}
	place, query, _ := strings.Cut(rest, "?")
	firstOption, _, _ := strings.Cut(query, "=")
	if strings.ContainsAny(place, "@=&;# ") || strings.Contains(firstOption, "@") { // a password may hold a question mark
		return scheme + "://", false
	}
	return scheme + "://" + place, true
}

// parse parses an address. Its errors never repeat the value of an unknown option, which may be a password.
func parse(arg string) (*address, error) {
	name, safe := withoutSecrets(arg)
	if !safe {
		return nil, fmt.Errorf("%s: %w", name, kindOf(arg).secretError())
	}
	a := &address{kind: kindOf(arg), name: name}
	if err := a.read(arg); err != nil {
		return nil, fmt.Errorf("%s: %w", a.name, err)
	}
	return a, nil
}

func (a *address) read(arg string) (err error) {
	scheme, place, _ := strings.Cut(a.name, "://")
	hosts, topic, _ := strings.Cut(place, "/")
	a.hosts, a.topic = strings.Split(hosts, ","), topic
	if a.kind == topicAddress && (hosts == "" || strings.Contains(topic, "/")) {
		return errors.New("write the address as kafka://host:port/TOPIC")
	}
	if a.kind == quorumAddress {
		a.name = quorumScheme + hosts
	} else if a.kind != topicAddress {
		a.name = scheme + "://" + hosts
	}
	_, query, _ := strings.Cut(arg, "?")
	if a.options, err = url.ParseQuery(query); err != nil {
		return errors.New("the options cannot be read; write them as ?KEY=VALUE&KEY=VALUE, with %25 for a percent sign and %3B for a semicolon")
	}
	known := slices.Concat(options[a.kind], accessOptions)
	if a.kind == membersAddress {
		known = slices.DeleteFunc(known, func(key string) bool { return key == "sasl" })
	}
	for _, key := range slices.Sorted(maps.Keys(a.options)) {
		if !slices.Contains(known, key) {
			return a.unknown(key, known)
		}
	}
	if a.options.Has("keep") && a.options.Get("keep") == "" {
		return errors.New("keep= needs a directory")
	}
	if a.kind != membersAddress {
		a.access, err = accessOf(a.options)
		return err
	}
	file, err := readProperties(a.options.Get("properties"))
	if err == nil {
		a.access.tls, err = tlsConfig(a.options, file, strings.ToUpper(file["security.protocol"]))
	}
	return err
}

// secretError refuses an address with a secret in it.
func (k kind) secretError() error {
	if k == membersAddress {
		return errLogin
	}
	return errPassword
}

func (a *address) unknown(key string, known []string) error {
	lower := strings.ToLower(key)
	if strings.Contains(lower, "pass") || strings.Contains(lower, "user") || strings.Contains(lower, "jaas") || a.kind == membersAddress && strings.Contains(lower, "token") {
		return a.kind.secretError()
	}
	if hint := VariableFor(key, a.name); hint != "" && a.kind == membersAddress {
		return fmt.Errorf("unknown option %s; %s", key, hint)
	}
	without := ""
	if a.kind == clusterAddress {
		without = "without /TOPIC "
	}
	last := len(known) - 1
	return fmt.Errorf("unknown option %s; %sthe options are %s and %s", key, without, strings.Join(known[:last], ", "), known[last])
}
