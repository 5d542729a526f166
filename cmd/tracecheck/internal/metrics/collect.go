package metrics

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/oldnames"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

var (
	linesDesc      = prometheus.NewDesc("tracecheck_lines_total", "Lines read, by outcome.", []string{"trace", "verdict"}, nil)
	violationsDesc = prometheus.NewDesc("tracecheck_violations_total", "Violations and alarms found, by rule.", []string{"trace", "rule"}, nil)
	qualityDesc    = prometheus.NewDesc("tracecheck_quality_findings_total", "Findings about the trace itself, by rule.", []string{"trace", "rule"}, nil)
	openDesc       = prometheus.NewDesc("tracecheck_inconclusive_total", "Findings that are violations only if no line is missing, by rule.", []string{"trace", "rule"}, nil)
	doubtfulDesc   = prometheus.NewDesc(oldnames.DoubtfulTotal, "The sum of tracecheck_inconclusive_total.", []string{"trace"}, nil)
	waitingDesc    = prometheus.NewDesc(oldnames.ViolationsWaiting, "Always 0: a violation counts at once.", []string{"trace", "rule"}, nil)
	groupsDesc     = prometheus.NewDesc("tracecheck_groups", "Raft groups seen.", []string{"trace"}, nil)
	lagDesc        = prometheus.NewDesc("tracecheck_lag_bytes", "Bytes of a followed file that are yet to be read.", []string{"trace"}, nil)
	lastDesc       = prometheus.NewDesc("tracecheck_last_line_timestamp_seconds", "When the last line was read.", []string{"trace"}, nil)
	lostDesc       = prometheus.NewDesc("tracecheck_gaps_total", "How often lines or records were lost, or may have been.", []string{"trace"}, nil)
	unreadableDesc = prometheus.NewDesc("tracecheck_unreadable_files", "1 while a followed file cannot be read, else 0.", []string{"trace"}, nil)
	termDesc       = prometheus.NewDesc("tracecheck_term", "The current term (KRaft: epoch) of a server, as last shown.", []string{"trace", "group", "server"}, nil)
	commitDesc     = prometheus.NewDesc("tracecheck_commit_index", "The commit index (KRaft: high watermark) of a server, as last shown.", []string{"trace", "group", "server"}, nil)
	leftDesc       = prometheus.NewDesc("tracecheck_servers_not_shown", "Servers without series of their own, because there are too many.", []string{"trace"}, nil)

	lastOfServerDesc = prometheus.NewDesc("tracecheck_last_line_timestamp_seconds", "When the last line was read.", []string{"trace", "server"}, nil)
	nameDesc         = prometheus.NewDesc("tracecheck_server_info", "Always 1. It has the name by which reports call a server.", []string{"trace", "group", "server", "name"}, nil)
	leaderDesc       = prometheus.NewDesc("tracecheck_leader", "1 for the server that leads, 0 for the others.", []string{"trace", "group", "server"}, nil)
	awayDesc         = prometheus.NewDesc("tracecheck_member_away", "1 for a member that takes no part, and that no line has removed.", []string{"trace", "group", "name", "kind"}, nil)
	spareDesc        = prometheus.NewDesc("tracecheck_spare_members", "How many more members may fail, taking all for voters unless a line says otherwise; below 0 if the majority is gone.", []string{"trace", "group"}, nil)
	healthDesc       = prometheus.NewDesc("tracecheck_health", "1 for the word that says whether the cluster works, and 0 for the other three.", []string{"trace", "group", "health"}, nil)
	rivalsDesc       = prometheus.NewDesc("tracecheck_rival_leaders", "How many servers lead at the same time; 0 unless there are several.", []string{"trace", "group"}, nil)
	fullDesc         = prometheus.NewDesc("tracecheck_database_full", "1 if a database has reached its quota, and no line has cleared that alarm.", []string{"trace", "group"}, nil)
	changesDesc      = prometheus.NewDesc("tracecheck_leader_changes_total", "Elections that were won after the first one.", []string{"trace", "group"}, nil)
	leaderlessDesc   = prometheus.NewDesc("tracecheck_leaderless_seconds", "How long a group has been without a leader; 0 while it has one.", []string{"trace", "group"}, nil)
	outagesDesc      = prometheus.NewDesc("tracecheck_leaderless_seconds_total", "Time between the loss of a leader and the next one, by the times of the lines.", []string{"trace", "group"}, nil)
	incidentsDesc    = prometheus.NewDesc("tracecheck_incidents_total", "Incidents that were understood, by kind.", []string{"trace", "kind"}, nil)
	accidentsDesc    = prometheus.NewDesc("tracecheck_accidents_total", "Incidents after which data may be gone, by kind.", []string{"trace", "kind"}, nil)
	silentDesc       = prometheus.NewDesc("tracecheck_silent_seconds", "How long no log of a trace has had a line.", []string{"trace"}, nil)
	silenceDesc      = prometheus.NewDesc("tracecheck_silence_limit_seconds", "After how long a silence is unusual for a trace.", []string{"trace"}, nil)
	uncheckedDesc    = prometheus.NewDesc("tracecheck_not_checked", "1 while a log cannot be read, or too few of its lines are understood.", []string{"trace"}, nil)
	tracesDesc       = prometheus.NewDesc("tracecheck_traces", "Traces that are being checked.", nil, nil)
	recordsDesc      = prometheus.NewDesc("tracecheck_lost_records", "Records that Kafka has lost, by whether they were committed: yes, maybe or no.", []string{"trace", "committed"}, nil)
	uncleanDesc      = prometheus.NewDesc("tracecheck_unclean_elections_total", "Unclean elections of Kafka's partitions.", []string{"trace"}, nil)
	atRiskDesc       = prometheus.NewDesc("tracecheck_partitions_at_risk", "Unclean elections after which a broker that is away may hold the only copy of committed records.", []string{"trace"}, nil)
	warningsDesc     = prometheus.NewDesc("tracecheck_unexplained_total", "Different warnings and errors that nothing accounts for.", []string{"trace"}, nil)
	lateDesc         = prometheus.NewDesc("tracecheck_late_lines_total", "Lines that arrived after younger lines of other servers were checked.", []string{"trace"}, nil)
)

