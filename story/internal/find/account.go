package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// Account is what an incident meant for the leadership.
type Account struct {
	Led           []*spec.Group // the groups that lost their leader by it
	SeveralGroups bool          // the trace has more than one

	// Succession says who led after that, and LostMajority after another leader that could not do without the server. At most
	// one is set.
	Succession, LostMajority *Succession
}

// Succession is how a leadership was followed by the next.
type Succession struct {
	Leader string
	Next   string     // empty if no later leader is seen
	Wait   limit.Span // 0 if the lines do not show it
}

// conclude gives an incident its account, and puts its evidence in order.
func (q *analysis) conclude(i *Incident) {
	a := Account{SeveralGroups: q.groups != 1}
	var lost *leadership
	for _, o := range q.named[i.Server].leaderships {
		if o.lostTo == i || o.resignedFor == i {
			lost, a.Led = o, append(a.Led, o.group)
		}
	}
	if len(a.Led) == 1 && !q.skewed {
		a.Succession = lost.successionAfter(timeOf(i.From))
		if i.vague || lost.untimed {
			a.Succession.Wait = 0
		}
		if lost.next == nil && (q.untested || q.basis.Under(lost.from.Ref, i.From.Ref).Of(assume.OneServer) != nil) {
			a.Succession = nil // a successor need not show, or another server has led
		}
	} else if o := i.lostMajority; o != nil {
		a.LostMajority = o.successionAfter(o.left.at())
		if o.untimed {
			a.LostMajority.Wait = 0
		}
		i.cite(o.left.Place, LosesMajority)
	}
	i.Account, i.Word, i.System = a, q.word, q.system
	slices.SortStableFunc(i.Evidence, func(a, b Clue) int {
		return cmp.Or(cmp.Compare(timeOf(a.Place), timeOf(b.Place)), cmp.Compare(a.Ref, b.Ref))
	})
}

// successionAfter returns what followed a leadership that ended at an instant.
func (o *leadership) successionAfter(end instant) *Succession {
	s := &Succession{Leader: o.leader.name}
	if o.next != nil {
		s.Next, s.Wait = o.next.leader.name, o.next.from.at().since(end)
	}
	return s
}
