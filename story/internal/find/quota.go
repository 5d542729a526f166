package find

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// A database that reaches its quota raises one alarm for the whole cluster. Newer releases of etcd do not log when that is disarmed.
// They only stop refusing writes, so after a step of the repair an old complaint no longer shows that the alarm is set.

// Quota is what the lines show of that alarm at their end.
type Quota struct {
	Full   *record.Moment // the last complaint, if the alarm is still set; usually nil
	FullAt string         // the server that says so

	IsInRepair bool // since the alarm was raised, a database was defragmented or a server was restarted
	MayBeFull  bool // no write was refused since that step, or for a while, and no line says whether the alarm was disarmed
}

func (q *analysis) quota() (found Quota) {
	var cleared instant
	var standing []*record.Moment
	complaints := slices.DeleteFunc(slices.Clone(q.complaints), func(m *record.Moment) bool { return m.Complaint.Repair != spec.RepairQuota })
	for _, m := range complaints {
		cleared = max(cleared, timeOf(record.OverAt(m.Complaint)))
		found.MayBeFull = found.MayBeFull || record.MayGoOn(m.Complaint)
	}
	for _, m := range complaints {
		if timeOf(m.Complaint.Until) > cleared {
			standing = append(standing, m)
		}
	}
	if standing == nil {
		return found
	}
	last := slices.MaxFunc(standing, func(a, b *record.Moment) int { return byTimeOf(a.Complaint.Until, b.Complaint.Until) })
	raised := timeOf(standing[0].Place)
	isInRepair := slices.ContainsFunc(q.servers, func(s *server) bool {
		return s.starts.anyBetween(raised, forever) || s.timed.after(raised).any(func(e *event) bool { return e.Kind == record.Mended })
	})
	if isInRepair && q.end.since(timeOf(last.Complaint.Until)) > limit.Backoff {
		return Quota{MayBeFull: true}
	}
	return Quota{Full: last, FullAt: q.nameOfLog(record.WriterOf(last.Complaint)), IsInRepair: isInRepair}
}
