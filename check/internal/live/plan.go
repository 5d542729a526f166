package live

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/spec"
)

// Live logs form clusters by the rules for files, which are applied again whenever a log shows a new name. While the logs
// of a cluster still keep all their lines, the cluster simply begins again, and knows all that files would show. After
// that it can only gain logs.

// nameOf returns the name to assume for the server of a log.
func (c *liveCheck) nameOf(g *liveLog) string {
	if given := c.givenName(g); given != "" || g.prefix != "" {
		return cmp.Or(given, g.prefix)
	}
	if g.before != nil {
		return g.before.name
	}
	namesake := func(f *feed) bool { return f != g.feed && roster.Base(f.Name) == roster.Base(g.feed.Name) }
	return roster.NameOf(g.feed.Name, !slices.ContainsFunc(c.feeds, namesake))
}

// givenName returns the name that the user has given to the server of a log, or "".
func (c *liveCheck) givenName(g *liveLog) string { return c.Servers[cmp.Or(g.prefix, g.feed.Name)] }

// plan puts the logs into clusters. A new log first waits for the others, unless this is the last plan.
func (c *liveCheck) plan(last bool) error {
	var logs []*liveLog
	due := last
	for _, g := range c.logs {
		if g.preview != nil {
			logs = append(logs, g)
			due = due || !g.planned && c.now-g.began >= hold/2
		}
	}
	waiting := slices.ContainsFunc(logs, func(g *liveLog) bool { return !g.planned })
	if !due && (waiting || knowledgeOf(logs) == c.knowledge) {
		return nil
	}
	// The name of a trace is a label of its metrics, so it must not depend on which file was read first.
	slices.SortStableFunc(logs, func(a, b *liveLog) int { return slices.Index(c.feeds, a.feed) - slices.Index(c.feeds, b.feed) })
	sets := c.clusters(logs)
	c.dissolveMistaken(sets)
	for _, set := range sets {
		if err := c.unite(set, last); err != nil {
			return err
		}
	}
	for _, g := range logs {
		if last || c.now-g.began >= hold/2 {
			if err := c.leaveAlone(g); err != nil {
				return err
			}
		}
	}
	c.knowledge = knowledgeOf(logs)
	return nil
}

// knowledgeOf changes whenever the surveys have learned something that may change the clusters. The text of the lines
// can only link logs, so it matters no more once they are all one cluster.
func knowledgeOf(logs []*liveLog) (sum int) {
	apart := slices.ContainsFunc(logs, func(g *liveLog) bool { return g.cluster == nil || g.cluster != logs[0].cluster })
	for _, g := range logs {
		p := g.preview
		sum += 1 + len(g.head) + len(p.Acting) + len(p.Successors) + len(p.Known) + len(p.Ties)
		if apart {
			sum += len(p.Head)
		}
	}
	return sum
}

// dissolveMistaken ends the clusters whose logs have turned out not to belong together, as long as they can begin again.
func (c *liveCheck) dissolveMistaken(sets [][]liveServer) {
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
		g.cluster, g.planned = nil, false
		g.waiting, g.backlog = nil, 0
	}
}

// liveServer is the logs of one server.
type liveServer struct {
	*roster.Log
	logs []*liveLog
}

