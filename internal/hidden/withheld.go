package hidden

// Transit is the send or the receipt of a message.
type Transit[Message any] struct {
	Message Message
	Line    uint64
	IsSend  bool

	IsRefusal bool // the line of a request says no to it, and may not show the term of that answer
}

// Withheld has the messages of a group whose lines were read as states, so that its replay has not got them.
type Withheld[Message any] struct{ transits []Transit[Message] }

func (w *Withheld[Message]) withheld() *Withheld[Message] { return w }

type withholder[Message any] interface{ withheld() *Withheld[Message] }

// Withhold adds to the [Withheld] of a group.
func Withhold[Message any](g withholder[Message], t Transit[Message]) {
	w := g.withheld()
	w.transits = append(w.transits, t)
}

// TakeWithheld empties the [Withheld] of a group, and returns what it had.
func TakeWithheld[Message any](g withholder[Message]) (all []Transit[Message]) {
	w := g.withheld()
	all, w.transits = w.transits, nil
	return all
}
