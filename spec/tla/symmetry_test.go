package tla

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// joining is a trace specification whose lines do not say who joins or leaves. A line "check" asks a condition, in which
// each test puts its own way of telling the names apart.
const joining = `---- MODULE Joining ----
EXTENDS Naturals, Sequences, SequencesExt, FiniteSets, TLC, Json, IOUtils
Log == ndJsonDeserialize("log")
Name == {"a", "bb", "c", "d"}
Pair == {"c", "d"}
Rank == [n \in Name |-> IF n = "d" THEN 1 ELSE 0]
Somebody == CHOOSE n \in Pair : TRUE
Groups == SUBSET Pair
LineAt(l) == Log[l]
VARIABLES l, in, last
After(x) == x'
Init == l = 1 /\ in = {} /\ last = <<>>
Is(op) == l <= Len(Log) /\ Log[l].op = op /\ l' = l + 1
Join == Is("join") /\ \E n \in Name \ in : in' = in \cup {n} /\ last' = <<n>>
Leave == Is("leave") /\ \E n \in in : in' = in \ {n} /\ UNCHANGED last
Check == Is("check") /\ UNCHANGED <<in, last>> /\ (%s)
Next == Join \/ Leave \/ Check \/ (%s)
Fits == %s
====`

// TestSymmetryLosesNoBehaviour: with and without a symmetry, a search comes equally far. So that it cannot pass by
// finding none, it says where states must have been merged.
func TestSymmetryLosesNoBehaviour(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	for name, c := range map[string]struct {
		check, step, constraint string
		how                     *choosing // nil means every pick
		merges                  bool
	}{
		"nothing":          {check: `Cardinality(in) = 2`, merges: true},
		"a string":         {check: `"d" \in in`, merges: true},
		"a field":          {check: `[n \in Name |-> n \in in].d`, merges: true},
		"a record":         {check: `DOMAIN [d |-> 1] \subseteq in`, merges: true},
		"a subset":         {check: `Pair \subseteq in`, merges: true},
		"a lazy set":       {check: `in \in Groups`, merges: true},
		"a function":       {check: `\E n \in in : Rank[n] = 1`, merges: true},
		"a pick":           {check: `Somebody \in in /\ "c" \notin in`, merges: true},
		"the line":         {check: `Log[l].who \in in`, merges: true},
		"a key of a line":  {check: `DOMAIN Log[l].of \subseteq in`, merges: true},
		"a line ahead":     {check: `l + 2 <= Len(Log) => last = <<Log[l + 2].who>>`, merges: true},
		"a line before":    {check: `l > 2 => Log[l - 2].who \in in`, merges: true},
		"the first line":   {check: `Log[1].who \in in`, merges: true},
		"a hidden cursor":  {check: `LineAt(1 + (l \div 4)).who \in in`},
		"any line":         {check: `\E i \in 1..(l \div 3) : last = <<Log[i].who>>`},
		"a line after":     {check: `FALSE`, step: `l + 3 <= Len(Log) /\ l' = l + 3 /\ After(Log[l]).who \in in /\ UNCHANGED <<in, last>>`},
		"a composition":    {check: `FALSE`, step: `(l + 2 <= Len(Log) /\ l' = l + 2 /\ UNCHANGED <<in, last>>) \cdot (Log[l].who \in in /\ UNCHANGED <<l, in, last>>)`},
		"a constraint":     {check: `TRUE`, constraint: `l <= Len(Log) /\ Log[l].op = "check" => Log[l].who \in in`},
		"a step back":      {check: `FALSE`, step: `UNCHANGED <<in, last>> /\ l' = IF l = 2 /\ Cardinality(in) = 1 THEN 1 ELSE IF l = 1 /\ in = {Log[l].who} THEN Len(Log) + 1 ELSE l`},
		"the first pick":   {check: `(CHOOSE n \in in \cup Name : TRUE) \in in`, how: &choosing{first: true}},
		"a length":         {check: `\E n \in in : Len(n) = 2`},
		"a longer name":    {check: `\E n \in in : n \o "!" = "d!"`},
		"a part of a name": {check: `\E n \in in : SubSeq(n, 1, 1) = "b"`},
		"a printed name":   {check: `ToString(last) = "<<\"d\">>"`},
		"the environment":  {check: `IOEnv.WHO \in in`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text := fmt.Sprintf(joining, c.check, cmp.Or(c.step, "FALSE"), cmp.Or(c.constraint, "TRUE"))
			m, err := syntax.Parse("Joining.tla", []byte(text), nil)
			require.NoError(t, err)
			merged, refused := 0, 0
			for seed := range uint64(40) {
				log := joiningLog(rand.New(rand.NewPCG(seed, 1)))
				plain, symmetric := searchOf(t, m, log, c.how), searchOf(t, m, log, c.how)
				plain.searchWhole(strategy{})
				symmetric.searchWhole(strategy{merges: true, judgesLater: true})
				require.Equal(t, plain.accepted != nil, symmetric.accepted != nil, "seed %d: %v", seed, log)
				require.Equal(t, plain.best().read, symmetric.best().read, "seed %d: %v", seed, log)
				if symmetric.merging != nil {
					merged += len(symmetric.merging.merged)
				}
				if symmetric.accepted == nil {
					refused++
				}
			}
			if c.merges {
				require.Positive(t, merged)
				require.Positive(t, refused)
			}
		})
	}
}

