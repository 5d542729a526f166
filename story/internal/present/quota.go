package present

import (
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// A database that reaches its quota raises one alarm for the whole cluster. Newer releases of etcd do not log when that is disarmed.
// They only stop refusing writes, so after a step of the repair an old complaint no longer shows that the alarm is set.

// Quota is the latest that the lines show of that alarm.
type Quota struct {
	Full   record.Place // the last complaint, if the alarm is still set; usually not known
	FullAt string       // the server that says so

	IsInRepair bool // since the alarm was raised, a database was defragmented or a server was restarted
	MayBeFull  bool // no write was refused since that step, or for a while, and no line says whether the alarm was disarmed
}

// Quota returns it.
func (c *Cluster) Quota() Quota {
	alarm := &c.watch.Present().Quota
	if !alarm.Last.Known() || alarm.IsCleared {
		return Quota{MayBeFull: alarm.MayGoOn}
	}
	isInRepair := c.any(func(s *server) bool { return s.Started().Time > alarm.Raised.Time || isAfter(s.Repaired, alarm.Raised) })
	if isInRepair && record.Between(alarm.Last, c.end) > limit.Backoff {
		return Quota{MayBeFull: true}
	}
	return Quota{Full: alarm.Last, FullAt: c.watch.NameOfLog(alarm.Log), IsInRepair: isInRepair}
}
