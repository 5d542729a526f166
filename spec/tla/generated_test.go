package tla

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// generated is a small trace specification of a queue, with its configuration and a log.
type generated struct {
	module, config string
	log            []logLine
	success        []string // the invariants whose violation means success, by option
	hasSign        bool     // there is such an invariant, by option or by convention
}

// logLine has a size of -1 if it lacks that field.
type logLine struct {
	op        string
	job, size int
}

func (l logLine) String() string {
	if l.size < 0 {
		return fmt.Sprintf(`{"op":%q,"job":%d}`, l.op, l.job)
	}
	return fmt.Sprintf(`{"op":%q,"job":%d,"size":%d}`, l.op, l.job, l.size)
}

func (l logLine) value() value.Value {
	names, fields := []string{"job", "op"}, []value.Value{value.Int(int64(l.job)), value.String(l.op)}
	if l.size >= 0 {
		names, fields = append(names, "size"), append(fields, value.Int(int64(l.size)))
	}
	return value.Record(names, fields)
}

const generatedModule = `---- MODULE Trace ----
EXTENDS Integers, Sequences, FiniteSets, TLC, Json
Log == ndJsonDeserialize("trace.ndjson")
VARIABLES queue, done, busy, l
vars == <<queue, done, busy, l>>
ASSUME TLCSet(1, 0) /\ TLCSet(2, FALSE)
Put(j) == j \notin queue /\ queue' = queue \cup {j}
Take(j) == j \in queue /\ queue' = queue \ {j}
Init == queue = {} /\ done = FALSE /\ busy \in %s /\ l = 1
Step == /\ %s
        /\ l' = l + 1
        /\ UNCHANGED <<done, busy>>
        /\ \/ Log[l].op = "put" /\ %s
           \/ Log[l].op = "take" /\ %s
Silent == %s
Finish == l > Len(Log) /\ %s
Next == Step \/ Silent \/ Finish
Spec == Init /\ [][Next]_vars %s

NotDone == l <= Len(Log)
Running == ~done
NotAccepted == ~(l > Len(Log) /\ queue = {})
InRange == l <= Len(Log) + 1
Small == Cardinality(queue) < 3
SizeFits == l > 1 => Log[l - 1].size = Cardinality(queue)
NoLeak == done => queue = {}
Drained == l > Len(Log) => ~ENABLED (\E j \in 1..3 : Take(j) /\ UNCHANGED <<done, busy, l>>)
NotStuck == l > Len(Log) \/ ENABLED Step

AllRead == <>(l > Len(Log))
StaysRead == <>[](l > Len(Log))
Served == \A j \in 1..3 : (j \in queue) ~> (j \notin queue)
OftenEmpty == []<>(queue = {})
Finishes == <>done
OftenIdle == []<>~busy \/ <>(Cardinality(queue) = 3)
Matched == [](l <= Len(Log) => [](TLCGet("queue") > 0 \/ l > Len(Log)))
NeverThree == [][3 \notin queue' \ queue]_queue
StartsIdle == ~busy /\ [](l >= 1)
Fair == WF_vars(Step)

Within == l <= Len(Log)
Few == Cardinality(queue) < 3
Mark == TLCSet(1, IF l > TLCGet(1) THEN l ELSE TLCGet(1)) /\ (l > Len(Log) /\ queue = {} => TLCSet(2, TRUE))
Exit == l > Len(Log) => TLCSet("exit", TRUE)
Steady == busy' = busy

Whole == TLCGet("stats").diameter - 1 = Len(Log)
AtLeast == TLCGet("stats").diameter > Len(Log)
Reached == TLCGet(1) > Len(Log)
Emptied == TLCGet(2)
====
`

