package roster

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// signs show that logs are from one server. Each gets the servers of one system, and joins some. No sign joins logs that
// the user or their own lines give to different servers; see [mayBeOne].
//
// So what the lines say has the last word, and a name decides only where they allow it. The signs that need only the first
// lines come first, so that the usual layouts cost no second reading.
var signs = []func([]*Server) []*Server{
	sameOrigin,     // a collector or a prefix gives them the same host or pod
	rotatedNames,   // n1.log.1 and n1.log, although a pause or a new beginning lies between them
	usualNames,     // server.log and controller.log in one folder, as the adapter lists them
	sharedLines,    // one has lines of the other: a copy, an excerpt, or a later download
	sameWord,       // only they have some word in their paths, and one goes on where the other ends
	sameOwnName,    // their lines name the same server, and one goes on where the other ends
	sameNameBeside, // their lines name the same server, they lie in one folder, and only one has steps
	sameOwnFolder,  // one has no step, and lies in the folder of one server
	sameGivenName,  // the user says so
}

// mayBeOne reports whether nothing shows that the logs of a and b are from different servers.
func mayBeOne(a, b *Server) bool {
	switch {
	case areNamedApart(a, b):
		return false
	case a.sum.Mixed() || b.sum.Mixed(), isOtherProgram(a, b):
		return false
	}
	bothNamed := len(a.sum.named()) > 0 && len(b.sum.named()) > 0
	return !bothNamed || shares(a.ownNames(), b.ownNames())
}

// areNamedApart reports whether the user has given two logs to different servers or clusters.
func areNamedApart(a, b *Server) bool {
	return a.given != "" && b.given != "" && a.given != b.given || statedApart(a, b)
}

func isOtherProgram(a, b *Server) bool {
	return a.sum.program != "" && b.sum.program != "" && a.sum.program != b.sum.program
}

// sameOrigin joins the parts of joined files that come from one place. Within a file they are the pieces of a rotated
// log, or logs that were written side by side. In several files they are the pages of an export, or a rotated syslog.
func sameOrigin(servers []*Server) []*Server {
	type key struct {
		origin ingest.Origin
		files  string
	}
	join := func(keyOf func(*Log) key, take func(first, next *Server) bool) {
		first := map[key][]*Server{}
		for _, s := range slices.SortedStableFunc(slices.Values(servers), olderFirst) {
			if s.Logs == nil || s.part() == nil || s.part().Origin() == (ingest.Origin{}) {
				continue
			}
			where := keyOf(s.Logs[0])
			if !slices.ContainsFunc(first[where], func(other *Server) bool { return mayBeOne(other, s) && take(other, s) }) {
				first[where] = append(first[where], s)
			}
		}
	}
	join(func(l *Log) key { return key{serverOf(l), l.Path} }, func(first, next *Server) bool {
		first.takeBeside(next)
		return true
	})
	join(func(l *Log) key {
		if l.Part.Exported() {
			return key{l.Part.Origin(), filepath.Dir(l.Path)}
		}
		return key{l.Part.Origin(), ingest.PieceOf(l.Path).Log}
	}, func(first, next *Server) bool {
		again := slices.ContainsFunc(first.Logs, func(l *Log) bool { return l.Path == next.path() })
		pagesOverlap := overlap(first, next) && !followsWithoutYear(first, next)
		if again || first.sum.first.Time == 0 || isBeforeNewYear(next, first) || pagesOverlap && !namesPlace(next.part().Origin()) {
			return false
		}
		first.take(next)
		first.sideBySide, first.overlap = first.sideBySide || pagesOverlap, first.overlap || pagesOverlap
		return true
	})
	return remaining(servers)
}

// namesPlace reports whether an origin says where a server runs. Every host may have the same path and the same program.
func namesPlace(o ingest.Origin) bool { return o.Host != "" || o.Pod != "" }

// serverOf returns the origin of a part without what tells apart the files of one server.
func serverOf(l *Log) ingest.Origin {
	origin := l.Part.Origin()
	for _, path := range []*string{&origin.File, &origin.Path} {
		if *path == "" {
			continue
		}
		*path = ingest.PieceOf(*path).Log
		if slices.Contains(l.Adapter.Beside, logname.Base(*path)) {
			*path = filepath.Dir(*path)
		}
	}
	return origin
}

