package linear

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var ample = Budget{Steps: 1 << 24, Bytes: 1 << 28}

// anyOrder tries all orders. An optional operation may be left out, and so may one of unknown outcome.
func anyOrder(ops []*Op, value string, set []string, optional func(*Op) bool) bool {
	if !slices.ContainsFunc(ops, func(o *Op) bool { return o.definite() && !optional(o) }) {
		return true
	}
	for i, o := range ops {
		if slices.ContainsFunc(ops, func(earlier *Op) bool { return earlier.Return < o.Call }) {
			continue
		}
		rest := slices.Concat(ops[:i], ops[i+1:])
		next, nextSet, ok := value, set, true
		switch o.Kind {
		case Read:
			ok = o.Value == value && slices.Equal(slices.Sorted(slices.Values(o.Elements)), set)
		case Write:
			next = o.Value
		case Swap:
			next, ok = o.Value, value == o.Expected
		case Append:
			next += o.Value
		case Add:
			nextSet = slices.Compact(slices.Sorted(slices.Values(append(slices.Clone(set), o.Value))))
		}
		if ok && anyOrder(rest, next, nextSet, optional) || optional(o) && anyOrder(rest, value, set, optional) {
			return true
		}
	}
	return false
}

// randomHistory plays operations on a real object, and lets some reads see an older state or a wrong one.
func randomHistory(r *rand.Rand, kinds []Kind, length int, wrong float64) (ops []*Op) {
	values, sets := []string{""}, [][]string{nil}
	for i := range length {
		at := int64(10 * (i + 3))
		o := &Op{Kind: kinds[r.IntN(len(kinds))], Value: string(rune('a' + r.IntN(4))), Call: at - r.Int64N(22), Return: at + r.Int64N(22), Source: i}
		seen := len(values) - 1
		if r.Float64() < wrong {
			seen = r.IntN(len(values))
		}
		value, set := values[len(values)-1], sets[len(sets)-1]
		switch o.Kind {
		case Read:
			o.Value, o.Elements = values[seen], slices.Clone(sets[seen])
			if r.Float64() < wrong/2 && slices.Contains(kinds, Add) {
				o.Elements = []string{string(rune('a' + r.IntN(4)))}
			} else if r.Float64() < wrong/4 && !slices.Contains(kinds, Add) {
				o.Value = string(rune('a' + r.IntN(5)))
			}
		case Write:
			value = o.Value
		case Swap:
			o.Expected, value = values[seen], o.Value
		case Append:
			value += o.Value
		case Add:
			set = slices.Compact(slices.Sorted(slices.Values(append(slices.Clone(set), o.Value))))
		}
		if o.Kind != Read && r.IntN(5) == 0 {
			o.Return = Never
		}
		if o.definite() || r.IntN(2) == 0 {
			values, sets = append(values, value), append(sets, set)
		}
		ops = append(ops, o)
	}
	return ops
}

func describe(ops []*Op) string {
	var b strings.Builder
	for _, o := range ops {
		fmt.Fprintf(&b, "%+v\n", *o)
	}
	return b.String()
}

func TestAgainstAllOrders(t *testing.T) {
	runs := 20000
	if testing.Short() {
		runs = 1500
	}
	for name, kinds := range map[string][]Kind{
		"register": {Read, Read, Write}, "swaps": {Read, Write, Swap}, "store": {Read, Read, Write, Append, Append}, "set": {Read, Add},
	} {
		t.Run(name, func(t *testing.T) {
			anomalies := map[Anomaly]int{}
			for seed := range uint64(runs) {
				r := rand.New(rand.NewPCG(seed, 1))
				ops := randomHistory(r, kinds, 2+r.IntN(6), 0.5)
				var got Result
				if name == "set" {
					got = Set(ops)
				} else {
					got = Register(ops, "", ample)
				}
				require.False(t, got.Undecided)
				if anyOrder(ops, "", nil, func(*Op) bool { return false }) != (got.Proof == nil) {
					t.Fatalf("seed %d: the proof is %+v for\n%s", seed, got.Proof, describe(ops))
				}
				if p := got.Proof; p != nil {
					anomalies[p.Anomaly]++
					require.False(t, p.Whole, "seed %d", seed)
					require.Contains(t, p.Ops, p.Culprit)
					if anyOrder(ops, "", nil, func(o *Op) bool { return !slices.Contains(p.Ops, o) }) {
						t.Fatalf("seed %d: an operation outside of the proof explains\n%sin\n%s", seed, describe(p.Ops), describe(ops))
					}
					require.Equal(t, p.Anomaly == StaleRead || p.Anomaly == LostWrite, p.Missed != nil && p.Missed.Return < p.Culprit.Call)
				}
			}
			require.Len(t, anomalies, 4, "every anomaly occurs")
		})
	}
}

