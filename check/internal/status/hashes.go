package status

import (
	"cmp"
	"fmt"
	"slices"
)

// A span is what a hash covers. Only hashes of one span can prove a difference.
type span struct {
	cluster, compacted string
	revision           uint64
}

// span returns what h covers, as far as its answer shows. Before 3.6 it does not repeat --rev. But members at one
// revision that one command has asked have hashed up to the same one.
func (h hash) span() span { return span{h.cluster, h.compacted, cmp.Or(h.revision, h.current)} }

// compareHashes reports members whose hashes differ, and says what agrees if none do.
func (o *Output) compareHashes() (found []Finding, agreed string) {
	rounds := o.rounds()
	for i, round := range rounds {
		camps := smallestLast(groupBy(round, func(h hash) uint64 { return h.sum }))
		if len(camps) == 1 {
			if members := len(groupBy(round, hash.who)); members > 1 {
				agreed = fmt.Sprintf("the hashes of the keys of %d members agree%s", members, atRevision(round))
				found = nil // what was in doubt is settled
			}
			continue
		}
		if round[0].revision > 0 && len(groupBy(round, func(h hash) uint64 { return h.revision })) == len(round) {
			continue // each has hashed up to another revision, as in any busy cluster
		}
		f := o.hashFinding(camps, slices.Concat(rounds[:i]...))
		if f.Unless == "" {
			return []Finding{f}, ""
		}
		found, agreed = []Finding{f}, ""
	}
	return found, agreed
}

// rounds groups the hashes that belong together: those of one command, or of commands that each ask one other member.
func (o *Output) rounds() (all [][]hash) {
	single := false
	for _, call := range groupBy(o.hashes, func(h hash) int { return h.call }) {
		asked := func(h hash) bool { return h.who() == call[0].who() }
		if single && len(call) == 1 && !slices.ContainsFunc(all[len(all)-1], asked) {
			all[len(all)-1] = append(all[len(all)-1], call[0])
			continue
		}
		all = append(all, groupBy(call, func(h hash) string { return h.cluster })...)
		single = len(call) == 1
	}
	return all
}

func atRevision(round []hash) string {
	if r := round[0].revision; r > 0 {
		return " at revision " + number(r)
	}
	return ""
}

// hashFinding judges a round whose hashes differ.
func (o *Output) hashFinding(camps [][]hash, earlier []hash) Finding {
	// It takes the pair that is best for a proof.
	odd, other := camps[len(camps)-1][0], camps[0][0]
	for i, camp := range camps {
		for _, h := range camp {
			for _, g := range slices.Concat(camps[:i]...) {
				if h.span() == g.span() && odd.span() != other.span() {
					odd, other = h, g
				}
			}
		}
	}
	var names []string
	f := Finding{Rule: "I09", Help: bySnapshots}
	for _, camp := range camps {
		for _, h := range camp {
			if h.sum == other.sum {
				names = append(names, o.name(h.answer))
			}
			if h != odd {
				f.Why = append(f.Why, o.hashClue(h))
			}
		}
	}
	f.Why = append(f.Why, o.hashClue(odd))
	f.Message = fmt.Sprintf("the hash of the keys of %s differs from that of %s", o.name(odd.answer), list(names))
	if f.Unless = o.hashDoubt(odd, other, earlier); f.Unless != "" {
		f.Help = "run " + o.hashCommand() + " twice, and check both outputs with the command line above each"
	} else {
		f.Message += atRevision([]hash{odd})
	}
	return f
}

func (o *Output) hashClue(h hash) Clue {
	text := fmt.Sprintf("has the hash %d", h.sum)
	if h.revision > 0 {
		text += " at revision " + number(h.revision)
	} else if h.current > 0 {
		text += ", and is at revision " + number(h.current)
	}
	if h.compacted != "" && h.compacted != "0" {
		text += ", compacted at " + h.compacted
	}
	return o.clue(h.answer, "%s", text)
}

// hashDoubt says why two different hashes prove nothing; it is empty if they do.
func (o *Output) hashDoubt(a, b hash, earlier []hash) string {
	repeated := func(h hash) bool {
		return slices.ContainsFunc(earlier, func(e hash) bool { return e.who() == h.who() && e.span() == h.span() && e.sum == h.sum })
	}
	switch {
	case a.compacted == "" || b.compacted == "":
		return "they have hashed different revisions, which only the output as JSON shows in full"
	case a.span().revision != b.span().revision, a.revision == 0 && a.call != b.call:
		return "they have hashed up to different revisions"
	case a.compacted != b.compacted:
		return "they have hashed from different compactions on"
	case a.compacted == "0":
		return ""
	case !repeated(a) || !repeated(b):
		return "one of them was compacting a store without live keys, whose hash changes meanwhile"
	case len(groupBy(o.statuses, func(e endpoint) string { return e.version })) > 1:
		return "they run different versions, which hash a store without live keys differently"
	}
	return ""
}
