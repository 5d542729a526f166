package live

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/spec"
)

// Live logs form clusters by the rules for files, which are applied again whenever a log shows a new name. While the logs
// of a cluster still keep all their lines, the cluster simply begins again, and knows all that files would show. After
// that it can only gain logs.

// givenName returns the name that the user has given to the server of a log, or "".
func (c *liveCheck) givenName(g *liveLog) string { return c.Servers[cmp.Or(g.prefix, g.feed.Name)] }

// statedCluster returns the cluster that the user has given a log to, or "".
func (c *liveCheck) statedCluster(g *liveLog) string {
	switch stated := roster.Stated(c.Clusters); {
	case len(stated) > 0:
		return stated[stated.KeyOfLog(g.survey, func(path string) string { return path })]
	case c.givenName(g) != "" || len(c.Servers) > 0 && g.prefix == "":
		return roster.AllOne
	}
	return ""
}

// plan puts the logs into clusters. A new log first waits for the others, unless this is the last plan.
func (c *liveCheck) plan(last bool) error {
	var logs []*liveLog
	due := last
	for _, g := range c.logs {
		if g.survey != nil {
			logs = append(logs, g)
			due = due || !g.planned && c.now-g.began >= hold/2
		}
	}
	waiting := slices.ContainsFunc(logs, func(g *liveLog) bool { return !g.planned })
	if !due && (waiting || surveyVersion(logs) == c.planVersion) {
		return nil
	}
	// The name of a trace is a label of its metrics, so it must not depend on which file was read first.
	slices.SortStableFunc(logs, func(a, b *liveLog) int { return slices.Index(c.feeds, a.feed) - slices.Index(c.feeds, b.feed) })
	for _, t := range c.traces {
		c.renewRoster(t)
	}
	sets := c.clusters(logs)
	c.dissolveMismatched(sets)
	for _, set := range sets {
		if err := c.formCluster(set, last); err != nil {
			return err
		}
		updateClocks(set)
	}
	for _, g := range logs {
		if g.isCopy && g.whole() && g.cluster == nil { // it is looked at again when it grows
			g.planned = true
			c.dropAlone(g)
		} else if last || c.now-g.began >= hold/2 {
			if err := c.checkAlone(g); err != nil {
				return err
			}
		}
	}
	for _, t := range c.traces {
		t.passOnRoster()
	}
	c.planVersion = surveyVersion(logs)
	return nil
}

// surveyVersion changes whenever the surveys have learned something that may change the clusters. The text of the lines
// can only link logs, so it matters no more once they are all one cluster.
func surveyVersion(logs []*liveLog) (sum int) {
	apart := slices.ContainsFunc(logs, func(g *liveLog) bool { return g.cluster == nil || g.cluster != logs[0].cluster })
	for _, g := range logs {
		sum += 1 + len(g.head) + g.survey.Knowledge(apart)
		if g.isCopy {
			sum += g.seen
		}
	}
	return sum
}

// dissolveMismatched ends the clusters whose logs have turned out not to belong together, as long as they can begin again.
func (c *liveCheck) dissolveMismatched(sets [][]liveServer) {
	setOf := map[*liveLog]int{}
	for i, set := range sets {
		for _, s := range set {
			for _, g := range s.logs {
				setOf[g] = i + 1
			}
		}
	}
	for _, t := range slices.Clone(c.traces) {
		stranger := func(g *liveLog) bool { return setOf[g] == 0 || setOf[g] != setOf[t.logs[0]] }
		if t.merged != nil && t.canBeginAgain() && slices.ContainsFunc(t.logs, stranger) {
			c.dissolve(t)
		}
	}
}

// canBeginAgain reports whether all lines of a trace are still kept.
func (t *liveTrace) canBeginAgain() bool {
	return !slices.ContainsFunc(t.logs, func(g *liveLog) bool { return !g.whole() })
}

