package main

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/tracecheck/tracecheck/ingest/brokers"
)

// A clusterURL names the brokers of a running cluster whose data is checked:
// kafka://host:port[,host:port…][?topics=A,B&keep=DIR&tls=true&ca=FILE&sasl=MECHANISM&properties=FILE].
type clusterURL struct {
	name    string // without its options
	options []kgo.Opt
	topics  []string // downloaded in full, in addition to the internal topics
	keep    string   // the folder that keeps the copy; if empty, it is removed after the check
}

// isCluster reports whether an address names a cluster, and not a topic with the lines of a log.
// Kafka's internal topics have no such lines, so they stand for their cluster.
func isCluster(arg string) bool {
	rest, _, _ := strings.Cut(strings.TrimPrefix(arg, topicScheme), "?")
	hosts, topic, _ := strings.Cut(rest, "/")
	return isTopic(arg) && hosts != "" && (topic == "" || slices.Contains(brokers.Internal, topic))
}

func parseClusterURL(arg string) (c clusterURL, err error) {
	rest, query, _ := strings.Cut(strings.TrimPrefix(arg, topicScheme), "?")
	if strings.Contains(rest, "@") {
		return c, fmt.Errorf("kafka://: %w", errPassword)
	}
	hosts, _, _ := strings.Cut(rest, "/")
	c.name = topicScheme + hosts
	values, err := url.ParseQuery(query)
	if err != nil {
		return c, fmt.Errorf("%s: %w", c.name, err)
	}
	for key := range values {
		switch key {
		case "topics":
			c.topics = strings.Split(strings.Join(values[key], ","), ",")
		case "keep":
			c.keep = values.Get(key)
		case "tls", "ca", "sasl", "properties":
		default:
			return c, fmt.Errorf("%s: unknown option %s; without /TOPIC the options are topics, keep, tls, ca, sasl and properties", c.name, key)
		}
	}
	a, err := accessOf(values)
	if err != nil {
		return c, fmt.Errorf("%s: %w", c.name, err)
	}
	c.options = append(a.options(), kgo.SeedBrokers(strings.Split(hosts, ",")...))
	return c, nil
}

// read copies the cluster into folder.
func (c clusterURL) read(ctx context.Context, folder string) error {
	m := brokers.Mirror{Name: c.name, Folder: folder, Topics: c.topics}
	return m.Run(ctx, c.options...)
}