func TestLongHistory(t *testing.T) {
	ops := randomHistory(rand.New(rand.NewPCG(1, 1)), []Kind{Read, Write, Swap}, 20000, 0)
	ops = slices.DeleteFunc(ops, func(o *Op) bool { return !o.definite() })
	value := ""
	for i, o := range ops { // makes it sequential and right
		o.Call, o.Return, o.Expected = int64(2*i), int64(2*i+1), value
		if o.Kind == Read {
			o.Value = value
		}
		value = o.Value
	}
	small := Budget{Steps: 1 << 16, Bytes: 1 << 20}
	require.Equal(t, Result{}, Register(ops, "", small), "it is cut into parts")

	last := &Op{Kind: Read, Value: "z", Call: 1 << 20, Return: 1<<20 + 1}
	got := Register(append(ops, last), "", small).Proof
	require.Equal(t, &Proof{Anomaly: Unwritten, Ops: []*Op{last}, Culprit: last}, got)
}

// TestCulprit: of two reads that overlap, the one that returns the new value is right.
func TestCulprit(t *testing.T) {
	write := &Op{Kind: Write, Value: "a", Call: 1, Return: 2}
	stale, right := &Op{Kind: Read, Call: 3, Return: 5}, &Op{Kind: Read, Value: "a", Call: 4, Return: 6}
	want := &Proof{Anomaly: StaleRead, Ops: []*Op{write, stale}, Culprit: stale, Missed: write}
	require.Equal(t, want, Register([]*Op{write, stale, right}, "", ample).Proof)
}

func TestBudget(t *testing.T) {
	var ops []*Op
	for i := range 24 { // all overlap, and each value is read
		ops = append(ops, &Op{Kind: Write, Value: fmt.Sprint(i), Return: 9}, &Op{Kind: Read, Value: fmt.Sprint(i), Return: 9})
	}
	// Two more reads that overlap cannot both be right, but neither is plainly wrong.
	ops = append(ops, &Op{Kind: Read, Value: "0", Call: 10, Return: 11}, &Op{Kind: Read, Value: "1", Call: 10, Return: 11})
	require.Equal(t, Result{Undecided: true}, Register(ops, "", Budget{Steps: 1 << 16, Bytes: 1 << 30}))
	require.Equal(t, Result{Undecided: true}, Register(ops, "", Budget{Steps: 1 << 30, Bytes: 1 << 16}))
}

// inTurn makes operations follow each other.
func inTurn(ops ...*Op) []*Op {
	for i, o := range ops {
		o.Call = int64(2 * i)
		if o.definite() {
			o.Return = o.Call + 1
		}
	}
	return ops
}

// TestPlainNeedsNoSearch: the budget allows no step of a search, and hardly more than one for each append.
func TestPlainNeedsNoSearch(t *testing.T) {
	crowd := []*Op{{Kind: Write, Value: "old", Call: -4, Return: -3}, {Kind: Write, Value: "new", Call: -2, Return: -1}}
	for i := range 30 {
		crowd = append(crowd, &Op{Kind: Write, Value: fmt.Sprint(i), Return: 9}, &Op{Kind: Read, Value: fmt.Sprint(i), Return: 9})
	}
	stale := &Op{Kind: Read, Value: "old", Return: 9}
	require.Equal(t, []*Op{crowd[0], crowd[1], stale}, Register(append(slices.Clone(crowd), stale), "", Budget{}).Proof.Ops)

	var appends []*Op
	var whole strings.Builder
	for i := range 5000 {
		appends = append(appends, &Op{Kind: Append, Value: fmt.Sprintf("x%d ", i)})
		whole.WriteString(appends[i].Value)
	}
	read := &Op{Kind: Read, Value: whole.String()}
	ops, little := inTurn(append(appends, read)...), Budget{Steps: 6000}
	require.Equal(t, Result{}, Register(ops, "", little))
	read.Value = strings.Replace(read.Value, "x2500 ", "", 1)
	require.Equal(t, &Proof{Anomaly: StaleRead, Ops: []*Op{ops[2500], read}, Culprit: read, Missed: ops[2500]}, Register(ops, "", little).Proof)

	// Two pieces have changed places. Only a search finds that, and its verdict outlasts a proof that is too dear.
	read.Value = strings.Replace(whole.String(), "x7 x8 ", "x8 x7 ", 1)
	require.Equal(t, &Proof{Ops: []*Op{read}, Culprit: read, Whole: true}, Register(ops, "", Budget{Steps: 6000, Bytes: 1 << 20}).Proof)
}

