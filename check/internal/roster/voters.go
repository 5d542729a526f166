package roster

import (
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
)

// The halves of a split brain never name each other. So the user's list of voters says that their logs are one cluster. Every run
// of a test has the same voters, though, so that holds only within a folder in which no voter occurs twice.

// markVoters gives each server that the user has named as a voter the outermost such folder. A stated cluster comes first.
func markVoters(servers []*Server) {
	type seat struct{ folder, voter string }
	type holder struct {
		server *Server
		folder string // logs in two folders may be two runs, even if they were taken for one server
	}
	holders, hasTwoRuns := map[seat]holder{}, map[string]bool{}
	around := func(l *Log) []string { return append([]string{"."}, foldersOf(l)...) }
	voters := slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return s.isStated() || !s.isNamedVoter() })
	for _, s := range voters {
		for _, l := range s.Logs {
			for _, folder := range around(l) {
				at, this := seat{folder, s.Name}, holder{s, filepath.Dir(l.Source())}
				if other, isTaken := holders[at]; isTaken && other != this {
					hasTwoRuns[folder] = true
				}
				holders[at] = this
			}
		}
	}
	for _, s := range voters {
		folders := around(s.Logs[0])
		if i := slices.IndexFunc(folders, func(folder string) bool { return !hasTwoRuns[folder] }); i >= 0 {
			s.voterIn = folders[i]
		}
	}
}

// isNamedVoter reports whether the user's list has the server. That list is not for the logs of known systems, which have their own.
func (s *Server) isNamedVoter() bool {
	return slices.Contains(s.Logs[0].Voters, s.Name) && !decode.TraitsOf(s.Adapter()).Ordinary
}

// joinVoters joins the voters of each folder.
func (p partition) joinVoters(servers []*Server) {
	p.joinAlike(servers, func(s *Server) string { return s.voterIn })
}
