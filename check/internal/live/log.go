package live

import (
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
)

// liveLog is one log: a followed file, a pipe, or the lines with one prefix. It keeps its lines for a while, so that they
// can be checked again when its cluster shows.
type liveLog struct {
	feed     *feed
	prefix   string
	series   string         // see [seriesOf]; empty with a prefix
	before   *liveLog       // the file before it in its series; usually nil
	given    *decode.Choice // the adapter that the options ask for; nil to detect one
	adapter  *decode.Choice // nil until one recognises the lines
	borrowed bool           // the adapter is that of the file before it, and none has recognised a line so far
	misread  bool           // another one has since, so its lines are not checked
	unknown  *unknownLog    // nil once it has an adapter
	looked   int            // how many kept lines were shown to the adapters
	detector decode.Detector

	kept    []*arrival
	size    int           // bytes of memory that they take
	dropped uint64        // lines before them
	began   time.Duration // when its first line was read
	last    time.Time     // when its last line was read

	survey  *roster.Log     // who is who in its lines; nil unless it may belong to a cluster
	head    [][]byte        // the first lines
	seen    int             // lines that the survey has seen
	shown   ingest.Record   // the last of them, which the survey may change
	isCopy  bool            // other logs have all its lines so far
	sorted  *roster.Cluster // as which the latest plan has sorted it; may be nil
	tooLate string          // why it could not join that cluster; usually empty
	several bool            // an earlier run has seen the lines of several servers in it
	planned bool            // it has waited for the other logs once

	alone   *liveTrace // checks this log by itself; may be nil
	cluster *liveTrace // may be nil

	skimmedFor *liveTrace // see [liveCheck.skimsFor]

	// The lines up to these numbers are in the saved states of those traces.
	aloneHas, clusterHas uint64

	reportedUnknown bool // the user knows that no adapter recognises it
	unchecked       bool // and was told so by an event that is yet to be withdrawn

	hadOwn bool // the saved cluster says that alone was set

	queue   *queue // of its server in the cluster
	number  int    // that of its first file among the files of the cluster
	copied  uint64 // how many of its first lines the cluster has had from another file
	waiting fifo   // lines that the cluster has not taken yet
	stamps  ingest.Stamps
	datedAt int64 // the time of the last line that was compared with those of other files
}

// arrival is a line, and when it was read.
type arrival struct {
	ingest.Record
	at time.Duration
}

// size is about how much memory a line would take with the skipped ones before it. Skimming thus changes no limit.
func (a *arrival) size() int { return len(a.Data) + int(a.SkippedBytes) + 192*int(1+a.Skipped) }

// title is the name of the log in reports.
func (g *liveLog) title() string {
	if g.prefix == "" {
		return g.feed.Name
	}
	return g.feed.Name + " of " + g.prefix
}

// whole reports whether all lines of the log are kept.
func (g *liveLog) whole() bool { return g.dropped == 0 }

// isCluster reports whether a log has the lines of several servers.
func (g *liveLog) isCluster() bool { return g.several || g.survey != nil && g.survey.Mixed() }

// keep keeps a line, and drops the oldest ones beyond a limit in bytes.
func (g *liveLog) keep(line arrival, limit int) {
	g.kept = append(g.kept, &line)
	g.size += line.size()
	for g.size > limit && (g.planned || g.adapter == nil && g.looked > 0) {
		g.size -= g.kept[0].size()
		g.dropped += 1 + g.kept[0].Skipped
		g.kept[0] = nil
		g.kept = g.kept[1:]
		g.looked = max(0, g.looked-1)
	}
}

// pass gives a line to the traces of its log.
func (g *liveLog) pass(line *arrival) error {
	_, number := ingest.SplitRef(line.Ref)
	if g.cluster != nil && (g.clusterHas == 0 || number > g.clusterHas) {
		g.waiting.push(line)
	}
	if g.alone != nil && (g.aloneHas == 0 || number > g.aloneHas) {
		return g.alone.push(&line.Record)
	}
	return nil
}

// forget drops all kept lines.
func (g *liveLog) forget() {
	for i := range g.kept {
		g.dropped += 1 + g.kept[i].Skipped
	}
	g.kept, g.size = nil, 0
}

func (g *liveLog) keptLines() [][]byte {
	lines := make([][]byte, len(g.kept))
	for i := range g.kept {
		lines[i] = g.kept[i].Data
	}
	return lines
}

// detect looks for an adapter in the new lines of a log.
func (g *liveLog) detect() *decode.Choice {
	if g.given != nil || g.looked == len(g.kept) {
		return g.given
	}
	if g.whole() && g.looked < decode.SniffLines { // the first lines are judged together, however they have arrived
		g.looked, g.detector = 0, decode.Detector{}
	}
	lines := g.keptLines()[g.looked:]
	g.looked = len(g.kept)
	return g.detector.See(lines)
}

// surveyLines is how many lines of a log are surveyed at least. After them, only a log without a cluster still is.
const surveyLines = 10 * roster.HeadLines

// startSurvey surveys the kept lines from the start. A decoder learns from the first lines, so that is needed
// whenever those change.
func (g *liveLog) startSurvey(adapter *decode.Choice) {
	if lines := g.keptLines(); len(g.head) < decode.SniffLines && len(lines) > len(g.head) {
		g.head = lines[:min(len(lines), decode.SniffLines)]
	}
	all := func() [][]byte {
		if !g.whole() {
			return nil
		}
		return g.keptLines()
	}
	g.survey, g.seen = roster.Follow(g.feed.Name, g.prefix, adapter, g.head, all), 0
	g.survey.Pauses = g.feed.pauses
	if part := g.survey.Part; part != nil {
		part.EndsWithProcess = g.feed.endsWithProcess.Load()
	}
	if g.prefix == "" && g.feed.tail != nil && len(g.feed.older) == 0 {
		g.survey.ReadableAt(g.feed.Path)
	}
	for i := range g.kept {
		g.show(&g.kept[i].Record)
	}
}

// show shows a line to the survey.
func (g *liveLog) show(rec *ingest.Record) {
	if g.survey == nil || g.survey.Mixed() && !g.isCopy || g.cluster != nil && g.seen >= surveyLines {
		return
	}
	g.seen += 1 + int(rec.Skipped)
	g.shown = *rec
	g.survey.See(&g.shown)
}
