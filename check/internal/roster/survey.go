package roster

import (
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Survey is what the lines of a log say about who is who: which server wrote them, and which others they name. It takes
// the lines one by one, and can be asked at any time.
type Survey struct {
	Name       string          // the server to assume if the lines name none
	Acting     []string        // the servers that wrote the lines; the log of one server has one at most
	Successors []string        // members that took the place of that server, one after the other
	Known      map[string]bool // every name of a server in the lines
	Ties       []spec.Names    // see [spec.Groups.Ties]
	declared   string          // the cluster as the header declares it; see [adapters.Declaring]
	First      ingest.Stamp    // of the first line that has a time; zero if none has
	last       int64           // the latest time of a line, in ns
	Told       bool            // the decoder is told whose log it reads; see [adapters.Member]
	Steps      int             // how many lines were actions

	terms termStarts // when it enters its terms

	lines    decode.Decoder
	groups   *spec.Groups
	action   spec.Action
	stamps   ingest.Stamps
	previous ingest.Stamp // of the last line; zero if it has none
	sure     bool         // first is the time of a line that another with a time follows
	Writer   string       // the server of the last action
	wrote    int64        // the time of that action; 0 if it has none
	listed   []int        // by group: how many of its servers are in known
	tied     int          // how many ties of the groups are in ties
}

// Unnamed is what a decoder is told to call the server of the lines that name none. No line has that name, whereas a
// line may well have that of the file.
const Unnamed = "\x00"

// NewSurvey begins the survey of a log. name is the server to assume if the lines name none, and head has the first lines.
func NewSurvey(adapter *decode.Choice, name string, head [][]byte) Survey {
	s := Survey{Known: make(map[string]bool), groups: &spec.Groups{}, Name: name}
	s.lines = decode.New(adapter, adapter.New(s.groups))
	_, s.Told = s.lines.Inner.(adapters.Member)
	if s.Told {
		name = Unnamed
	}
	if d, ok := s.lines.Inner.(adapters.Introduced); ok {
		d.Introduce(name, head)
	}
	return s
}

// See takes the next line.
func (s *Survey) See(rec *ingest.Record) {
	stamp, dated := s.stamps.Read(rec.Data)
	s.date(stamp, dated)
	a := &s.action
	out := s.lines.Decode(rec, a)
	if a.Note.Other != "" {
		s.Known[a.Note.Other] = true
	}
	s.collectTies()
	if int(a.Group) < len(s.groups.List) {
		s.collectServers(s.groups.List[a.Group])
	}
	if out.Verdict != adapters.Checked || a.Server == spec.Nil {
		return
	}
	s.Steps++
	s.terms.see(a, stamp.Time)
	s.acts(s.groups.List[a.Group].NameOf(a.Server), stamp.Time)
	if d, ok := s.lines.Inner.(adapters.Declaring); ok && s.declared == "" {
		s.declared = d.Declared()
	}
}

// date takes the time of a line. A time among lines without one may be in a banner, and say when the program was built.
func (s *Survey) date(stamp ingest.Stamp, dated bool) {
	if !dated {
		s.previous = ingest.Stamp{}
		return
	}
	switch {
	case s.First.Time == 0:
		s.First = stamp
	case !s.sure && s.previous.Time != 0:
		s.First, s.sure = s.previous, true
	}
	s.previous, s.last = stamp, max(s.last, stamp.Time)
}

// end frees the decoder, because a folder may have thousands of logs. The survey takes no more lines.
func (s *Survey) end() {
	s.lines = decode.Decoder{}
	s.groups = nil
}

func (s *Survey) collectTies() {
	ties := s.groups.Ties()
	for _, tie := range ties[s.tied:] {
		if tie.Log == Unnamed {
			tie.Log = s.Name
		}
		s.Ties = append(s.Ties, tie)
		for _, name := range namesIn(tie) {
			s.Known[name] = true
		}
	}
	s.tied = len(ties)
}

func (s *Survey) collectServers(g *spec.Group) {
	for int(g.Index) >= len(s.listed) {
		s.listed = append(s.listed, 0)
	}
	for id := s.listed[g.Index] + 1; id <= g.Servers(); id++ {
		if name := g.NameOf(spec.ID(id)); name != Unnamed {
			s.Known[name] = true
		}
	}
	s.listed[g.Index] = g.Servers()
}

// namesIn returns the names of a tie by which other servers may call its server.
func namesIn(tie spec.Names) []string {
	return slices.DeleteFunc([]string{tie.ID, tie.Name, tie.Address}, func(name string) bool { return name == "" })
}

// acts notes who wrote an action, and when. A member that is removed and added again has a new id, and goes on in the
// same log: it begins after the old one has ended, and the old one never returns.
func (s *Survey) acts(server string, time int64) {
	if server == Unnamed {
		if s.Writer == "" {
			s.Acting = []string{s.Name}
		}
		return
	}
	if s.Writer == "" { // if some lines name the server of the log, that is its name
		s.Acting = nil
	}
	succeeds := len(s.Acting) == 1 && s.wrote != 0 && time > s.wrote && len(s.Successors) < maxWriters
	returns := slices.Contains(s.Acting, server) || slices.Contains(s.Successors, server)
	switch {
	case server == s.Writer:
	case returns:
		s.Acting, s.Successors = append(s.Acting, s.Successors...), nil
	case succeeds:
		s.Successors = append(s.Successors, server)
	case len(s.Acting) < maxWriters:
		s.Acting = append(s.Acting, server)
	}
	s.Writer, s.wrote = server, time
}

// Own returns the ties in which the server of the log speaks of itself.
func (s *Survey) Own() []spec.Names {
	return slices.DeleteFunc(slices.Clone(s.Ties), func(tie spec.Names) bool { return tie.Log == "" })
}

// silent reports whether the log names no server, for example because its server never joined.
func (s *Survey) silent() bool { return len(s.Acting) == 0 && len(s.Known) == 0 }

// absorb adds the survey of another file of the same server.
func (s *Survey) absorb(other *Survey) {
	if len(s.Acting) == 0 {
		s.Acting = other.Acting
	}
	for _, server := range slices.Concat(other.Acting, other.Successors) {
		if !slices.Contains(s.Acting, server) && !slices.Contains(s.Successors, server) {
			s.Successors = append(s.Successors, server)
		}
	}
	for name := range other.Known {
		s.Known[name] = true
	}
	s.Ties = append(s.Ties, other.Ties...)
	s.last = max(s.last, other.last)
}

// maxWriters is how many servers of one log are listed. Two are enough to tell that it mixes several.
const maxWriters = 64
