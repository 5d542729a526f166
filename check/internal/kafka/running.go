package kafka

import (
	"os"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/logdir"
)

// This file allows for a broker that runs while its disk is read. Retention and compaction remove segments, and a reassignment or
// the deletion of a topic removes a whole directory.

// scanCurrent is [copies.scan], which it repeats for as long as a listed segment is gone before it is read. It returns nil if no
// copy is left.
func (c *copies) scanCurrent(known *clusterMetadata) *outcome {
	for now := c; len(now.parts) > 0; now = now.listedAgain() {
		o := now.scan(known)
		isSound := o.damaged == nil && o.uncompared == nil && len(o.Breaches) == 0
		if isSound || !slices.ContainsFunc(now.parts, hasLostSegment) {
			c.logs.Store(new(o.held))
			return o
		}
	}
	c.logs.Store(new([]held))
	return nil
}

func hasLostSegment(part *logdir.Partition) bool {
	return part.Whole && slices.ContainsFunc(part.Segments, func(segment logdir.File) bool {
		_, err := os.Lstat(segment.Path)
		return os.IsNotExist(err)
	})
}

// listedAgain returns the copies that still exist, with their present segments.
func (c *copies) listedAgain() *copies {
	now := &copies{name: c.name, topic: c.topic}
	for _, part := range c.parts {
		if !hasLostSegment(part) {
			now.parts = append(now.parts, part)
		} else if again, err := logdir.Look(part.Path, logdir.Open(part.Dir.Path)); err == nil && again.Topic == c.topic {
			now.parts = append(now.parts, again)
		}
	}
	return now
}
