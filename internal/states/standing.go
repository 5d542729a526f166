package states

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file tells what the status output of any system says of its members. It decides no verdict.

// Standing is how the members of a cluster stand, as their status output says.
type Standing struct {
	Members []Member `json:"members"`
	Text    string   `json:"text"` // who leads, who is behind or ahead, and which errors are reported, in whole sentences
	Worst   string   `json:"-"`    // the worst of that in a few words; empty if nothing is wrong
	Words   Words    `json:"-"`
}

// Leader returns the member that leads in the latest term, or the zero value if none does. known is false if the members are
// not those of one whole cluster, or if s is nil.
func (s *Standing) Leader() (leader Member, known bool) {
	if s == nil || s.Members[0].Group != "" {
		return Member{}, false
	}
	for _, m := range s.Members {
		if m.Role == Leader && m.Term >= leader.Term {
			leader = m
		}
	}
	return leader, true
}

// Words are what a system calls the unit of a position, and a term.
type Words struct{ Unit, Term string }

// Member is the latest that is known of one member.
type Member struct {
	Name     string `json:"name"`
	Group    string `json:"group,omitempty"` // such as "stream ORDERS"; only the members of one group are compared
	Role     Role   `json:"role"`
	Term     uint64 `json:"term,omitempty"` // 0 if not shown
	Position uint64 `json:"position"`       // how far it has come, in [Words.Unit]; 0 if not shown
	Errors   string `json:"errors,omitempty"`
	Differs  bool   `json:"differs,omitempty"` // the text names it, because it is not like the others
}

// Role is what a member does.
type Role string

// The roles.
const (
	Leader   Role = "leader"
	Follower Role = "follower"
	Learner  Role = "learner"
	Observer Role = "observer"
	Absent   Role = "absent" // it has not answered, or its leader does not hear from it
)

// UsualLag is how far the members of a busy cluster may be apart only because they answer at different moments.
const UsualLag = 1000

// maxGroups is how many groups are told. One server of NATS may have thousands of streams.
const maxGroups = 3

// Stand tells how some groups of members stand. Of many groups it keeps those in trouble, or else the first. It returns nil if
// there is no group.
func Stand(w Words, groups ...[]Member) *Standing {
	var all []*Standing
	for _, members := range groups {
		all = append(all, standOne(w, members))
	}
	if len(all) == 0 {
		return nil
	}
	isFine := func(s *Standing) bool { return s.Worst == "" }
	troubled := slices.DeleteFunc(slices.Clone(all), isFine)
	told := all
	if len(all) > maxGroups && len(troubled) == 0 {
		told = all[:1]
	} else if len(all) > maxGroups {
		told = troubled[:min(len(troubled), maxGroups)]
	}
	whole, texts := &Standing{Words: w}, []string(nil)
	for _, s := range told {
		whole.Members, whole.Worst, texts = append(whole.Members, s.Members...), cmp.Or(whole.Worst, s.Worst), append(texts, s.Text)
	}
	if left := len(all) - len(told); left > 0 && len(troubled) > len(told) {
		texts = append(texts, fmt.Sprintf("Of the other %s, %s in trouble too.", prose.Plural(left, "group"),
			prose.Thousands(len(troubled)-len(told))+prose.Choose(len(troubled)-len(told), " is", " are")))
	} else if left > 0 {
		texts = append(texts, fmt.Sprintf("Nothing stands out in the other %s.", prose.Plural(left, "group")))
	}
	whole.Text = strings.Join(texts, " ")
	return whole
}

// A remark is something that stands out among the members of a group.
type remark struct {
	text    string   // a clause
	members []string // those that it singles out
	trouble bool     // otherwise a busy cluster may look like this
}

func standOne(w Words, members []Member) *Standing {
	s := &Standing{Members: slices.Clone(members)}
	answered := slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return m.Role == Absent })
	in := ""
	if group := members[0].Group; group != "" {
		in = "in " + group + ", "
	}
	remarks := slices.Concat([]remark{leadersOf(answered)}, errorsOf(answered), absencesOf(members), lagsOf(w, answered), termsOf(w, answered))
	var sentences []string
	for k, r := range remarks {
		if r.trouble && s.Worst == "" {
			s.Worst = in + r.text
		}
		if k == 0 {
			r.text = in + r.text
		}
		sentences = append(sentences, asSentence(r.text))
		for i := range s.Members {
			s.Members[i].Differs = s.Members[i].Differs || slices.Contains(r.members, s.Members[i].Name)
		}
	}
	s.Text = strings.Join(sentences, " ")
	return s
}

