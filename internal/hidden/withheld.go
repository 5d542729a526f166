package hidden

// Transit is the send or the receipt of a message.
type Transit[Message any] struct {
	Message Message
	Line    uint64
	IsSend  bool

	IsRefusal bool // the line of a request says no to it, and may not show the term of that answer
}

// Withheld has the messages of a group that its replay has not got as steps: their lines were read as states, or only refuse a vote.
type Withheld[Message any] struct{ transits []Transit[Message] }

func (w *Withheld[Message]) withheld() *Withheld[Message] { return w }

type withholder[Message any] interface{ withheld() *Withheld[Message] }

// mostWithheld limits them for a reader whose lines are never replayed, as when files are surveyed.
const mostWithheld = 1 << 10

// Withhold adds to the [Withheld] of a group.
func Withhold[Message any](g withholder[Message], t Transit[Message]) {
	if w := g.withheld(); len(w.transits) < mostWithheld {
		w.transits = append(w.transits, t)
	}
}

// TakeWithheld empties the [Withheld] of a group, and returns what it had.
func TakeWithheld[Message any](g withholder[Message]) (all []Transit[Message]) {
	w := g.withheld()
	all, w.transits = w.transits, nil
	return all
}