// isFile reports whether the server has whole files, and not their lines with one of several prefixes.
func (s *Server) isFile() bool { return s.Logs[0].isFile() }

// filesAmong returns the servers that have one log, in whole files.
func filesAmong(servers []*Server) []*Server {
	isFurther := func(l *Log) bool { return !l.continues }
	return slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return !s.isFile() || slices.ContainsFunc(s.Logs[1:], isFurther) })
}

// rotatedSets returns the logs that are named like the pieces of one log, oldest first. putInOrder may correct the order of
// their names, and reports whether they can be such pieces.
func rotatedSets(servers []*Server, putInOrder func([]*Server) bool) (sets [][]*Server) {
	byPath := map[string]*Server{}
	var paths []string
	for _, s := range servers {
		if path := s.main().Path; byPath[path] == nil {
			byPath[path], paths = s, append(paths, path)
		}
	}
	for _, set := range ingest.Rotated(paths) {
		var pieces []*Server
		for _, path := range set {
			pieces = append(pieces, byPath[path])
		}
		if len(pieces) > 1 && putInOrder(pieces) {
			sets = append(sets, pieces)
		}
	}
	return sets
}

// rotatedNames joins those that [joinPieces] has left apart. That is a guess, unless the rest of the cluster confirms it.
func rotatedNames(servers []*Server) []*Server {
	for _, pieces := range rotatedSets(filesAmong(servers), inTimeOrder) {
		mayBeServers := logname.IsNumbered(pieces[len(pieces)-1].main().Path) // node.1 and node.2
		log := pieces[0]
		for _, next := range pieces[1:] {
			if mayBeServers && !seemPieces(log, next) || !mayBeOne(log, next) || overlap(log, next) && !isBeforeNewYear(log, next) {
				log = next
				continue
			}
			log.take(next)
		}
	}
	return remaining(servers)
}

// seemPieces reports whether node.1 and node.2 are one log. The names in their lines decide, and otherwise their times.
func seemPieces(a, b *Server) bool {
	switch {
	case a.unread() || b.unread():
		return false
	case shares(a.ownNames(), b.ownNames()):
		return true
	}
	ofA, ofB := a.sum.self(), b.sum.self() // one piece may show only an address, and the next only an id
	areTwo := differ(ofA.ids, ofB.ids) || differ(ofA.names, ofB.names) || differ(ofA.addresses, ofB.addresses)
	return !areTwo && b.sum.first.Time != 0
}

// inTimeOrder turns round the pieces of a rotated log if it must, and reports whether their first times rise then. Some
// loggers, such as log4j2, give the newest piece the highest number. n1.log is still newer than n1.log.1.
func inTimeOrder(pieces []*Server) bool {
	rising := func() bool {
		dated := slices.DeleteFunc(slices.Clone(pieces), func(s *Server) bool { return s.sum.first.Time == 0 })
		return slices.IsSortedFunc(dated, func(a, b *Server) int {
			x, y := a.sum.first, b.sum.first // one log may have both whole seconds and finer times
			return cmp.Compare(decode.InYearNear(x, y.Time).Time+max(x.Grain-1, 0), decode.InYearNear(y, x.Time).Time)
		})
	}
	if rising() {
		return true
	}
	older := pieces
	if newest := ingest.PieceOf(pieces[len(pieces)-1].main().Path); newest.Current() {
		older = pieces[:len(pieces)-1]
	}
	slices.Reverse(older)
	return rising()
}

// usualNames joins the logs that one server wrote side by side. The adapter must know the names of both files.
func usualNames(servers []*Server) []*Server {
	inFolder := map[string][]*Server{}
	byPath := func(a, b *Server) int { return strings.Compare(a.path(), b.path()) } // however the arguments are ordered
	for _, s := range slices.SortedStableFunc(slices.Values(servers), byPath) {
		name, folder := logname.Base(s.path()), filepath.Dir(s.path())
		if !slices.Contains(s.Adapter().Beside, name) || s.sum.first.Time == 0 || s.unread() || !s.isFile() {
			continue
		}
		i := slices.IndexFunc(inFolder[folder], func(other *Server) bool { return logname.Base(other.path()) != name && mayBeOne(other, s) })
		if i < 0 {
			inFolder[folder] = append(inFolder[folder], s)
			continue
		}
		inFolder[folder][i].takeBeside(s)
	}
	return remaining(servers)
}

