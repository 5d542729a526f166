package kafka

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/recordbatch"
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// LongestFirst is a [census.Disks]. A later leader epoch counts for more than a higher offset, since its leader has replaced
// the other's last records. d may be nil.
func (d *Data) LongestFirst(partition census.Name) []int32 {
	ends := lists.Map(d.wholeCopies(partition.String()), endOf)
	slices.SortStableFunc(ends, func(a, b logEnd) int { return cmp.Or(cmp.Compare(b.epoch, a.epoch), cmp.Compare(b.offset, a.offset)) })
	if len(lists.GroupBy(ends, func(e logEnd) int32 { return e.broker })) < len(ends) {
		return nil // nothing shows with which of its two copies a broker would start
	}
	return lists.Map(ends, func(e logEnd) int32 { return e.broker })
}

// wholeCopies returns the directories of a partition, unless they belong to several topics of one name.
func (d *Data) wholeCopies(name string) []*logdir.Partition {
	if d == nil {
		return nil
	}
	at, isFound := slices.BinarySearchFunc(d.all, name, func(c *copies, name string) int { return cmp.Compare(c.name, name) })
	isAmbiguous := at+1 < len(d.all) && d.all[at+1].name == name
	if !isFound || isAmbiguous {
		return nil
	}
	return lists.Filter(d.all[at].parts, func(part *logdir.Partition) bool { return part.Whole })
}

// logEnd is where the log of a broker ends. The epoch and the offset of an empty one are 0.
type logEnd struct {
	broker, epoch int32
	offset        int64
}

// endOf reads the last segment that has a batch. It stops at any damage, as the broker's recovery does.
func endOf(part *logdir.Partition) logEnd {
	end := logEnd{broker: int32(broker(part))}
	var in logdir.Reader
	defer in.Close()
	var batch recordbatch.Batch
	for k := len(part.Segments) - 1; k >= 0 && end.offset == 0; k-- {
		if in.Open(part.Segments[k]) != nil {
			continue // the check of the partition reports that
		}
		for in.Next(&batch) == nil {
			end.epoch, end.offset = batch.Epoch, batch.Last+1
		}
	}
	return end
}