func joiningLog(random *rand.Rand) (log []value.Value) {
	members := 0
	for range 4 + random.IntN(6) {
		op := "check"
		switch n := random.IntN(4); {
		case members == 0 || n < 2 && members < 3:
			op = "join"
			members++
		case n == 2:
			op = "leave"
			members--
		}
		who := value.String([]string{"a", "bb", "c", "d", "d", "nobody"}[random.IntN(6)])
		of := value.Record(nil, nil)
		if op == "check" {
			of = value.Record([]string{[]string{"c", "d"}[random.IntN(2)]}, []value.Value{value.True})
		}
		log = append(log, value.Record([]string{"op", "who", "of"}, []value.Value{value.String(op), who, of}))
	}
	if random.IntN(2) == 0 { // no step reads this line, so every state is tried
		log = append(log, value.Record([]string{"op", "who"}, []value.Value{value.String("end"), value.String("nobody")}))
	}
	return log
}

func searchOf(t *testing.T, m *syntax.Module, log []value.Value, how *choosing) *traceRun {
	if how != nil {
		how = &choosing{first: how.first} // a search leaves notes in it
	}
	o := Options{Init: "Init", Next: "Next", constraints: []string{"Fits"}, World: World{Environment: map[string]string{"WHO": "d"}}}
	r, err := newTraceRun(m, o, log, how)
	require.NoError(t, err)
	unmet, err := r.compile()
	require.NoError(t, err)
	require.Nil(t, unmet)
	return r
}

// TestOperatorsIgnoreNames: renaming the operands of an operator renames its result, unless a list says otherwise.
func TestOperatorsIgnoreNames(t *testing.T) {
	a, b := value.String("a"), value.String("ab")
	y := newSymmetry([]value.Value{value.SetOf(a, b)})
	require.NotNil(t, y)
	require.True(t, y.maySwap(0, 1, nil)) // from now on, renamed swaps them

	bag := value.Function([]value.Value{a, b}, []value.Value{value.Int(1), value.Int(2)})
	operands := []value.Value{
		a, b, value.Int(1), value.True, bag, value.SetOf(a), value.SetOf(a, b), value.SetOf(value.SetOf(a), value.SetOf(a, b)),
		value.Tuple(a), value.Tuple(a, b), value.Tuple(b, b, a),
	}
	mayDiffer := func(name string, operands ...value.Value) bool {
		hasString := slices.ContainsFunc(operands, func(v value.Value) bool { return v.Kind() == value.KindString })
		isOfSpeck := name == "size of" || name == "append of"
		return isOfSpeck || slices.Contains(readAll, name) || hasString && slices.Contains(readLetters, name)
	}
	compare := func(name string, result, ofRenamed value.Value) {
		result, ofRenamed = value.Built(result), value.Built(ofRenamed)
		if isConcrete(result) {
			require.True(t, value.Identical(y.renamed(result), ofRenamed), "%s gives %v, and with swapped names %v", name, result, ofRenamed)
		}
	}
	for _, x := range operands {
		for _, name := range slices.Sorted(maps.Keys(unary)) {
			if !mayDiffer(name, x) {
				compare(name, unary[name](x), unary[name](y.renamed(x)))
			}
		}
		for _, z := range operands {
			for _, name := range slices.Sorted(maps.Keys(binary)) {
				if !mayDiffer(name, x, z) {
					compare(name, binary[name](x, z), binary[name](y.renamed(x), y.renamed(z)))
				}
			}
		}
	}
}