// clusters returns the servers of each cluster.
func (c *liveCheck) clusters(logs []*liveLog) (sets [][]liveServer) {
	c.christen(logs)
	var named, others []*roster.Log
	logOf := map[*roster.FileSurvey]*liveLog{}
	var series []*roster.Log
	for _, files := range inSeries(logs) {
		var previews []*roster.FileSurvey
		given := ""
		for _, g := range files {
			previews, logOf[g.preview] = append(previews, g.preview), g
			given = cmp.Or(given, c.givenName(g))
		}
		l := roster.NewLog(files[0].name, previews)
		l.Given = given
		if len(files) > 1 {
			series = append(series, l)
		}
		if given != "" || len(c.Servers) > 0 && files[0].prefix == "" {
			named = append(named, l)
		} else {
			others = append(others, l)
		}
	}
	found, apart := roster.Clusters(roster.SideBySide(named), true)
	stems := splitByStem(roster.SideBySide(others), logOf)
	for _, some := range stems {
		more, why := roster.Clusters(some, false)
		found, apart = append(found, more...), cmp.Or(apart, why)
	}
	if len(stems) > 1 {
		apart = fmt.Sprintf("the prefixes %s and %s seem to be from different clusters", stems[0][0].Oldest.Path, stems[1][0].Oldest.Path)
	}
	clusterOf := roster.ByLog(found)
	for _, l := range series { // one server's files are one trace even without the others
		if clusterOf[l.Oldest] == nil && roster.Unfit(l) == "" {
			found = append(found, []*roster.Log{l})
		}
	}
	if apart != c.apart {
		c.apart, c.apartSince = apart, c.now
	}
	for _, cluster := range found {
		var set []liveServer
		for _, l := range cluster {
			s := liveServer{Log: l}
			for _, file := range l.Files {
				s.logs = append(s.logs, logOf[file])
			}
			set = append(set, s)
		}
		sets = append(sets, set)
	}
	return sets
}

// sayApart says once why the logs are not all one cluster.
func (c *liveCheck) sayApart() {
	why := c.apart
	if why == c.saidApart || why == "" || c.Apart == nil {
		return
	}
	c.saidApart = why
	if slices.ContainsFunc(c.logs, func(g *liveLog) bool { return g.prefix != "" }) {
		why = strings.ReplaceAll(why, "NAME=FILE", "NAME=PREFIX")
	}
	c.Apart(why)
}

// christen names the servers of a joined pipe whose lines do not. A server takes the words of its prefix by which another
// log knows it: n2 for raft-n2-1.
func (c *liveCheck) christen(logs []*liveLog) {
	for _, g := range logs {
		l := roster.NewLog(g.name, []*roster.FileSurvey{g.preview})
		own := l.Survey.Self()
		nameless := l.NamedByFile() && len(own.Ids)+len(own.Names) == 0
		if g.prefix == "" || g.name != g.prefix || c.givenName(g) != "" || g.cluster != nil && !g.whole() || !nameless {
			continue
		}
		for _, name := range wordsOf(g.prefix) {
			if slices.ContainsFunc(logs, func(other *liveLog) bool { return other != g && other.preview.Known[name] }) {
				if name != g.name {
					g.name = name
					g.startSurvey(g.preview.Adapter)
				}
				break
			}
		}
	}
}

// wordsOf returns the runs of words in a prefix that may name a server, the longest first. If the prefix has a digit,
// they have one too.
func wordsOf(prefix string) (runs []string) {
	const digits = "0123456789"
	edge := func(i int) bool { return i < 0 || i == len(prefix) || strings.ContainsRune("-_./", rune(prefix[i])) }
	for size := len(prefix); size > 0; size-- {
		for i := 0; i+size <= len(prefix); i++ {
			run := prefix[i : i+size]
			if edge(i-1) && edge(i+size) && strings.ContainsAny(run, digits) == strings.ContainsAny(prefix, digits) {
				runs = append(runs, run)
			}
		}
	}
	return runs
}

// splitByStem keeps christened logs apart whose prefixes differ by more than the names of their servers, as [roster.byPrefix]
// does for the others: east-n1 is no peer of west-n2. A log whose prefix lacks its name goes with the first one.
func splitByStem(logs []*roster.Log, logOf map[*roster.FileSurvey]*liveLog) [][]*roster.Log {
	christened := func(l *roster.Log) bool {
		g := logOf[l.Oldest]
		return g.prefix != "" && g.name != g.prefix
	}
	stem := func(l *roster.Log) string {
		g := logOf[l.Oldest]
		for _, name := range wordsOf(g.prefix) {
			if christened(l) && name == g.name || l.HasOwnName(name) {
				return strings.Replace(g.prefix, name, "*", 1)
			}
		}
		return ""
	}
	first := slices.IndexFunc(logs, christened)
	return roster.SplitBy(logs, func(i int) string {
		if first < 0 {
			return ""
		}
		return cmp.Or(stem(logs[i]), stem(logs[first]))
	})
}

