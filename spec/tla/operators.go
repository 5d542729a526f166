package tla

import (
	"math/bits"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

var values = map[string]value.Value{
	"Nat": value.Naturals, "Int": value.Integers,
	"BOOLEAN": value.SetOf(value.True, value.False), "STRING": value.Strings,
	"EmptyBag": value.Tuple(),
}

type (
	op1 = func(a value.Value) value.Value
	op2 = func(a, b value.Value) value.Value
)

var unary = map[string]op1{
	"~":           func(a value.Value) value.Value { return a.Truth().Not().Value() },
	"-.":          func(a value.Value) value.Value { return integers(value.Int(0), a, minus) },
	"SUBSET":      value.Powerset,
	"DOMAIN":      value.Domain,
	"Cardinality": value.Card,
	"IsFiniteSet": func(a value.Value) value.Value { return isKnown(value.Card(a)) },
	"Known":       func(a value.Value) value.Value { return value.Is(!a.IsUnknown()).Value() }, // in mapping files
	"Len":         value.Len,
	"Head":        func(s value.Value) value.Value { return value.Apply(s, value.Int(1)) },
	"Tail":        func(s value.Value) value.Value { return rest(s, 2, 0) },
	"Last":        func(s value.Value) value.Value { return value.Apply(s, value.Len(s)) },
	"Seq":         value.Sequences,
	"ToSet":       value.Range,
	"Range":       value.Range,
	"Max":         func(s value.Value) value.Value { return value.Extreme(s, true) },
	"Min":         func(s value.Value) value.Value { return value.Extreme(s, false) },
	"SetToBag":    value.BagOf,
	"BagToSet":    value.Domain,
	"BagCardinality": func(b value.Value) value.Value {
		items, ok := value.InBag(b)
		if !ok {
			return value.Unknown
		}
		return value.Int(int64(len(items)))
	},
	"Permutations": value.Permutations,
	"SetToSeqs":    value.Orders,
	"SetToAnySeq": func(s value.Value) value.Value { // in community.tla
		items, ok := value.Contents(s)
		if !ok {
			return value.Unknown
		}
		return value.Tuple(items...)
	},
	"TLCEval": func(a value.Value) value.Value { return a },
	"Not": func(a value.Value) value.Value { // flips the bits up to the highest one
		return integers(a, a, func(x, _ int64) (int64, bool) { return x ^ (1<<bits.Len64(uint64(x)) - 1), x >= 0 })
	},
	"ToString": toString,
	"PrintT":   func(value.Value) value.Value { return value.True },
}

var binary = map[string]op2{
	"=":         func(a, b value.Value) value.Value { return value.Equal(a, b).Value() },
	"#":         func(a, b value.Value) value.Value { return value.Equal(a, b).Not().Value() },
	"<=>":       func(a, b value.Value) value.Value { return value.Equal(a, b).Value() },
	"<":         func(a, b value.Value) value.Value { return compare(a, b, func(x, y int64) bool { return x < y }) },
	">":         func(a, b value.Value) value.Value { return compare(a, b, func(x, y int64) bool { return x > y }) },
	"<=":        func(a, b value.Value) value.Value { return compare(a, b, func(x, y int64) bool { return x <= y }) },
	">=":        func(a, b value.Value) value.Value { return compare(a, b, func(x, y int64) bool { return x >= y }) },
	"+":         func(a, b value.Value) value.Value { return integers(a, b, plus) },
	"-":         func(a, b value.Value) value.Value { return integers(a, b, minus) },
	"*":         func(a, b value.Value) value.Value { return integers(a, b, times) },
	`\div`:      func(a, b value.Value) value.Value { return integers(a, b, div) },
	"%":         func(a, b value.Value) value.Value { return integers(a, b, mod) },
	"^":         func(a, b value.Value) value.Value { return integers(a, b, power) },
	"..":        interval,
	`\cup`:      value.Union,
	`\cap`:      value.Intersect,
	`\`:         value.Minus,
	`\subseteq`: func(a, b value.Value) value.Value { return value.Subset(a, b).Value() },
	`\subset`:   func(a, b value.Value) value.Value { return value.Subset(a, b).And(value.Equal(a, b).Not()).Value() },
	`\supseteq`: func(a, b value.Value) value.Value { return value.Subset(b, a).Value() },
	`\supset`:   func(a, b value.Value) value.Value { return value.Subset(b, a).And(value.Equal(a, b).Not()).Value() },
	":>":        func(a, b value.Value) value.Value { return value.Function([]value.Value{a}, []value.Value{b}) },
	"@@":        value.Merge,
	"(+)":       value.BagPlus,
	"(-)":       value.BagMinus,
	"BagAdd":    func(a, b value.Value) value.Value { return value.BagPlus(a, value.BagOfOne(b)) },
	"BagRemove": func(a, b value.Value) value.Value { return value.BagMinus(a, value.BagOfOne(b)) },
	"BagIn":     func(a, b value.Value) value.Value { return value.In(a, value.Domain(b)).Value() },
	"CopiesIn":  copiesIn,
	`\o`:        value.Concat,
	"Append":    value.Append,
	"Cons":      func(a, s value.Value) value.Value { return value.Concat(value.Tuple(a), s) },
	"IsPrefix":  isPrefix,
	"Contains":  func(s, a value.Value) value.Value { return value.In(a, value.Range(s)).Value() },
	"&": func(a, b value.Value) value.Value {
		return integers(a, b, func(x, y int64) (int64, bool) { return x & y, true })
	},
	"|": func(a, b value.Value) value.Value {
		return integers(a, b, func(x, y int64) (int64, bool) { return x | y, true })
	},
	"^^": func(a, b value.Value) value.Value {
		return integers(a, b, func(x, y int64) (int64, bool) { return x ^ y, true })
	},
	"shiftR": func(a, b value.Value) value.Value {
		return integers(a, b, func(x, y int64) (int64, bool) { return x >> uint64(y), y >= 0 })
	},
	"shiftL":   func(a, b value.Value) value.Value { return integers(a, integers(value.Int(2), b, power), times) },
	"TLCCache": func(a, _ value.Value) value.Value { return a },
	"Assert":   func(a, _ value.Value) value.Value { return a },
	"Print":    func(_, b value.Value) value.Value { return b },
}

func isKnown(v value.Value) value.Value {
	if v.IsUnknown() {
		return value.Unknown
	}
	return value.True
}

// rest returns a sequence from an element on, without some at its end.
func rest(s value.Value, from, without int64) value.Value {
	n, ok := value.Len(s).AsInt()
	if !ok || n == 0 {
		return value.Unknown
	}
	return value.SubSeq(s, from, n-without)
}

func copiesIn(a, bag value.Value) value.Value {
	if value.In(a, value.Domain(bag)) == value.No {
		return value.Int(0)
	}
	return value.Apply(bag, a)
}

func isPrefix(s, t value.Value) value.Value { return value.IsPrefix(s, t).Value() }

func compare(a, b value.Value, op func(x, y int64) bool) value.Value {
	x, ok := a.AsInt()
	y, ok2 := b.AsInt()
	if !ok || !ok2 {
		return value.Unknown
	}
	return value.Is(op(x, y)).Value()
}

func interval(a, b value.Value) value.Value {
	x, ok := a.AsInt()
	y, ok2 := b.AsInt()
	if !ok || !ok2 {
		return value.Unknown
	}
	return value.Interval(x, y)
}

// integers computes with integers; what does not fit into 62 bits has no value.
func integers(a, b value.Value, op func(x, y int64) (int64, bool)) value.Value {
	x, ok := a.AsInt()
	y, ok2 := b.AsInt()
	if !ok || !ok2 {
		return value.Unknown
	}
	n, ok := op(x, y)
	if !ok || n > 1<<61 || n < -1<<61 {
		return value.Unknown
	}
	return value.Int(n)
}

func plus(x, y int64) (int64, bool)  { return x + y, true }
func minus(x, y int64) (int64, bool) { return x - y, true }

func times(x, y int64) (int64, bool) {
	n := x * y
	return n, x == 0 || n/x == y
}

// div and mod round down, as TLA+ does: -1 % 3 = 2.
func div(x, y int64) (int64, bool) {
	if y == 0 {
		return 0, false
	}
	n := x / y
	if x%y != 0 && (x < 0) != (y < 0) {
		n--
	}
	return n, true
}

func mod(x, y int64) (int64, bool) {
	n, ok := div(x, y)
	return x - n*y, ok
}

func power(x, y int64) (int64, bool) {
	if y < 0 || y > 61 && x*x > 1 {
		return 0, false
	}
	n, ok := int64(1), true
	for i := int64(0); i < min(y, 62) && ok; i++ {
		if n, ok = times(n, x); n > 1<<61 || n < -1<<61 {
			return 0, false
		}
	}
	if y > 62 && x == -1 && y%2 == 1 {
		n = -1
	}
	return n, ok
}

// The operators of package speck have names that no specification in TLA+ can use.
func init() {
	unary["size of"] = func(a value.Value) value.Value {
		if a.IsSet() {
			return value.Card(a)
		}
		return value.Len(a)
	}
	binary["item of"] = func(f, x value.Value) value.Value {
		if f.Kind() == value.KindSequence { // counted from 0
			return value.Apply(f, integers(x, value.Int(1), plus))
		}
		return value.Apply(f, x)
	}
	binary["append of"] = func(s, x value.Value) value.Value {
		if x.Kind() == value.KindSequence {
			return value.Concat(s, x)
		}
		return value.Append(s, x)
	}
	binary["min of"] = func(a, b value.Value) value.Value {
		return integers(a, b, func(x, y int64) (int64, bool) { return min(x, y), true })
	}
	binary["max of"] = func(a, b value.Value) value.Value {
		return integers(a, b, func(x, y int64) (int64, bool) { return max(x, y), true })
	}
}