// generate combines the ways to branch, to end and to tell success. The answers of TLC in testdata belong to these
// choices, in this order.
func generate(seed uint64) (g generated) {
	random := rand.New(rand.NewPCG(seed, 53))
	oneOf := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	// pick returns the usual choice three times in four.
	pick := func(usual string, others ...string) string {
		if random.IntN(4) > 0 {
			return usual
		}
		return oneOf(others...)
	}
	fairness := oneOf(`/\ WF_vars(Next)`, `/\ WF_vars(Next)`, `/\ WF_vars(Step) /\ WF_vars(Finish)`, `/\ SF_<<l, done>>(Step \/ Finish)`, ``)
	g.module = fmt.Sprintf(generatedModule,
		pick(`{FALSE}`, `BOOLEAN`),
		pick(`l <= Len(Log)`, `l <= Len(Log) /\ ~busy`, `l <= Len(Log) /\ ~busy`, `l < Len(Log)`, `TRUE`),
		pick(`Put(Log[l].job)`, `\E j \in 1..3 : Put(j)`, `Put(Log[l].job) /\ Cardinality(queue') = Log[l].size`),
		pick(`Take(Log[l].job)`, `\E j \in 1..3 : Take(j)`, `Assert(Log[l].job \in queue, "no such job") /\ Take(Log[l].job)`),
		pick(`FALSE`, `busy' = ~busy /\ UNCHANGED <<queue, done, l>>`, `busy /\ busy' = FALSE /\ UNCHANGED <<queue, done, l>>`,
			`l = 2 /\ ~busy /\ busy' = TRUE /\ UNCHANGED <<queue, done, l>>`, `\E j \in queue : Take(j) /\ UNCHANGED <<done, busy, l>>`),
		oneOf(`FALSE`, `FALSE`, `FALSE`, `UNCHANGED vars`, `UNCHANGED vars`, `queue = {} /\ UNCHANGED vars`,
			`done' = TRUE /\ UNCHANGED <<queue, busy, l>>`, `~done /\ queue = {} /\ done' = TRUE /\ UNCHANGED <<queue, busy, l>>`,
			`Assert(queue = {}, "jobs are left") /\ UNCHANGED vars`, pick(`UNCHANGED vars`, `UNCHANGED <<queue, l>>`)),
		fairness)

	config := []string{pick("SPECIFICATION Spec", "INIT Init NEXT Next"), oneOf("CHECK_DEADLOCK FALSE", "CHECK_DEADLOCK FALSE", "")}
	add := func(section, name string) {
		if name != "" {
			config = append(config, section+" "+name)
		}
	}
	sign := pick("", "NotDone", "NotDone", "Running", "NotAccepted")
	if g.hasSign = sign != ""; g.hasSign && sign != "NotDone" {
		g.success = []string{sign}
	}
	add("INVARIANT", pick("", "InRange", "Small", "SizeFits", "SizeFits", "NoLeak", "Drained", "NotStuck"))
	add("INVARIANT", sign)
	add("PROPERTY", oneOf("", "", "", "AllRead", "AllRead", "StaysRead", "Matched"))
	add("PROPERTY", pick("", "Served", "Served", "OftenEmpty", "Finishes", "OftenIdle", "NeverThree", "StartsIdle", "Fair", pick("Served", "Servd")))
	postcondition := pick("", "Whole", "Whole", "AtLeast", "Reached", "Emptied", pick("Whole", "Hole"))
	if postcondition == "Reached" || postcondition == "Emptied" {
		add("CONSTRAINT", "Mark")
	}
	add("POSTCONDITION", postcondition)
	add("CONSTRAINT", pick("", "", "Within", "Few", "Exit"))
	add("ACTION_CONSTRAINT", pick("", "", "", "Steady"))
	g.config = strings.Join(config, "\n") + "\n"
	g.log = generateLog(random)
	return g
}

// generateLog returns a healthy log that empties the queue, or every other time one with a fault.
func generateLog(random *rand.Rand) (log []logLine) {
	var queue []int
	for puts := 1 + random.IntN(4); puts > 0 || len(queue) > 0; {
		job := 1 + random.IntN(3)
		if at := slices.Index(queue, job); at >= 0 {
			queue = slices.Delete(queue, at, at+1)
			log = append(log, logLine{"take", job, len(queue)})
		} else if puts > 0 {
			queue, puts = append(queue, job), puts-1
			log = append(log, logLine{"put", job, len(queue)})
		}
	}
	some, last := &log[random.IntN(len(log))], &log[len(log)-1]
	switch random.IntN(12) {
	case 0:
		some.job = some.job%3 + 1
	case 1:
		last.job = last.job%3 + 1
	case 2:
		log = log[:len(log)-1]
	case 3:
		some.size = -1
	case 4:
		some.size++
	case 5:
		some.op = "steal"
	}
	return log
}