// sameOwnName joins the logs whose lines name one server, if one continues the other. Two clusters may use the same
// names, so of several earlier logs the one in the nearest folder is taken.
func sameOwnName(servers []*Server) []*Server {
	const recent = 4 // logs of one name that a later one is compared with
	earlier := map[string][]*Server{}
	for _, s := range inOrderOfTime(servers) {
		names := s.ownNames()
		if s.given != "" {
			names = append(names, s.given)
		}
		var before *Server
		for _, name := range names {
			for _, other := range slices.Backward(earlier[name]) {
				nearer := before == nil || commonFolders(other, s) > commonFolders(before, s)
				if nearer && other != before && continues(other, s) {
					before = other
				}
			}
		}
		if before != nil {
			before.take(s)
			s = before
		}
		for _, name := range names {
			if list := earlier[name]; !slices.Contains(list, s) {
				earlier[name] = append(list[max(0, len(list)-recent+1):], s)
			}
		}
	}
	return remaining(servers)
}

// commonFolders counts the folders that the newest log of a and the first of b are both in.
func commonFolders(a, b *Server) (n int) {
	ofA, ofB := logname.Folders(a.Logs[len(a.Logs)-1].Path), logname.Folders(b.path())
	for n < min(len(ofA), len(ofB)) && ofA[len(ofA)-1-n] == ofB[len(ofB)-1-n] {
		n++
	}
	return n
}

// sameWord joins pieces whose lines do not name their server. A word of a path names one server if all logs that have it
// follow each other. In
//
//	monday/n1.log  monday/n2.log  tuesday/n1.log  tuesday/n2.log
//
// that holds for "n1" and for "n2". It fails for "monday" and for "log", whose logs were written at the same time.
func sameWord(servers []*Server) []*Server {
	isNameless := func(s *Server) bool { return !s.isCopy && !s.sum.namesItself() && s.given == "" }
	if !slices.ContainsFunc(servers, isNameless) {
		return servers
	}
	var words []string
	having := map[string][]*Server{}
	dated := inOrderOfTime(servers)
	for _, s := range dated {
		for _, word := range s.pathWords() {
			if having[word] == nil {
				words = append(words, word)
			}
			having[word] = append(having[word], s)
		}
	}
	takenBy := map[*Server]*Server{}
	for _, word := range words {
		var pieces []*Server
		for _, s := range having[word] {
			for takenBy[s] != nil {
				s = takenBy[s]
			}
			pieces = append(pieces, s)
		}
		slices.SortStableFunc(pieces, olderFirst)
		pieces = withoutOverlapping(withoutOtherPrograms(slices.Compact(pieces)))
		if len(pieces) < 2 || !slices.ContainsFunc(pieces, isNameless) || !areOneLog(pieces) {
			continue
		}
		log := pieces[0]
		for _, next := range pieces[1:] {
			inAllPaths := len(having[word]) == len(dated)
			if inAllPaths && !seemAlike(log, next) || !continues(log, next) {
				log = next
				continue
			}
			log.take(next)
			takenBy[next] = log
		}
	}
	return remaining(servers)
}

// seemAlike reports whether more than their folder suggests that two logs are one: their prefixes, or their names. Nothing
// does for incident/leader.log and incident/follower.log.
func seemAlike(a, b *Server) bool {
	samePrefix := a.part() != nil && b.part() != nil && a.part().Origin() == b.part().Origin()
	return samePrefix || !differ(logname.ChosenWords(a.main().Path), logname.ChosenWords(b.path()))
}