// Describe implements [prometheus.Collector]. It describes nothing, because one metric comes with and without a server.
func (s *Server) Describe(chan<- *prometheus.Desc) {}

// Collect implements [prometheus.Collector].
func (s *Server) Collect(to chan<- prometheus.Metric) {
	seen := map[string]bool{} // a file that is given twice appears once
	s.mu.Lock()
	traces, unchecked := slices.Clone(s.traces), maps.Clone(s.unchecked)
	s.mu.Unlock()
	to <- prometheus.MustNewConstMetric(tracesDesc, prometheus.GaugeValue, float64(len(traces)))
	for _, m := range traces {
		m.asked.Store(true) // so that all answer at the same time
	}
	waited, cancel := context.WithTimeout(context.Background(), snapshotTimeout)
	defer cancel()
	for _, m := range traces {
		select {
		case <-m.fresh:
		case <-waited.Done():
		}
		if now := m.now.Load(); now != nil && seen[now.trace] {
			continue
		} else if now != nil {
			seen[now.trace] = true
		}
		m.collect(to)
	}
	for log, is := range unchecked {
		if !seen[log] {
			to <- prometheus.MustNewConstMetric(uncheckedDesc, prometheus.GaugeValue, oneIf(is), log)
		}
	}
}

// snapshotTimeout is how long a scrape waits for a new snapshot. A check that is blocked on its next record sends
// none.
const snapshotTimeout = 300 * time.Millisecond

func (m *Trace) collect(to chan<- prometheus.Metric) {
	now := m.now.Load()
	if now == nil {
		return // nothing was read yet
	}
	counter := func(d *prometheus.Desc, v uint64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(v), append([]string{now.trace}, labels...)...)
	}
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, append([]string{now.trace}, labels...)...)
	}
	counter(linesDesc, now.checked, "checked")
	counter(linesDesc, now.ignored, "ignored")
	counter(linesDesc, now.unrecognised, "unrecognised")
	counter(linesDesc, now.damaged, "damaged")
	var lost, doubtful uint64
	for _, b := range now.broken {
		if b.rule == adapters.RecordsMissing {
			lost = b.sure
		}
		if b.rule.Quality() {
			counter(qualityDesc, b.sure, b.rule.ID)
			continue
		}
		doubtful += b.open
		gauge(waitingDesc, 0, b.rule.ID)
		if b.sure > 0 {
			counter(violationsDesc, b.sure, b.rule.ID)
		}
		if b.open > 0 {
			counter(openDesc, b.open, b.rule.ID)
		}
	}
	gauge(groupsDesc, float64(now.groups))
	gauge(lastDesc, float64(now.read.UnixMilli())/1000)
	gauge(leftDesc, float64(now.left))
	counter(lostDesc, lost)
	counter(doubtfulDesc, doubtful)
	now.collectLogs(to)
	now.collectLeaders(gauge, to)
	now.collectStates(gauge)
	counter(lateDesc, now.late)
	for kind, n := range now.incidents {
		counter(incidentsDesc, n, kind)
	}
	now.collectCondition(gauge, counter)
	for _, s := range now.servers {
		gauge(nameDesc, 1, s.group, s.server, s.name)
		if s.state.Has&spec.HasTerm != 0 {
			gauge(termDesc, float64(s.state.CurrentTerm), s.group, s.server)
		}
		if s.state.Has&spec.HasCommit != 0 {
			gauge(commitDesc, float64(s.state.CommitIndex), s.group, s.server)
		}
	}
}

