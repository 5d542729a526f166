package story

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/story/internal/find"
	"github.com/tracecheck/tracecheck/story/internal/phrase"
)

// This file has the words for each [find.Detail]. They follow the name of a server, and have no full stop at their end.

var gists = map[IncidentKind]string{
	Down: "went down", Shutdown: "was told to stop", Paused: "stood still", CutOff: "was cut off", Unreachable: "could not be reached",
	Misconfigured: "had a wrong setting", Removed: "was removed", SlowDisk: "waited for its disk",
	Wiped: "came back without its data", OldCopy: "came back with an old copy of its disk", Forced: "was forced into a new cluster",
	Restored: "restored a snapshot", RolledBack: "rolled back writes", Merged: "was added to another cluster",
	Suspected: "may have lost data", Suspended: "ran without its Raft",
	LinkCut: "lost one link", OneWay: "had a link that worked one way", AllLinksCut: "lost each other",
	NewID: "came back under a new id",
}

// gist says in a few words what happened.
func gist(kind IncidentKind, detail find.Detail) string {
	if kind != Suspected {
		switch d := detail.(type) {
		case find.OtherID:
			if d.Cluster != "" {
				return "came back in another cluster"
			}
		case find.LostState:
			return "restarted with less than it had"
		case find.ShorterLog:
			return "came back with an old copy of its log, or without the end of it"
		case find.Replacement:
			return "began an empty cluster in place of the old one"
		}
	}
	return gists[kind]
}

// predicate says in full what happened.
func predicate(i *find.Incident) string {
	text := cmp.Or(ofData(i), ofProcess(i), ofContact(i), gists[i.Kind])
	for _, r := range i.Relapses {
		winner := "It"
		if r.Winner != i.Server {
			winner = phrase.Subject(r.Winner) + " started empty too, and"
		}
		text += fmt.Sprintf(". %s then won %s %d, which was already over: the cluster that it leads lacks what was lost", winner, i.Word, r.Term)
	}
	if i.EmptyToo != nil {
		text += ". " + phrase.Sentence("%s started empty at the same time, so no majority may still have the data", phrase.Listed(i.EmptyToo))
	}
	if i.LostEntries != nil && i.LostEntries.Dropped {
		text += ". A server that had applied the dropped entries may now differ from the others"
	}
	return text
}

// lostEntries says which entries an accident has cost, and how the lines show that.
func lostEntries(t *find.LostEntries, server string) string {
	if t.Dropped {
		return phrase.Listed(t.Holders) + ", a majority of their cluster, dropped " + entries(t.First, t.Last)
	}
	return fmt.Sprintf("%s had committed entry %s, and %s went on from entry %s",
		phrase.Listed(t.Holders), prose.Thousands(t.Last), phrase.Subject(server), prose.Thousands(t.First-1))
}

func entries(first, last uint64) string {
	if first == last {
		return "entry " + prose.Thousands(first)
	}
	return "entries " + prose.Thousands(first) + " to " + prose.Thousands(last)
}

// until says when an incident ended. It is empty if that is not known.
func until(i *find.Incident) string { return phrase.ClockAt("until", i.To, i.From) }

// endedBy says what ended an incident, and when. It is empty while that lasts.
func endedBy(event string, i *find.Incident) string {
	if !i.To.Known() {
		return ""
	}
	return event + phrase.ClockAt("at", i.To, i.From)
}

func otherID(d find.OtherID) string {
	text := gist(NewID, d)
	if d.Cluster != "" {
		text += ", " + d.Cluster
	}
	if d.Former != "" {
		text += ". Its id had been " + d.Former
	}
	return text
}

