package status

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/report"
)

// An answer is where one member's answer stands.
type answer struct {
	at      report.Position
	call    int    // the run of etcdctl
	url     string // of the endpoint; empty if not shown
	id      string // of the member, in hex; empty if not shown
	cluster string // likewise
}

// An endpoint is a row of `endpoint status`.
type endpoint struct {
	answer
	version       string
	leads         bool
	term, applied uint64
	revision      uint64 // 0 in a table, which does not show it
	errors        string
}

// A hash is a row of `endpoint hashkv`.
type hash struct {
	answer
	sum       uint64
	revision  uint64 // up to which it has hashed; 0 if not shown
	current   uint64 // the member's latest revision; 0 if not shown
	compacted string // the revision from which it has hashed; empty if not shown
}

// A memberList is the output of `member list`.
type memberList struct {
	answer
	members []member
}

type member struct {
	id, name       string
	peers, clients []string
	learner        bool
}

func (p *parser) answer(url string, header gjson.Result) answer {
	return answer{at: p.at, call: p.calls, url: url, id: hexID(header.Get("member_id")), cluster: hexID(header.Get("cluster_id"))}
}

// hexID writes an id as the tables do. With --hex it is a text already.
func hexID(id gjson.Result) string {
	const longestHex = 16
	if !id.Exists() || id.Type == gjson.String && len(id.Str) <= longestHex {
		return id.Str
	}
	return strconv.FormatUint(id.Uint(), 16)
}

func texts(array gjson.Result) (all []string) {
	for _, v := range array.Array() {
		all = append(all, v.Str)
	}
	return all
}

func (p *parser) statusJSON(e gjson.Result) {
	s := e.Get("Status")
	a := p.answer(e.Get("Endpoint").Str, s.Get("header"))
	p.statuses = append(p.statuses, endpoint{
		answer: a, version: s.Get("version").Str, leads: hexID(s.Get("leader")) == a.id,
		term: s.Get("raftTerm").Uint(), applied: s.Get("raftAppliedIndex").Uint(), revision: s.Get("header.revision").Uint(),
		errors: strings.Join(texts(s.Get("errors")), ", "),
	})
}

func (p *parser) hashJSON(e gjson.Result) {
	h := e.Get("HashKV")
	p.hashes = append(p.hashes, hash{
		answer: p.answer(e.Get("Endpoint").Str, h.Get("header")), sum: h.Get("hash").Uint(), current: h.Get("header.revision").Uint(),
		revision:  cmp.Or(h.Get("hash_revision").Uint(), p.revision),
		compacted: strconv.FormatInt(max(h.Get("compact_revision").Int(), 0), 10), // -1 or 0 before the first compaction
	})
}

func (p *parser) membersJSON(value gjson.Result) {
	l := memberList{answer: p.answer("", value.Get("header"))}
	for _, m := range value.Get("members").Array() {
		l.members = append(l.members, member{
			hexID(m.Get("ID")), m.Get("name").Str, texts(m.Get("peerURLs")), texts(m.Get("clientURLs")), m.Get("isLearner").Bool(),
		})
	}
	p.lists = append(p.lists, l)
}

var (
	revisionFlag = regexp.MustCompile(`--rev[= ]+(\d+)`)
	memberID     = regexp.MustCompile(`^[0-9a-f]{1,16}$`)
	address      = regexp.MustCompile(`^(\w+://)?([\w-]*[a-z.][\w.-]*|\[[0-9a-f:]+\]):\d{3,5}$`)
	version      = regexp.MustCompile(`^3\.\d+\.\d+`)
	digits       = regexp.MustCompile(`^\d+$`)
)