// TestSeenAndGone: a write that was read and is then missing is lost, even if its own outcome was unknown. It is only a
// stale read if it comes back, or if a single read has missed it.
func TestSeenAndGone(t *testing.T) {
	for _, kind := range []Kind{Write, Append, Add} {
		for _, outcome := range []int64{0, Never} {
			with := func() *Op { return &Op{Kind: Read, Value: "a", Elements: []string{"a"}} }
			judge := func(last ...*Op) Anomaly {
				ops := inTurn(append([]*Op{{Kind: kind, Value: "a", Return: outcome}, with(), {Kind: Read}}, last...)...)
				if kind == Add {
					return Set(ops).Proof.Anomaly
				}
				return Register(ops, "", ample).Proof.Anomaly
			}
			require.Equal(t, StaleRead, judge(), kind)
			require.Equal(t, LostWrite, judge(&Op{Kind: Read}), kind)
			require.Equal(t, StaleRead, judge(&Op{Kind: Read}, with()), kind)
			require.Equal(t, StaleRead, judge(with()), kind)
			require.Equal(t, StaleRead, judge(with(), &Op{Kind: Read}), kind)
			require.Equal(t, LostWrite, judge(with(), &Op{Kind: Read}, &Op{Kind: Read}), kind)
		}
	}
}

// TestStaleReadsOfAReplacedValue: a server that lags finds the key empty twice, and the others go on with it.
func TestStaleReadsOfAReplacedValue(t *testing.T) {
	judge := func(last string) Anomaly {
		ops := inTurn(&Op{Kind: Write, Value: "a"}, &Op{Kind: Read, Value: "a"}, &Op{Kind: Read}, &Op{Kind: Read},
			&Op{Kind: Write, Value: "b"}, &Op{Kind: Read, Value: last})
		return Register(ops, "", ample).Proof.Anomaly
	}
	require.Equal(t, StaleRead, judge("b"))
	require.Equal(t, LostWrite, judge(""))
}

// TestStaleReadOfAnOverlappingWrite: a deposed leader confirms its write late, and answers a read with it. Nothing is lost, although
// no later read finds that value.
func TestStaleReadOfAnOverlappingWrite(t *testing.T) {
	judge := func(call int64, reads ...string) *Proof {
		ops := []*Op{{Kind: Write, Value: "b", Call: 0, Return: 2}, {Kind: Write, Value: "a", Call: call, Return: 5}}
		for i, value := range reads {
			ops = append(ops, &Op{Kind: Read, Value: value, Call: int64(6 + 2*i), Return: int64(7 + 2*i)})
		}
		return Register(ops, "", ample).Proof
	}
	require.Equal(t, StaleRead, judge(1, "a", "b", "b").Anomaly)
	require.True(t, judge(1, "a", "b", "b").MissedMayBeStale)
	require.Equal(t, LostWrite, judge(1, "a", "a", "b", "b").Anomaly, "two reads have seen it last")
	require.Equal(t, LostWrite, judge(3, "a", "b", "b").Anomaly, "it was written last")
	require.False(t, judge(3, "a", "b", "b").MissedMayBeStale)
}

// TestLostSwapThatOverlapsAWrite: a swap comes after the write whose value it has found, whatever their times.
func TestLostSwapThatOverlapsAWrite(t *testing.T) {
	for expected, want := range map[string]Anomaly{"b": LostWrite, "": StaleRead} {
		proof := Register([]*Op{
			{Kind: Write, Value: "b", Call: 0, Return: 2},
			{Kind: Swap, Expected: expected, Value: "a", Call: 1, Return: 5},
			{Kind: Read, Value: "a", Call: 6, Return: 7},
			{Kind: Read, Value: "b", Call: 8, Return: 9},
			{Kind: Read, Value: "b", Call: 10, Return: 11},
		}, "", ample).Proof
		require.Equal(t, want, proof.Anomaly, expected)
	}
}