func (s *Snapshot) collectCondition(gauge func(*prometheus.Desc, float64, ...string), counter func(*prometheus.Desc, uint64, ...string)) {
	gauge(uncheckedDesc, oneIf(s.unchecked > 0))
	if c := s.quietest; c != nil {
		gauge(silentDesc, time.Since(c.LastLine).Seconds())
		gauge(silenceDesc, c.SilenceLimit.Seconds())
	}
	counter(warningsDesc, s.warnings)
	for kind, n := range s.accidents {
		counter(accidentsDesc, n, kind)
	}
	if d := s.data; s.withData > 0 {
		gauge(recordsDesc, float64(d.Committed), "yes")
		gauge(recordsDesc, float64(d.Doubtful), "maybe")
		gauge(recordsDesc, float64(d.Uncommitted), "no")
		counter(uncleanDesc, d.Unclean)
		gauge(atRiskDesc, float64(d.AtRisk))
	}
}

// collectLogs sends the series of single logs. Those of a followed file have its name as their trace.
func (s *Snapshot) collectLogs(to chan<- prometheus.Metric) {
	last := map[string]time.Time{} // a server may have several logs
	for _, l := range s.logs {
		if l.Server != "" && l.LastLine.After(last[l.Server]) {
			last[l.Server] = l.LastLine
		}
		if l.File != "" {
			to <- prometheus.MustNewConstMetric(lagDesc, prometheus.GaugeValue, float64(l.Health.Behind), report.Plain(l.File))
			to <- prometheus.MustNewConstMetric(unreadableDesc, prometheus.GaugeValue, oneIf(l.Health.Barred), report.Plain(l.File))
		}
	}
	for server, at := range last {
		to <- prometheus.MustNewConstMetric(lastOfServerDesc, prometheus.GaugeValue, float64(at.UnixMilli())/1000, s.trace, report.Plain(server))
	}
}

func (s *Snapshot) collectLeaders(gauge func(*prometheus.Desc, float64, ...string), to chan<- prometheus.Metric) {
	leaders := map[string]string{}
	for _, l := range s.leaders {
		leaders[l.group] = l.leader
		without := 0.0
		if l.leader == "" {
			without = time.Since(l.Since).Seconds()
		} else {
			gauge(leaderDesc, 1, l.group, l.leader)
		}
		gauge(leaderlessDesc, without, l.group)
		to <- prometheus.MustNewConstMetric(changesDesc, prometheus.CounterValue, float64(l.Changes), s.trace, l.group)
		to <- prometheus.MustNewConstMetric(outagesDesc, prometheus.CounterValue, l.Leaderless.Seconds(), s.trace, l.group)
	}
	for _, server := range s.servers {
		if leader, known := leaders[server.group]; known && leader != server.server {
			gauge(leaderDesc, 0, server.group, server.server)
		}
	}
}

func (s *Snapshot) collectStates(gauge func(*prometheus.Desc, float64, ...string)) {
	for _, state := range s.states {
		for _, a := range state.Away {
			gauge(awayDesc, 1, state.group, report.Plain(a.Server), string(a.Kind))
		}
		for _, x := range state.Adrift {
			if !x.Removed {
				gauge(awayDesc, 1, state.group, report.Plain(x.Server), string(x.Stance))
			}
		}
		gauge(rivalsDesc, float64(len(state.Rivals)), state.group)
		gauge(fullDesc, oneIf(state.Full), state.group)
	}
	for _, h := range s.healths {
		for _, word := range health.WorstFirst {
			gauge(healthDesc, oneIf(word == h.Word()), h.group, string(word))
		}
		collectPartitions(h.Census(), gauge)
		if h.Health != nil && h.Weakest().Counted > 0 {
			gauge(spareDesc, float64(h.Weakest().Spare), h.group)
		}
	}
}

func oneIf(is bool) float64 {
	if is {
		return 1
	}
	return 0
}
