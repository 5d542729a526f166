package roster

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/ingest"
)

// Server is the logs of one server.
type Server struct {
	Name    string // from the lines if they have it; otherwise Assumed
	Assumed string // from the user, the prefix or the file, whatever the lines say
	Logs    []*Log // oldest first, unless they lie side by side
	Clock   Clock

	sideBySide bool // the logs cover the same time, such as server.log and state-change.log
	overlap    bool // some of their lines are in more than one
	isStretch  bool // it stands for only some of the logs of a server; see [Server.stretches]
	isCopy     bool // other servers' logs have all its lines

	misnamed string // a copy of its log that is named like the log of another server; mostly empty

	given        string // the name from the user, or empty
	stated       string // see [Log.Stated]
	voterIn      string // the folder of its cluster, if the user has named it as a voter; see [markVoters]
	contradicted string // why the lines speak against that; mostly empty

	input *input // that it was sorted in; nil for the server of a saved state
	sum   survey // of all logs
	place int    // that of its first log among all
}

func newServer(l *Log) *Server {
	s := &Server{Logs: []*Log{l}}
	s.sumUp()
	return s
}

// Recalled returns the server of a saved state.
func Recalled(name, assumed string, logs []*Log) *Server {
	s := &Server{Assumed: assumed, Logs: logs}
	s.sumUp()
	s.Name = name
	return s
}

// take moves the logs of another server behind its own. That one is left without any; see [remaining].
func (s *Server) take(other *Server) {
	s.sideBySide, s.overlap = s.sideBySide || other.sideBySide, s.overlap || other.overlap
	s.add(other)
	s.Logs, other.Logs = append(s.Logs, other.Logs...), nil
}

// takeBeside is [Server.take] for logs that were written at the same time.
func (s *Server) takeBeside(other *Server) {
	s.sideBySide = true
	s.take(other)
}

// remaining returns the servers that no other has taken.
func remaining(servers []*Server) []*Server {
	return slices.DeleteFunc(servers, func(s *Server) bool { return s.Logs == nil })
}

// sumUp makes one survey of those of the logs.
func (s *Server) sumUp() {
	first := s.Logs[0].entire()
	s.sum = survey{known: map[string]bool{}, peers: map[string]bool{}, leaders: map[string]bool{}, declared: first.declared, isMember: first.isMember}
	s.sum.progress = map[replica]*progress{}
	s.add(s)
	s.assume(s.Assumed)
}

// add adds the logs of a server to the sum.
func (s *Server) add(from *Server) {
	for _, l := range from.entireLogs() {
		s.sum.absorb(&l.survey, s.sideBySide)
	}
	for _, l := range from.Logs {
		s.given, s.stated = cmp.Or(s.given, l.Given), cmp.Or(s.stated, l.Stated)
	}
}

// assume sets the name for lines that have none. A name in the lines overrides it.
func (s *Server) assume(name string) {
	s.Assumed = name
	switch named, own := s.sum.named(), s.sum.own(); {
	case len(named) == 1:
		s.Name = named[0]
	case len(s.sum.writers) == 0 && len(own) > 0 && !s.sum.isMember:
		s.Name = own[0].Log
	default:
		s.Name = name
	}
}

// readAll surveys the logs to their ends, and reports whether there was more to read.
func (s *Server) readAll() (more bool) {
	for _, l := range s.entireLogs() {
		more = l.readAll() || more
	}
	if more {
		s.sumUp()
	}
	return more
}

// Adapter returns the adapter that reads the logs.
func (s *Server) Adapter() *decode.Choice { return s.Logs[0].Adapter }

func (s *Server) system() string { return cmp.Or(s.sum.way, s.Adapter().Name) }

// path stands for the server in messages.
func (s *Server) path() string { return s.Logs[0].Path }

// part returns the part of a joined file that the server's log begins with, or nil.
func (s *Server) part() *ingest.Part { return s.Logs[0].Part }

// unread reports whether no adapter recognises any of its lines.
func (s *Server) unread() bool {
	return !slices.ContainsFunc(s.Logs, func(l *Log) bool { return !l.Quiet && !l.Empty() })
}

var debugLevel = regexp.MustCompile(`\[(?:DEBUG|DBG)\]|"@level":"debug"`)

// LogsAtDebug reports whether its log begins with lines of that level.
func (s *Server) LogsAtDebug() bool { return debugLevel.Match(s.main().entire().firstLines()) }

// SideBySide reports whether its logs cover the same time. Otherwise each goes on where the one before it ends.
func (s *Server) SideBySide() bool { return s.sideBySide }

// Overlaps reports whether some lines are in more than one of its logs.
func (s *Server) Overlaps() bool { return s.overlap }

// Successors returns the members that took the place of the server in its logs.
func (s *Server) Successors() []string { return s.sum.successors }

// Mixed reports whether several servers wrote its log.
func (s *Server) Mixed() bool { return s.sum.Mixed() }

// Signature changes whenever the lines of a live server have to be checked again, because more is known of it.
func (s *Server) Signature() string {
	var paths []string
	for _, l := range s.Logs {
		paths = append(paths, l.Path)
	}
	return fmt.Sprint(s.Name, paths, len(s.sum.ties), s.Logs[0].heading, time.Duration(s.Clock.Ahead).Round(time.Second))
}

// Heading returns how many lines at the top of one of its logs were put there later. Their times mean nothing.
func (s *Server) Heading(log int) uint64 { return s.Logs[log].heading }

// Open opens one of the finished logs, or all if they lie side by side. number goes into the refs of the first, and those
// of the others count up from it. It returns how many logs it has opened.
func (s *Server) Open(log, number int) (src *ingest.Source, logs int, err error) {
	if !s.sideBySide {
		src, err = s.Logs[log].Open(number)
		return src, 1, err
	}
	var sources []*ingest.Source
	for i, l := range s.Logs {
		if src, err = l.Open(number + i); err != nil {
			return nil, 0, errors.Join(err, ingest.BraidOf("", sources).Close())
		}
		sources = append(sources, src)
	}
	src = ingest.BraidOf(s.Name, sources)
	if s.overlap {
		src.DropShared()
	}
	return src, len(sources), nil
}

// main returns the log that stands for the server in the name of a trace: the newest piece, or the most informative of
// those that lie side by side.
func (s *Server) main() *Log {
	if !s.sideBySide {
		return s.Logs[len(s.Logs)-1]
	}
	usual := s.Adapter().Beside
	main, best := s.Logs[0], len(usual)
	for _, l := range s.Logs {
		if i := slices.Index(usual, logname.Base(l.Path)); i >= 0 && i <= best {
			main, best = l, i
		}
	}
	return main
}

// Describe lists the files of the server. A log that was rotated every hour is named once.
func (s *Server) Describe() string {
	const listed = 3
	if part := s.part(); part != nil && !part.Whole {
		return fmt.Sprintf("(%s in %s)", part.Name, part.File)
	}
	var names []string
	for i := 0; i < len(s.Logs); {
		log, pieces := ingest.PieceOf(s.Logs[i].Path).Log, 1
		for i+pieces < len(s.Logs) && ingest.PieceOf(s.Logs[i+pieces].Path).Log == log {
			pieces++
		}
		if pieces > listed {
			names = append(names, fmt.Sprintf("%s (%d pieces)", log, pieces))
		} else {
			for _, l := range s.Logs[i : i+pieces] {
				names = append(names, l.Path)
			}
		}
		i += pieces
	}
	if n := len(names); n > 3*listed {
		names = []string{names[0], fmt.Sprintf("%d more", n-2), names[n-1]}
	}
	return strings.Join(names, " + ")
}