// line reads a line of a table or of the simple format, or the command above them.
func (p *parser) line(line string) {
	line = strings.ReplaceAll(line, "│", "|")
	wasInRows := p.inRows
	p.inRows = false
	switch {
	case strings.HasPrefix(line, "|"):
		cells := split(strings.TrimSuffix(line[1:], "|"), "|")
		if first := strings.ToUpper(cells[0]); first == "ENDPOINT" || first == "ID" {
			p.columns = split(strings.ToLower(strings.ReplaceAll(strings.Join(cells, "|"), "_", " ")), "|")
			p.calls++
		} else if len(cells) == len(p.columns) {
			p.row(p.columns, cells)
		}
	case strings.Contains(line, "hashkv"):
		p.revision = 0
		if flag := revisionFlag.FindStringSubmatch(line); flag != nil {
			p.revision, _ = strconv.ParseUint(flag[1], 10, 64)
		}
	default:
		cells := split(line+" ", ", ")
		if columns := simpleColumns(cells); columns != nil {
			if !wasInRows || p.repeats(cells[0]) {
				p.calls++
			}
			p.inRows = true
			p.row(columns, cells)
		} else if line != "" && line[0] != '+' {
			p.otherLines++
		}
	}
}

// repeats reports whether the current run has shown an endpoint or member already, so that another run begins.
func (p *parser) repeats(first string) bool {
	seen := func(a answer) bool { return a.call == p.calls && a.url == first }
	listed := func(l memberList) bool {
		return l.call == p.calls && slices.ContainsFunc(l.members, func(m member) bool { return m.id == first })
	}
	return slices.ContainsFunc(p.statuses, func(e endpoint) bool { return seen(e.answer) }) ||
		slices.ContainsFunc(p.hashes, func(h hash) bool { return seen(h.answer) }) || slices.ContainsFunc(p.lists, listed)
}

func split(line, separator string) []string {
	cells := strings.Split(line, separator)
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}
	return cells
}

// simpleColumns names the cells of a row in etcdctl's default format, which has no heading. It returns nil for other lines.
func simpleColumns(cells []string) []string {
	switch n := len(cells); {
	case n >= 5 && memberID.MatchString(cells[0]) && (cells[1] == "started" || cells[1] == "unstarted"):
		return []string{"id", "status", "name", "peer addrs", "client addrs", "is learner"}
	case !address.MatchString(cells[0]):
		return nil
	case (n == 2 || n == 3) && digits.MatchString(cells[1]) && digits.MatchString(cells[n-1]):
		return []string{"endpoint", "hash", "hash revision"}
	case n >= 9 && memberID.MatchString(cells[1]) && version.MatchString(cells[2]):
		// Newer versions have more sizes before the first truth value.
		sizes := slices.IndexFunc(cells, func(cell string) bool { return cell == "true" || cell == "false" }) - 3
		rest := []string{"is leader", "is learner", "raft term", "raft index", "raft applied index", "errors"}
		return slices.Concat([]string{"endpoint", "id", "version"}, make([]string, max(sizes, 0)), rest)
	}
	return nil
}

// row reads a row of any of the three tables.
func (p *parser) row(columns, cells []string) {
	cell := func(name string) string {
		if i := slices.Index(columns, name); i >= 0 && i < len(cells) {
			return cells[i]
		}
		return ""
	}
	count := func(name string) uint64 {
		n, _ := strconv.ParseUint(cell(name), 10, 64) // 0 stands for not shown
		return n
	}
	a := answer{at: p.at, call: p.calls, url: cell("endpoint")}
	switch {
	case cell("hash") != "":
		p.hashes = append(p.hashes, hash{answer: a, sum: count("hash"), revision: cmp.Or(count("hash revision"), p.revision)})
	case cell("raft term") != "":
		a.id = cell("id")
		p.statuses = append(p.statuses, endpoint{
			answer: a, version: cell("version"), leads: cell("is leader") == "true",
			term: count("raft term"), applied: count("raft applied index"), errors: cell("errors"),
		})
	case cell("peer addrs") != "":
		if n := len(p.lists); n == 0 || p.lists[n-1].call != p.calls {
			p.lists = append(p.lists, memberList{answer: a})
		}
		l := &p.lists[len(p.lists)-1]
		l.members = append(l.members, member{
			cell("id"), cell("name"), split(cell("peer addrs"), ","), split(cell("client addrs"), ","), cell("is learner") == "true",
		})
	case len(p.statuses) > 0 && p.statuses[len(p.statuses)-1].call == p.calls: // a long error goes on in the next row
		p.statuses[len(p.statuses)-1].errors += " " + cell("errors")
	}
}