// ofData tells what happened to a server's data. It is empty for any other detail.
func ofData(i *find.Incident) string {
	switch d := i.Detail.(type) {
	case find.EmptyStart:
		if d.MayKeepVotes {
			return gists[Wiped]
		}
		return gists[Wiped] + ": it has forgotten its log and any votes"
	case find.OtherID:
		return otherID(d)
	case find.OnlyServerLost:
		return gists[Wiped] + ". It was the only server, so a new cluster began, and all that the old one held is gone"
	case find.Replacement:
		return gist(Wiped, d) + ", whose logs end" + phrase.ClockAt("at", d.OldEnd, i.From) +
			". None of the new servers knows an old one, so all that the old cluster held is gone"
	case find.LowerTerm, find.ShorterLog:
		return gist(OldCopy, d) + ": " + whatItLacks(d, i.Word)
	case find.LostState:
		return gist(OldCopy, d) + ": " + whatItLacks(d.Sign, i.Word)
	case find.Forcing:
		return forcing(d)
	case find.Restore:
		if i.Contained {
			return "restored a snapshot, but the others went on with their own data, and it could not join them"
		}
		return restore(d)
	case find.Rollback:
		writes := "writes"
		if d.Writes > 0 {
			writes = prose.Plural(d.Writes, "write")
		}
		return "rolled back " + writes + " of clients. The log does not show whether they had been acknowledged"
	case find.Merger:
		when := " while it led one of its own. "
		if d.LedEarlier {
			when = " with the data of another one, which it had led. "
		}
		return "was added to the cluster of " + phrase.Subject(d.AddedBy) + when +
			"Only one of the two logs survives that, so what clients wrote to the other cluster may be gone"
	case find.ForeignLog:
		return "was added to the cluster of " + phrase.Subject(d.AddedBy) + " with the log of another one, and dropped " +
			entries(d.First, d.Last) + ". What clients wrote to that other cluster may be gone"
	case find.OwnCluster:
		return fmt.Sprintf("led a cluster of its own, before %s added it%s. What clients wrote to it until then may be lost",
			phrase.Subject(d.AddedBy), phrase.ClockAt("at", d.Added, i.From))
	}
	return ""
}

// whatItLacks says how a start shows that a server has less than it had.
func whatItLacks(sign find.Detail, term string) string {
	switch d := sign.(type) {
	case find.LowerTerm:
		does := "is in"
		if d.Campaigns {
			does = "campaigns for"
		}
		return fmt.Sprintf("it had reached %s %d, and now %s %s %d", term, d.Had, does, term, d.Has)
	case find.ShorterLog:
		return shorterLog(d)
	}
	return "it had taken part, and now starts empty"
}

func shorterLog(d find.ShorterLog) string {
	if d.Had == 0 {
		return "it lacks entries that it had acknowledged"
	}
	stored := "it had acknowledged"
	if d.AsLeader {
		stored = "as leader it had written"
	}
	return fmt.Sprintf("its log ends at entry %s, and %s entry %s", prose.Thousands(d.Has), stored, prose.Thousands(d.Had))
}

func forcing(d find.Forcing) string {
	text := gists[Forced] + phrase.Aside(d.Means)
	if d.OfAll {
		return text + ", like all other servers in these lines. Each goes on from what its own disk had"
	}
	text += ". What only the others had is left behind"
	if d.OldLeader != "" {
		text += ", and " + phrase.Subject(d.OldLeader) + " still led the old cluster: both may have taken writes"
	}
	return text
}

func restore(d find.Restore) string {
	switch {
	case d.Unequal:
		return "were not restored from the same snapshot, so they hold different data. Raft does not notice that, and does not fix it"
	case d.RanOn != "":
		return "restored a snapshot while " + phrase.Subject(d.RanOn) + " ran on in the old cluster: their data may differ"
	}
	return "restored a snapshot. What was written after that snapshot is gone"
}

