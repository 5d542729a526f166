package source

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/tracecheck/tracecheck/ingest/brokers"
)

// cluster is the brokers of a running cluster whose data is checked: kafka://host:port[,host:port…][?topics=A,B&keep=DIR].
type cluster struct {
	*address
	topics []string // downloaded in full, in addition to the internal topics
}

func newCluster(a *address) (cluster, error) {
	c := cluster{address: a}
	if a.options.Has("topics") {
		c.topics = strings.Split(strings.Join(a.options["topics"], ","), ",")
	}
	if slices.Contains(c.topics, metadataTopic) {
		return c, errors.New("no broker serves the topic " + metadataTopic + ". " + askControllers)
	}
	return c, nil
}

// read copies the cluster into folder.
func (c cluster) read(ctx context.Context, folder string) error {
	m := brokers.Mirror{Name: c.name, Folder: folder, Topics: c.topics}
	return m.Run(ctx, append(c.access.options(), kgo.SeedBrokers(c.hosts...))...)
}
