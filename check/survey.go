package check

import (
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// survey is what the lines of a log say about who is who: which server wrote them, and which others they name. It takes
// the lines one by one, and can be asked at any time.
type survey struct {
	name       string          // the server to assume if the lines name none
	acting     []string        // the servers that wrote the lines; the log of one server has one at most
	successors []string        // members that took the place of that server, one after the other
	known      map[string]bool // every name of a server in the lines
	ties       []spec.Names    // see [spec.Groups.Ties]
	declared   string          // the cluster as the header declares it; see [adapters.Declaring]
	first      ingest.Stamp    // of the first line that has a time; zero if none has
	last       int64           // the latest time of a line, in ns
	told       bool            // the decoder is told whose log it reads; see [adapters.Member]
	steps      int             // how many lines were actions

	terms termStarts // when it enters its terms

	lines    lines
	groups   *spec.Groups
	action   spec.Action
	stamps   ingest.Stamps
	previous ingest.Stamp // of the last line; zero if it has none
	sure     bool         // first is the time of a line that another with a time follows
	writer   string       // the server of the last action
	wrote    int64        // the time of that action; 0 if it has none
	listed   []int        // by group: how many of its servers are in known
	tied     int          // how many ties of the groups are in ties
}

// unnamed is what a decoder is told to call the server of the lines that name none. No line has that name, whereas a
// line may well have that of the file.
const unnamed = "\x00"

// newSurvey begins the survey of a log. name is the server to assume if the lines name none, and head has the first lines.
func newSurvey(adapter *Choice, name string, head [][]byte) survey {
	s := survey{known: make(map[string]bool), groups: &spec.Groups{}, name: name}
	s.lines = adapter.lines(adapter.New(s.groups))
	_, s.told = s.lines.decoder.(adapters.Member)
	if s.told {
		name = unnamed
	}
	if d, ok := s.lines.decoder.(adapters.Introduced); ok {
		d.Introduce(name, head)
	}
	return s
}

// see takes the next line.
func (s *survey) see(rec *ingest.Record) {
	stamp, dated := s.stamps.Read(rec.Data)
	s.date(stamp, dated)
	a := &s.action
	out := s.lines.decode(rec, a)
	if a.Note.Other != "" {
		s.known[a.Note.Other] = true
	}
	s.collectTies()
	if int(a.Group) < len(s.groups.List) {
		s.collectServers(s.groups.List[a.Group])
	}
	if out.Verdict != adapters.Checked || a.Server == spec.Nil {
		return
	}
	s.steps++
	s.terms.see(a, stamp.Time)
	s.acts(s.groups.List[a.Group].NameOf(a.Server), stamp.Time)
	if d, ok := s.lines.decoder.(adapters.Declaring); ok && s.declared == "" {
		s.declared = d.Declared()
	}
}

// date takes the time of a line. A time among lines without one may be in a banner, and say when the program was built.
func (s *survey) date(stamp ingest.Stamp, dated bool) {
	if !dated {
		s.previous = ingest.Stamp{}
		return
	}
	switch {
	case s.first.Time == 0:
		s.first = stamp
	case !s.sure && s.previous.Time != 0:
		s.first, s.sure = s.previous, true
	}
	s.previous, s.last = stamp, max(s.last, stamp.Time)
}

// end frees the decoder, because a folder may have thousands of logs. The survey takes no more lines.
func (s *survey) end() {
	s.lines = lines{}
	s.groups = nil
}

func (s *survey) collectTies() {
	ties := s.groups.Ties()
	for _, tie := range ties[s.tied:] {
		if tie.Log == unnamed {
			tie.Log = s.name
		}
		s.ties = append(s.ties, tie)
		for _, name := range namesIn(tie) {
			s.known[name] = true
		}
	}
	s.tied = len(ties)
}

func (s *survey) collectServers(g *spec.Group) {
	for int(g.Index) >= len(s.listed) {
		s.listed = append(s.listed, 0)
	}
	for id := s.listed[g.Index] + 1; id <= g.Servers(); id++ {
		if name := g.NameOf(spec.ID(id)); name != unnamed {
			s.known[name] = true
		}
	}
	s.listed[g.Index] = g.Servers()
}

// namesIn returns the names of a tie by which other servers may call its server.
func namesIn(tie spec.Names) []string {
	return slices.DeleteFunc([]string{tie.ID, tie.Name, tie.Address}, func(name string) bool { return name == "" })
}

// maxWriters is how many servers of one log are listed. Two are enough to tell that it mixes several.
const maxWriters = 64

// acts notes who wrote an action, and when. A member that is removed and added again has a new id, and goes on in the
// same log: it begins after the old one has ended, and the old one never returns.
func (s *survey) acts(server string, time int64) {
	if server == unnamed {
		if s.writer == "" {
			s.acting = []string{s.name}
		}
		return
	}
	if s.writer == "" { // if some lines name the server of the log, that is its name
		s.acting = nil
	}
	succeeds := len(s.acting) == 1 && s.wrote != 0 && time > s.wrote && len(s.successors) < maxWriters
	returns := slices.Contains(s.acting, server) || slices.Contains(s.successors, server)
	switch {
	case server == s.writer:
	case returns:
		s.acting, s.successors = append(s.acting, s.successors...), nil
	case succeeds:
		s.successors = append(s.successors, server)
	case len(s.acting) < maxWriters:
		s.acting = append(s.acting, server)
	}
	s.writer, s.wrote = server, time
}

// own returns the ties in which the server of the log speaks of itself.
func (s *survey) own() []spec.Names {
	return slices.DeleteFunc(slices.Clone(s.ties), func(tie spec.Names) bool { return tie.Log == "" })
}

// silent reports whether the log names no server, for example because its server never joined.
func (s *survey) silent() bool { return len(s.acting) == 0 && len(s.known) == 0 }

// absorb adds the survey of another file of the same server.
func (s *survey) absorb(other *survey) {
	if len(s.acting) == 0 {
		s.acting = other.acting
	}
	for _, server := range slices.Concat(other.acting, other.successors) {
		if !slices.Contains(s.acting, server) && !slices.Contains(s.successors, server) {
			s.successors = append(s.successors, server)
		}
	}
	for name := range other.known {
		s.known[name] = true
	}
	s.ties = append(s.ties, other.ties...)
	s.last = max(s.last, other.last)
}