// ofProcess tells what happened to a server's process. It is empty for any other detail.
func ofProcess(i *find.Incident) string {
	switch d := i.Detail.(type) {
	case find.Ending:
		if i.IsBackUnlogged {
			return ending(d) + ". Its log ends there" + endedBy(", but another one shows it back", i)
		}
		return ending(d) + endedBy(", and restarted", i)
	case find.SecondStart:
		return fmt.Sprintf("was started %s more, although no line shows that its earlier process had ended. %s %s",
			phrase.Times(d.Times), prose.Choose(d.Times, "The new process", "Each new process"), endedWith(d.Error))
	case find.Pause:
		return fmt.Sprintf("stood still for at least %s,%s: it wrote nothing and did not restart", d.AtLeast, until(i))
	case find.LateRaft:
		if i.To.Known() {
			return "ran, but its Raft did not start" + until(i) + ": it took no part"
		}
		return "started, but its Raft is not seen to start: it took no part"
	case find.Suspension:
		return "was " + cmp.Or(d.Name, "suspended") + until(i) + ": its process ran, and took no part"
	case find.DiskWait:
		took := "long"
		if d.Longest > 0 {
			took = d.Longest.String()
		}
		if i.To.Ref != i.From.Ref {
			return "waited for its disk again and again" + until(i) + ", once for " + took
		}
		return "waited " + took + " for its disk"
	case find.WrongSetting:
		return phrase.Expand(d.Note, phrase.Subject(cmp.Or(d.Peer, "another server")))
	}
	return ""
}

var mannerWords = map[find.Manner]string{
	find.InUnknownManner: "crashed or was stopped",
	find.OnRequest:       "was told to stop",
	find.WithoutData:     "refused to run without its data, and ended",
	find.AsNoMember:      "ended because its id had been removed from the cluster",
	find.WithoutWord:     "went down without a shutdown message",
	find.CrashOnDisk:     "went down without a clean shutdown",
	find.BySupervisor:    "exited",
	find.OrderlyOnDisk:   "was shut down in order",
}

// ending says how and when a process ended. Reports print its date in front of the sentence.
func ending(d find.Ending) string {
	how := mannerWords[d.How] + phrase.Aside(d.Words)
	switch {
	case d.How == find.WithError:
		return endedWith(d.Words)
	case d.BeforeLines:
		return how + " before these lines"
	case d.After.Time != 0:
		return how + " at this time or later"
	}
	return how
}

func endedWith(words string) string {
	return `ended with the error "` + strings.TrimSuffix(words, ".") + `"`
}

// ofContact tells what happened between a server and the others. It is empty for any other detail.
func ofContact(i *find.Incident) string {
	switch d := i.Detail.(type) {
	case find.Removal:
		if d.Addresses != nil {
			return "was removed from the cluster" + endedBy(", and its id was added again", i) +
				". That id has had the addresses " + phrase.Listed(d.Addresses) + ", so this may be another server"
		}
		return "was removed from the cluster" + endedBy(", and added again", i)
	case find.NeverAnswered:
		return "was added to the cluster, and no line shows that it ever answered"
	case find.Unreached:
		return unreached(d, i)
	case find.Isolation:
		text := gists[CutOff]
		if d.FromAll {
			text += " from the others"
		} else if d.FromLeader != "" {
			text += " from " + phrase.Subject(d.FromLeader)
		}
		return text + until(i) + ", and kept running"
	case find.NoConnection:
		return "and the others could not connect" + until(i) + ": " + d.Error
	case find.DeadLink:
		text := "was cut off from " + phrase.Listed(i.With) + until(i) + ". Both kept running, and "
		if d.Third == "" {
			return text + "no other server complained of them"
		}
		return text + "still reached " + phrase.Subject(d.Third)
	case find.OneWayLink:
		return "could not be reached by " + phrase.Listed(i.With) + until(i) + ", but its own requests arrived there: the link worked in one direction"
	case find.NoLinks:
		return "kept running, and none of them reached another" + until(i)
	}
	return ""
}

func unreached(d find.Unreached, i *find.Incident) string {
	text, start := "was out of reach", " until it started"
	if d.By != nil {
		text = "could not be reached by " + phrase.Listed(d.By)
	}
	if d.Running {
		text, start = "was running, but "+text, start+" again"
	}
	if d.Restarted {
		text += endedBy(start, i)
	} else {
		text += until(i)
	}
	if d.Error != "" {
		text += ": " + d.Error
	}
	return text
}