// dissolve ends a cluster without a result, and frees its logs.
func (c *liveCheck) dissolve(t *liveTrace) {
	c.drop(t)
	for _, g := range t.logs {
		g.cluster, g.planned, g.copied = nil, false, 0
		g.waiting = fifo{}
	}
}

// liveServer is the logs of one server.
type liveServer struct {
	*roster.Server
	logs []*liveLog
}

// clusters returns the servers of each cluster. A single log is none, but one server's files are even without the others.
func (c *liveCheck) clusters(logs []*liveLog) (sets [][]liveServer) {
	var surveys []*roster.Log
	logOf := map[*roster.Log]*liveLog{}
	for _, g := range logs {
		logOf[g.survey], g.survey.Given, g.survey.Stated = g, c.givenName(g), c.statedCluster(g)
		g.survey.Voters = c.Voters
		surveys = append(surveys, g.survey)
	}
	r := roster.Group(surveys)
	if r.Apart != c.apart {
		c.apart, c.apartSince = r.Apart, c.now
	}
	for _, g := range logs {
		g.isCopy = slices.Contains(r.Copies, g.survey)
	}
	for _, cluster := range r.Clusters {
		var set []liveServer
		for _, s := range cluster.Servers {
			server := liveServer{Server: s}
			for _, l := range s.Logs {
				server.logs, logOf[l].sorted = append(server.logs, logOf[l]), &cluster
			}
			set = append(set, server)
		}
		if len(set) > 1 || len(set[0].logs) > 1 {
			sets = append(sets, set)
		}
	}
	return sets
}

// reportApart says once why the logs are not all one cluster.
func (c *liveCheck) reportApart() {
	why := c.apart
	if why == c.reportedApart || why == "" || c.Apart == nil {
		return
	}
	c.reportedApart = why
	if slices.ContainsFunc(c.logs, func(g *liveLog) bool { return g.prefix != "" }) {
		why = strings.ReplaceAll(why, "NAME=FILE", "NAME=PREFIX")
	}
	c.Apart(why)
}

// rosterOf describes who is who in a cluster. The lines so far must be checked again if that changes.
func rosterOf(set []liveServer) string {
	var servers []string
	for _, s := range set {
		servers = append(servers, fmt.Sprint(s.Signature(), min(len(s.logs[0].head), decode.SniffLines)/8))
	}
	slices.Sort(servers)
	return strings.Join(servers, " ")
}

// formCluster makes one trace of the logs of a cluster.
func (c *liveCheck) formCluster(set []liveServer, last bool) error {
	var running *liveTrace // a cluster that cannot begin again
	var earlier []*liveTrace
	for _, s := range set {
		for _, g := range s.logs {
			switch t := g.cluster; {
			case t == nil || slices.Contains(earlier, t):
			case !t.canBeginAgain():
				running = cmp.Or(running, t)
			default:
				earlier = append(earlier, t)
			}
		}
	}
	if running == nil && len(earlier) == 1 {
		was := earlier[0].merged
		disordered := last && (was.Progress().Late > 0 || was.Progress().Undated)
		if was.roster == rosterOf(set) && !disordered {
			return nil
		}
	}
	for _, t := range earlier {
		c.dissolve(t)
	}
	if running != nil {
		c.addToCluster(running, set)
		return nil
	}
	return c.beginCluster(set)
}