// asSentence ends a clause, and capitalises it unless it begins with a name.
func asSentence(clause string) string {
	for _, word := range []string{"in ", "no ", "none ", "every ", "node ", "server "} {
		if strings.HasPrefix(clause, word) {
			clause = strings.ToUpper(clause[:1]) + clause[1:]
		}
	}
	return clause + "."
}

// leadersOf says who leads. The leader may not have been asked, so it takes three members to be leaderless.
func leadersOf(members []Member) remark {
	leaders := namesOf(members, func(m Member) bool { return m.Role == Leader })
	switch {
	case len(leaders) == 1:
		return remark{text: leaders[0] + " leads"}
	case len(leaders) > 1:
		return remark{text: prose.List(leaders) + " each answer as leader", members: leaders, trouble: true}
	case len(members) >= 3:
		return remark{text: "no member answers as leader", trouble: true}
	}
	return remark{text: "no leader is among the members that have answered"}
}

// errorsOf says who reports which error.
func errorsOf(members []Member) (all []remark) {
	var told []string
	for _, first := range members {
		meaning := meaningOf(first.Errors)
		if first.Errors == "" || slices.Contains(told, meaning) {
			continue
		}
		told = append(told, meaning)
		names := namesOf(members, func(m Member) bool { return meaningOf(m.Errors) == meaning })
		if len(names) == len(members) && len(names) > 1 {
			all = append(all, remark{text: "every member reports " + meaning, trouble: true})
		} else {
			all = append(all, remark{prose.List(names) + prose.Choose(len(names), " reports ", " report ") + meaning, names, true})
		}
	}
	return all
}

// meaningOf explains the alarms of etcd, and quotes any other error.
func meaningOf(errors string) string {
	switch corrupt, full := strings.Contains(errors, "CORRUPT"), strings.Contains(errors, "NOSPACE"); {
	case corrupt && full:
		return "the alarms CORRUPT and NOSPACE, so the cluster refuses requests"
	case corrupt:
		return "the alarm CORRUPT, so the cluster refuses requests"
	case full:
		return "the alarm NOSPACE, so the cluster takes no writes"
	}
	return fmt.Sprintf("%q", errors)
}

func absencesOf(members []Member) []remark {
	names := namesOf(members, func(m Member) bool { return m.Role == Absent })
	if names == nil {
		return nil
	}
	return []remark{{prose.List(names) + prose.Choose(len(names), " does", " do") + " not answer", names, true}}
}

// lagsOf names the members that are far from the middle one, or that differ from others which are all at one position.
func lagsOf(w Words, members []Member) (all []remark) {
	usual, shown := middle(members, func(m Member) uint64 { return m.Position })
	level := namesOf(shown, func(m Member) bool { return m.Position == usual.Position })
	othersAreLevel := len(level) >= 2 && len(level) == len(shown)-1
	for _, m := range shown {
		gap, side := distance(m.Position, usual.Position), "behind"
		if m.Position > usual.Position {
			side = "ahead of"
		}
		if gap > UsualLag || gap > 0 && othersAreLevel {
			text := fmt.Sprintf("%s is %s %s %s", m.Name, prose.Plural(gap, w.Unit), side, prose.List(level))
			all = append(all, remark{text, []string{m.Name}, gap > UsualLag})
		}
	}
	return all
}

// termsOf names the members that are in another term than the middle one.
func termsOf(w Words, members []Member) (all []remark) {
	usual, shown := middle(members, func(m Member) uint64 { return m.Term })
	for _, m := range shown {
		if m.Term != usual.Term {
			text := fmt.Sprintf("%s is in %s %d, and %s in %[2]s %[5]d", m.Name, w.Term, m.Term, usual.Name, usual.Term)
			all = append(all, remark{text, []string{m.Name}, true})
		}
	}
	return all
}

// middle returns the members that show a number, and the one with its median. Of two middle ones it takes the higher.
func middle(members []Member, of func(Member) uint64) (usual Member, shown []Member) {
	shown = slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return of(m) == 0 })
	if len(shown) == 0 {
		return Member{}, nil
	}
	sorted := slices.SortedStableFunc(slices.Values(shown), func(a, b Member) int { return cmp.Compare(of(a), of(b)) })
	return sorted[len(sorted)/2], shown
}

func namesOf(members []Member, is func(Member) bool) (names []string) {
	for _, m := range members {
		if is(m) {
			names = append(names, m.Name)
		}
	}
	return names
}