// rosterOf describes who is who in a cluster. The lines so far must be checked again if that changes.
func rosterOf(set []liveServer) string {
	var servers []string
	for _, s := range set {
		servers = append(servers, fmt.Sprint(s.Server, s.Paths, len(s.Survey.Ties), min(len(s.logs[0].head), decode.SniffLines)/8))
	}
	slices.Sort(servers)
	return strings.Join(servers, " ")
}

// unite makes one trace of the logs of a cluster.
func (c *liveCheck) unite(set []liveServer, last bool) error {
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
		c.enlarge(running, set)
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
	cluster := &liveCluster{Merge: merge.NewGrowing(groups)}
	var servers []*roster.Log
	var logs []*liveLog
	for _, s := range set {
		servers, logs = append(servers, s.Log), append(logs, s.logs...)
	}
	roster.TieNames(groups, servers)
	for _, s := range set {
		q := cluster.addServer(s.Log, adapter, groups, s.logs[0].head)
		for _, g := range s.logs {
			cluster.addLog(q, g)
		}
	}
	cluster.roster = rosterOf(set)
	cluster.id = fmt.Sprintf("%x", sha256.Sum256([]byte(absolute(logs[0].feed.Path)+cluster.roster)))[:8]
	if c.Store != nil {
		if _, err := c.Store.LoadCluster(cluster.id, given); err != nil {
			return err
		}
	}
	trace := drive.Over(cluster.Merge, roster.TitleOf(roster.Titles(servers)), groups, adapter)
	t := c.begin(drive.NewDriver(trace, c.Options), nil, nil)
	t.merged = cluster
	for _, g := range logs {
		c.join(t, g)
	}
	return nil
}

// enlarge adds the new logs of a cluster to its trace.
func (c *liveCheck) enlarge(t *liveTrace, set []liveServer) {
	cluster := t.merged
	for _, s := range set {
		var q *queue
		for _, g := range s.logs {
			if g.cluster == t {
				q = g.queue
			}
		}
		for _, g := range s.logs {
			full := !cluster.HasRoom(len(g.feed.older) + 1)
			if g.cluster != nil || full || q == nil && cluster.Has(s.Server) {
				if g.cluster != t {
					c.apart = fmt.Sprintf("%s showed too late that it belongs to %s; check the finished files", g.title(), t.Report.Trace)
				}
				continue
			}
			if q == nil {
				s.TieOwnNames(t.Report.Groups, s.Survey.Told)
				q = cluster.addServer(s.Log, drive.AdapterOf(t.Trace()), t.Report.Groups, g.head)
			}
			cluster.addLog(q, g)
			c.join(t, g)
		}
	}
	t.Report.Trace, t.Report.Files, t.Report.Folder = roster.TitleOf(roster.Titles(cluster.Logs())), cluster.Describe(), cluster.Folder()
}

// join gives a cluster the lines that a log has kept. If older ones are gone, the log's own trace goes on beside the
// cluster, because it remembers them.
func (c *liveCheck) join(t *liveTrace, g *liveLog) {
	g.cluster, g.planned = t, true
	t.logs = append(t.logs, g)
	for _, line := range g.kept {
		g.wait(line)
	}
	if g.whole() && g.alone != nil {
		c.drop(g.alone)
		g.alone, g.aloneHas = nil, 0
	}
	if !g.whole() {
		c.note(fmt.Sprintf("%s: its first %d lines were not compared with the other logs; check the finished files", g.title(), g.dropped))
	}
	t.Skip(g.dropped, "read before the log joined its cluster", t.merged.FirstLine(g.number))
}