// pathWords returns the words in the paths of a server's files, each once.
func (s *Server) pathWords() (words []string) {
	if !s.isFile() {
		return nil
	}
	for _, l := range s.Logs {
		for _, name := range strings.Split(logname.Timeless(l.Path), string(filepath.Separator)) {
			words = append(words, logname.Phrases(name)...)
		}
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// withoutOtherPrograms drops the files that have no step and resemble none that has. cp-1/var/log/dpkg.log may end just
// before cp-1/var/log/etcd/etcd.log begins, and is still no piece of it.
func withoutOtherPrograms(pieces []*Server) []*Server {
	showsNothing := func(s *Server) bool { return s.sum.steps == 0 && !s.sum.namesItself() }
	logs := slices.DeleteFunc(slices.Clone(pieces), showsNothing)
	if len(logs) == 0 {
		return pieces
	}
	return slices.DeleteFunc(pieces, func(s *Server) bool {
		return showsNothing(s) && !slices.ContainsFunc(logs, s.resembles)
	})
}

// resembles reports whether the files of two servers are named alike, or lie in one folder and have equally exact times.
func (s *Server) resembles(other *Server) bool {
	a, b := s.path(), other.path()
	sameName := logname.Unnumbered(filepath.Base(logname.Timeless(a))) == logname.Unnumbered(filepath.Base(logname.Timeless(b)))
	sameTimes := filepath.Dir(a) == filepath.Dir(b) && s.sum.first.Grain == other.sum.first.Grain
	return sameName || shares(logname.ChosenWords(a), logname.ChosenWords(b)) || sameTimes
}

// withoutOverlapping drops the unrecognised files that cannot be pieces of a log, because they overlap another file. It returns
// nil if no recognised one is among them. The list is in the order of time.
func withoutOverlapping(pieces []*Server) (kept []*Server) {
	if !slices.ContainsFunc(pieces, func(s *Server) bool { return !s.unread() }) {
		return nil
	}
	var end int64 // of those before
	for i, s := range pieces {
		overlaps := s.sum.first.Time < end-slack || i+1 < len(pieces) && overlap(s, pieces[i+1])
		if !s.unread() || !overlaps {
			kept, end = append(kept, s), max(end, s.sum.last)
		}
	}
	return kept
}

// areOneLog reports whether each of some logs follows those before it, and none may be from another server.
func areOneLog(pieces []*Server) bool {
	named := pieces[0]
	for i, next := range pieces[1:] {
		before := pieces[i].main().Path
		isPeer := logname.Base(before) != logname.Base(next.path()) && logname.ArePeers(before, next.path())
		if overlap(pieces[i], next) || isPeer || !mayBeOne(named, next) {
			return false
		}
		if next.sum.namesItself() {
			named = next
		}
	}
	return true
}

// sameNameBeside joins the logs that a server writes at the same time into one folder, such as one for each of its parts.
// Two logs with steps stay apart: they may be from two processes that run under one id.
func sameNameBeside(servers []*Server) []*Server {
	type key struct{ folder, name string }
	named := slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool {
		return s.isCopy || !s.isFile() || len(s.sum.named()) != 1 || s.sum.first.Time == 0
	})
	for _, logs := range lists.GroupBy(named, func(s *Server) key { return key{filepath.Dir(s.main().Path), s.sum.writers[0]} }) {
		if len(logs) == 1 {
			continue
		}
		readAll(logs)
		slices.SortStableFunc(logs, func(a, b *Server) int { return cmp.Or(b.sum.steps-a.sum.steps, len(a.path())-len(b.path())) })
		for _, s := range logs[1:] {
			if s.isAside() && mayBeOne(logs[0], s) {
				logs[0].takeBeside(s)
			}
		}
	}
	return remaining(servers)
}

// isAside reports whether a log can do no harm if it is taken for that of the wrong process. A step can, and so can a start
// without data, which would become an accident.
func (s *Server) isAside() bool {
	return s.sum.steps == 0 && !slices.ContainsFunc(s.entireLogs(), func(l *Log) bool { return l.events.emptied != 0 })
}

// sameOwnFolder joins logs without a step, such as that of a storage engine, to the only other log of their folder. Each
// server must have such a folder, or they might be the logs of quiet servers.
func sameOwnFolder(servers []*Server) []*Server {
	files := slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return s.isCopy || s.unread() || !s.isFile() })
	folders := lists.GroupBy(files, func(s *Server) string { return filepath.Dir(s.main().Path) })
	needsOwner := func(s *Server) bool { return s.isAside() && s.sum.first.Time != 0 && s.given == "" }
	var owners []*Server
	for _, folder := range folders {
		others := slices.DeleteFunc(slices.Clone(folder), needsOwner)
		if len(others) != 1 || len(folders) == 1 {
			return servers
		}
		owners = append(owners, others[0])
	}
	for i, folder := range folders {
		for _, s := range folder {
			owner := owners[i]
			other := s.sum.namesItself() && !shares(s.ownNames(), owner.ownNames())
			if s != owner && !other && mayBeOne(owner, s) && !logname.ArePeers(owner.main().Path, s.path()) {
				owner.takeBeside(s)
			}
		}
	}
	return remaining(servers)
}
