package roster

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/internal/assume"
)

// A file without lines of a log is often harmless: it was just rotated, or its pod has no previous container. But a fetch that
// has failed leaves the same. It is an omission if the other logs show what it should have had.

// isBlank reports whether a file is empty, or has only text without times that its adapter does not know, such as an error.
func (l *Log) isBlank() bool { return l.Empty() || l.Quiet && l.first.Time == 0 }

// blanks returns the blank files that stand in the place of some of the cluster's lines. unread are the logs of no server.
func (c *Cluster) blanks(unread []*Log) (left assume.Omissions) {
	if !decode.TraitsOf(c.Servers[0].Adapter()).Ordinary {
		return nil
	}
	add := func(blank *Log, why string) {
		left.Add(assume.Unchecked, fmt.Sprintf("%s has no line of a log, although %s; fetch it again, or leave it out", blank.Label(), why))
	}
	for _, s := range c.Servers {
		if at := slices.IndexFunc(s.Logs, (*Log).isBlank); at >= 0 {
			if piece := c.pieceWithout(s); piece != nil {
				add(s.Logs[at], piece.Label()+" is from a time for which its server has none")
			}
		}
	}
	empty := c.emptyBeside(unread)
	if len(empty) > 0 && c.lacksMember() && !c.explainsSilence(len(empty)) {
		for _, l := range empty {
			add(l, "the logs that are named like it show a further member")
		}
	}
	return left
}

// explainsSilence reports whether the logs show why some others are empty. A member that is dead or frozen writes nothing, and its
// peers complain of it. One that they hear from would have logged that too.
func (c *Cluster) explainsSilence(emptyLogs int) bool {
	readAll(c.Servers)
	members := map[contact]int{}
	for _, m := range c.strangers() {
		members[m.contact]++
	}
	return members[onlyMissed] >= emptyLogs || members[onlyMissed] > 0 && members[heard] == 0
}

// emptyBeside returns those of some files that stand for a member of the cluster which has written nothing.
func (c *Cluster) emptyBeside(unread []*Log) []*Log {
	if !decode.TraitsOf(c.Servers[0].Adapter()).Ordinary {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(unread), func(l *Log) bool { return !c.isEmptyBeside(l) })
}

// isEmptyBeside reports whether a file is empty, and named like a log of the cluster.
func (c *Cluster) isEmptyBeside(l *Log) bool {
	logs := logsOf(c.Servers)
	return l.Empty() && !l.broken && l.lines == 0 && slices.ContainsFunc(logs, l.isNamedLike) && !l.isSideLog(logs)
}

// isSideLog reports whether a file lies in the folder of one server, beside the log of another name that this server has written. Each
// node of Kafka has a controller.log and a state-change.log, and leaves one of them empty.
func (l *Log) isSideLog(logs []*Log) bool {
	neighbours := slices.DeleteFunc(slices.Clone(logs), func(other *Log) bool { return filepath.Dir(other.Path) != filepath.Dir(l.Path) })
	return len(neighbours) > 0 && !slices.ContainsFunc(neighbours, l.isNamedLike)
}

func (l *Log) isNamedLike(other *Log) bool {
	return logname.Unnumbered(other.Path) == logname.Unnumbered(l.Path)
}

// isQuietPeer reports whether the log of a server, in which the adapter knows no line, lies beside one that starts late at about the
// same time. A follower may log only a few warnings during a fault of another member.
func (s *Server) isQuietPeer(servers []*Server) bool {
	isLatePeer := func(other *Server) bool {
		startsLate := !other.unread() && !other.sum.starts && decode.TraitsOf(other.Adapter()).Ordinary
		return startsLate && s.liesBeside(other) && s.ranAtAboutTheTimeOf(other)
	}
	return len(servers) <= fewServers && slices.ContainsFunc(servers, isLatePeer)
}

// pieceWithout returns a piece of another server's log that has steps, and no time in common with any piece of s; or nil.
func (c *Cluster) pieceWithout(s *Server) *Log {
	for _, peer := range c.Servers {
		pieces := slices.DeleteFunc(slices.Clone(peer.Logs), (*Log).isBlank)
		if peer == s || len(pieces) < 2 {
			continue
		}
		for _, l := range slices.Concat(s.Logs, pieces) {
			l.readAll()
		}
		for _, piece := range pieces {
			meets := func(own *Log) bool { return own.first.Time <= piece.last && piece.first.Time <= own.last }
			if piece.stepsDated && !slices.ContainsFunc(s.Logs, meets) {
				return piece
			}
		}
	}
	return nil
}

// lacksMember reports whether the logs name a member that has written none of them.
func (c *Cluster) lacksMember() bool {
	owners := newDirectory(c.Servers).owners
	for _, s := range c.Servers {
		for name := range s.sum.members() {
			if owners[name] == nil && name != unnamed {
				return true
			}
		}
	}
	return false
}
