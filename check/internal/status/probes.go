package status

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file reads `etcdctl endpoint health`, which sends one request through the Raft of each endpoint.

// A probe is the result for one endpoint.
type probe struct {
	answer
	healthy bool
	why     string // the error of one that is not
}

// commits reports whether the proposal was committed. Only then does etcdctl ask for the alarms.
func (p probe) commits() bool { return p.healthy || strings.Contains(p.why, "Alarm(s)") }

var (
	probeLine = regexp.MustCompile(`(\S+) is (?:healthy: successfully committed proposal|unhealthy: (?:failed to commit proposal: )?(.+))`)

	// The result says only that the deadline has passed. The warning of the client above it has the error of the connection.
	clientWarning   = regexp.MustCompile(`"retrying of unary invoker failed","target":"[^"]*/([^"/]+)",.*"error":"(.*)"`)
	failedToConnect = regexp.MustCompile(`connection refused|in TransientFailure$`) // 3.4 may not say why
)

// probeRow reads a line of the default format or a warning of the client, and reports whether it is one.
func (p *parser) probeRow(line string) bool {
	if !strings.Contains(line, "healthy: ") && !strings.Contains(line, "unary invoker") { // the patterns are slow
		return false
	}
	if m := clientWarning.FindStringSubmatch(line); m != nil {
		p.warnings = append(p.warnings, silence{answer: answer{url: m[1]}, why: m[2]})
		return true
	}
	m := probeLine.FindStringSubmatch(line)
	if m == nil || !address.MatchString(m[1]) {
		return false
	}
	p.certain = p.certain || strings.Contains(line, " proposal")
	p.addProbe(m[1], m[2] == "", m[2])
	return true
}

func isProbe(value gjson.Result) bool {
	return value.Get("endpoint").Exists() && value.Get("health").IsBool() && value.Get("took").Exists()
}

func (p *parser) probesJSON(values []gjson.Result) {
	for _, v := range values {
		if isProbe(v) {
			p.addProbe(v.Get("endpoint").Str, v.Get("health").Bool(), v.Get("error").Str)
		} else {
			p.unreadable("an answer of `endpoint health` has no result")
		}
	}
}

func (p *parser) addProbe(url string, healthy bool, why string) {
	p.probes = append(p.probes, probe{answer{at: p.at, call: p.calls, url: url}, healthy, why})
}

// addProbes adds the latest probe of each endpoint to what other commands show of its member.
func (o *Output) addProbes(g *health.Group) {
	var latest []probe
	for _, own := range lists.GroupBy(o.probes, func(p probe) string { return hostOf(p.url) }) {
		latest = append(latest, own[len(own)-1])
	}
	slices.SortFunc(latest, func(a, b probe) int { return strings.Compare(a.url, b.url) }) // etcdctl prints them as they come
	for _, p := range latest {
		name := o.memberAt(p.url)
		if p.commits() {
			g.Claims = append(g.Claims, health.Claim{By: name})
		}
		if g.Member(name) == nil && o.lists == nil { // beside a list, it is another address of a member
			g.Members = append(g.Members, health.Member{Name: name, At: p.at.String()})
		}
		if m := g.Member(name); m != nil {
			o.judgeProbed(m, p, latest)
		}
	}
	allSilent := !slices.ContainsFunc(g.Members, func(m health.Member) bool { return m.Condition != health.Silent })
	if len(latest) > 0 && allSilent {
		g.Troubles = append(g.Troubles, "no endpoint commits a proposal, so the cluster is down or etcdctl does not reach it")
	}
}

// judgeProbed gives a member the condition that its probe shows. all has the latest probe of each endpoint.
func (o *Output) judgeProbed(m *health.Member, p probe, all []probe) {
	warning := o.warningAbout(p)
	// Beside endpoints that refuse the connection, one that takes it and commits nothing lacks a leader. If all only time out, the
	// client may be the one that is cut off.
	isRefused := func(other probe) bool { return failedToConnect.MatchString(o.warningAbout(other)) }
	onlyTimesOut := strings.HasSuffix(warning, "desc = context deadline exceeded") && slices.ContainsFunc(all, isRefused)
	switch {
	case strings.Contains(p.why, "not supported for learner"): // it runs, and takes no proposals
		m.NonVoter, m.Condition = learnerIf(true), cmp.Or(m.Condition, health.Stores)
	case p.healthy && m.Condition != health.Unseen:
	case p.healthy:
		m.Condition = health.Stores
	case p.commits():
		m.Condition, m.Errors = cmp.Or(m.Condition, health.Stores), cmp.Or(m.Errors, p.why)
	case m.Condition == health.Stores: // it has given its status
		m.Condition, m.Why = health.Behind, "commits no proposal: "+p.why
	case m.Condition != health.Unseen:
	case isRefused(p):
		m.Condition, m.Why = health.Silent, "etcdctl could not connect"
	case strings.Contains(p.why+warning, "no leader"), onlyTimesOut && !slices.ContainsFunc(all, probe.commits):
		m.Condition, m.Why = health.Adrift, p.why
	default:
		m.Condition, m.Why = health.Silent, p.why
	}
}

// warningAbout returns the last error that the client has logged for the endpoint of a probe, or "".
func (o *Output) warningAbout(p probe) (why string) {
	for _, w := range o.warnings {
		if w.isAt(p.url) {
			why = w.why
		}
	}
	return why
}

// memberAt returns the name that the member at an endpoint has in the health.
func (o *Output) memberAt(url string) string {
	at := answer{url: url}
	if k := slices.IndexFunc(o.statuses, func(e endpoint) bool { return e.isAt(url) }); k >= 0 {
		return o.name(o.statuses[k].answer)
	}
	for _, l := range o.lists {
		if k := slices.IndexFunc(l.members, func(m member) bool { return slices.ContainsFunc(m.clients, at.isAt) }); k >= 0 {
			return o.memberWithID(l.members[k].id)
		}
	}
	if k := slices.IndexFunc(o.silent, func(s silence) bool { return s.isAt(url) }); k >= 0 {
		return o.silent[k].url
	}
	return url
}

func (o *Output) memberWithID(id string) string {
	if k := slices.IndexFunc(o.statuses, func(e endpoint) bool { return e.id == id }); k >= 0 {
		return o.name(o.statuses[k].answer)
	}
	return o.name(answer{id: id})
}