func (c *liveCheck) beginCluster(set []liveServer) error {
	given, err := c.choice()
	if err != nil {
		return err
	}
	adapter := cmp.Or(given, set[0].logs[0].adapter)
	groups := &spec.Groups{}
	cluster := &liveCluster{Live: merge.NewLive(groups)}
	var servers []*roster.Server
	var logs []*liveLog
	for _, s := range set {
		servers, logs = append(servers, s.Server), append(logs, s.logs...)
	}
	roster.TieNames(groups, servers, true)
	for _, s := range set {
		q := cluster.addServer(s.Server, adapter, groups, s.logs[0].head)
		for i, g := range s.logs {
			cluster.addLog(q, g, s.Heading(i))
		}
	}
	cluster.roster = rosterOf(set)
	cluster.id = fmt.Sprintf("%x", sha256.Sum256([]byte(logname.Absolute(logs[0].feed.Path)+cluster.roster)))[:8]
	if c.Store != nil {
		if _, err := c.Store.LoadCluster(cluster.id, given); err != nil {
			return err
		}
	}
	trace := drive.Merged(cluster.Merge, roster.Title(servers), groups, adapter)
	t := c.begin(trace, adapter, nil, nil)
	t.merged = cluster
	for _, g := range logs {
		c.join(t, g)
	}
	return nil
}

// addToCluster adds the new logs of a cluster to its trace.
func (c *liveCheck) addToCluster(t *liveTrace, set []liveServer) {
	cluster := t.merged
	servers := len(cluster.Servers())
	for _, s := range set {
		var q *queue
		for _, g := range s.logs {
			if g.cluster == t {
				q = g.queue
			}
		}
		for i, g := range s.logs {
			full := !cluster.HasRoom(len(g.feed.older) + 1)
			if g.cluster != nil || full || s.isTooLate(i, q) || q == nil && cluster.Has(s.Name) {
				if g.cluster != t {
					c.apart = fmt.Sprintf("%s showed too late that it belongs to %s; check the finished files", g.title(), t.Report.Trace)
					g.tooLate = c.apart
				}
				continue
			}
			if q == nil {
				roster.TieNames(t.Report.Groups, []*roster.Server{s.Server}, true)
				q = cluster.addServer(s.Server, t.adapter, t.Report.Groups, g.head)
			}
			g.copied = q.linesCopiedBy(g)
			cluster.addLog(q, g, s.Heading(i))
			c.join(t, g)
		}
	}
	if len(cluster.Servers()) > servers { // otherwise it keeps its name, which is a label of its metrics and alerts
		t.Report.Trace = roster.Title(cluster.Servers())
	}
	t.Report.Files, t.Report.Folder = cluster.Describe(), cluster.Folder()
}

// isTooLate reports whether a running cluster is past the beginning of one of the server's logs, and cannot tell which of its
// lines are new. The server would seem to go back to an old state.
func (s liveServer) isTooLate(log int, q *queue) bool {
	g := s.logs[log]
	switch {
	case q == nil, q.linesCopiedBy(g) > 0:
		return false
	case s.Overlaps():
		return !q.isBefore(g)
	}
	return !s.SideBySide() && slices.ContainsFunc(s.logs[log+1:], func(later *liveLog) bool { return later.queue == q && later.cluster != nil })
}

// join gives a cluster the lines that a log has kept. If older ones are gone, the log's own trace goes on beside the
// cluster, because it remembers them.
func (c *liveCheck) join(t *liveTrace, g *liveLog) {
	g.cluster, g.planned = t, true
	t.logs = append(t.logs, g)
	for i := range g.kept {
		g.waiting.push(g.kept[i])
	}
	if g.whole() {
		c.dropAlone(g)
	}
	if !g.whole() {
		c.note(fmt.Sprintf("%s: its first %d lines were not compared with the other logs; check the finished files", g.title(), g.dropped))
	}
	t.lacksLines = t.lacksLines || !g.whole()
	t.Skip(g.dropped, "read before the log joined its cluster", t.merged.FirstLine(g.number))
}

// dropAlone ends the trace that checks a log by itself, if there is one.
func (c *liveCheck) dropAlone(g *liveLog) {
	if g.alone != nil {
		c.drop(g.alone)
		g.alone, g.aloneHas = nil, 0
	}
}

// updateClocks tells a cluster that cannot begin again what is known of its clocks by now.
func updateClocks(set []liveServer) {
	for _, s := range set {
		if g := s.logs[0]; g.cluster != nil {
			g.cluster.merged.Update(g.queue.server, s.Server)
		}
	}
}
