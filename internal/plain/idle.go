package plain

import (
	"hash/maphash"
	"sync/atomic"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/jsonline"
	"github.com/tracecheck/tracecheck/internal/names"
)

// An application commits and applies things too, and its sentences hold ids, so no two of them are alike. A line is idle if it is no
// step and shows no value of Raft. That does not depend on its ids and numbers, so only the first line of each wording is parsed.

// idleLines remembers the answers for recent wordings. Several goroutines may use it.
type idleLines struct {
	format   *jsonline.Format[line]
	troubles *adapters.Words // that any log is searched for
	seed     maphash.Seed
	answers  [1 << 12]atomic.Uint64 // the hash of a wording, whose lowest bit is replaced by the answer
}

func newIdleLines(m Mapping) *idleLines {
	return &idleLines{format: m.format(), troubles: adapters.NewWords(adapters.Vocabulary{AnyCase: true}), seed: maphash.MakeSeed()}
}

// has reports whether a line is idle.
func (i *idleLines) has(text []byte) bool {
	var memory [512]byte
	hash := maphash.Bytes(i.seed, appendWording(memory[:0], text))
	slot := &i.answers[hash>>1%uint64(len(i.answers))]
	answer := slot.Load()
	if answer>>1 != hash>>1 {
		answer = hash &^ 1
		if l := parse(i.format, string(text)); l.isIdle() {
			answer++
		}
		slot.Store(answer)
	}
	return answer&1 == 1 && !i.troubles.Matter(text)
}

func (l *line) isIdle() bool {
	if l.shape == nil || l.title == "" || l.isMapped || l.header != "" {
		return false
	}
	for k := range names.NumKeys {
		switch k.Holds() {
		case names.RoleName, names.Number, names.Flag, names.List, names.Collection:
			if l.has(k) {
				return false
			}
		}
	}
	e := l.event
	return e.Step == names.Unknown || e.Certainty == names.Likely && e.Step.Topic() == names.OfLog && e.Step != names.Reconfigure
}

// appendWording adds a line with a 0 for each number, and a # for each hexadecimal id.
func appendWording(wording, text []byte) []byte {
	const shortestID = 8
	for at := 0; at < len(text); at++ {
		start, kinds := at, byte(0)
		for ; at < len(text) && hexKinds[text[at]] != 0; at++ {
			kinds |= hexKinds[text[at]]
		}
		switch {
		case at-start >= shortestID && kinds&hexLetter != 0:
			wording = append(wording, '#')
		case kinds == hexDigit:
			wording = append(wording, '0')
		case kinds != 0:
			wording = append(wording, text[start:at]...)
		}
		if at < len(text) {
			wording = append(wording, text[at])
		}
	}
	return wording
}

const (
	hexDigit = 1 << iota
	hexLetter
)

var hexKinds = func() (kinds [256]byte) {
	for _, c := range "0123456789" {
		kinds[c] = hexDigit
	}
	for _, c := range "abcdefABCDEF" {
		kinds[c] = hexLetter
	}
	return kinds
}()
