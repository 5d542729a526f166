package unexplained

import (
	"cmp"
	"math"
	"slices"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Log is the tally of one log of a trace.
type Log struct {
	*Tally
	Server string // as reports call it; empty if the trace has one log

	// Locate converts the ref and the stamp of a line of this log to its ref and its time in the trace. It is nil if they are the same.
	Locate func(spec.Ref, ingest.Stamp) (spec.Ref, int64)
}

// Message is a message of one or more logs.
type Message struct {
	report.Unexplained          // without its position
	Key                uint64   // the same in every log and run
	Ref                spec.Ref // of its first line
}

// joined is the groups of all logs that have one message.
type joined struct {
	first        *group
	Message      Message
	logs         int
	whileRunning bool
}

// Rank returns the messages of some logs, those that say most first. Those that ordinary runs print come last, and are marked.
// explains reports whether an incident accounts for the symptoms of a time.
func Rank(logs []Log, explains func(time int64) bool) (ranked []Message) {
	all := join(logs)
	score := make(map[uint64]float64)
	for key, j := range all {
		m := &j.Message
		onEveryServer := j.logs == len(logs)
		startNoise := j.first.level == warning && !j.whileRunning && !j.first.novel && onEveryServer && (len(logs) > 1 || logs[0].lines > longLog)
		m.Ordinary = j.first.ordinary || startNoise || j.first.symptom && (!j.whileRunning || explains(m.Time))
		score[key] = j.score(onEveryServer)
		ranked = append(ranked, *m)
	}
	slices.SortFunc(ranked, func(a, b Message) int {
		return cmp.Or(
			cmp.Compare(count(a.Ordinary), count(b.Ordinary)), cmp.Compare(score[b.Key], score[a.Key]),
			cmp.Compare(a.Time, b.Time), cmp.Compare(a.Ref, b.Ref), cmp.Compare(a.Key, b.Key),
		)
	})
	return withFloodShown(ranked)
}

// withFloodShown moves a message that is most of a log up to the last place that a summary shows.
func withFloodShown(ranked []Message) []Message {
	const lastShown = 2
	at := slices.IndexFunc(ranked, func(m Message) bool { return m.Level == levelNames[calm] && !m.Ordinary })
	if at <= lastShown {
		return ranked
	}
	flood := ranked[at]
	return slices.Insert(slices.Delete(ranked, at, at+1), lastShown, flood)
}

// score says how likely a message is to name a cause. One level counts as much as a hundred times as many lines. An error
// during a start is not held against it, since a start that fails prints nothing later.
func (j *joined) score(onEveryServer bool) float64 {
	if j.first.level == calm { // see [withFloodShown]
		return 0
	}
	return 2*float64(j.first.level) + math.Log10(float64(j.Message.Count)) +
		count(!onEveryServer) + 3*count(j.whileRunning || j.first.level > warning) - 3*count(j.first.symptom)
}

func count(holds bool) float64 {
	if holds {
		return 1
	}
	return 0
}

func join(logs []Log) map[uint64]*joined {
	all := make(map[uint64]*joined)
	for _, l := range logs {
		if l.Tally == nil {
			continue
		}
		add := func(key uint64, g *group) {
			if all[key] == nil {
				all[key] = &joined{Message: Message{Key: key}}
			}
			all[key].add(l, g)
		}
		for key, g := range l.groups {
			add(key, g)
		}
		if key, g := l.flood(); g != nil {
			add(key, g)
		}
	}
	return all
}

func (j *joined) add(l Log, g *group) {
	m := &j.Message
	ref, time := g.ref, g.stamp.Time
	if l.Locate != nil {
		ref, time = l.Locate(g.ref, g.stamp)
	}
	if j.first == nil || time != 0 && time < m.Time {
		j.first = g
		m.Ref, m.Time = ref, time
		m.Level, m.Text = levelNames[g.level], g.text
	}
	if l.Server != "" {
		m.Servers = append(m.Servers, l.Server)
	}
	m.Count += g.count
	m.AtLeast = m.AtLeast || l.mayLack(g.level)
	j.logs++
	j.whileRunning = j.whileRunning || !l.atStarts(g)
}

// Report is [Rank] for a report: it returns the first messages, each with its position.
func Report(logs []Log, explains func(time int64) bool, place func(spec.Ref) report.Position) (all []report.Unexplained) {
	ranked := Rank(logs, explains)
	for _, m := range ranked[:min(len(ranked), report.MaxUnexplained)] {
		m.First = place(m.Ref)
		all = append(all, m.Unexplained)
	}
	return all
}
