package own

import "github.com/tracecheck/tracecheck/spec"

// Rules are what every specification demands of a log.
var Rules = []*spec.Rule{notAStep, notShown, notSent, notTrue}

var (
	notAStep = &spec.Rule{
		ID: "T01", Name: "not-a-step", Statement: "every line is a step that the specification allows",
		Formula: `[Next]_vars`,
		Doc:     "With check --spec. Some state that the system may be in must allow the step. The report names the condition that is false in the one that comes nearest.",
		Breaks:  "A lock server grants a lock that somebody has.",
		Allowed: "The line leaves out an argument, and some value of it is allowed.",
		Causes:  "A check that was left out or runs outside the lock that protects it. Or the specification is stricter than the system needs to be.",
	}
	notShown = &spec.Rule{
		ID: "T02", Name: "shown-differently", Statement: "a step leads to the state that its line shows",
		Formula: `x' = the value that the line shows`,
		Doc:     "With check --spec. The line shows a variable, and no allowed step gives it that value.",
		Breaks:  "A counter shows 5 after it was 3 and one was added.",
		Allowed: "The line shows nothing of the counter.",
		Causes:  "An update that was lost or done twice, or a line that is written before the step and not after it.",
	}
	notSent = &spec.Rule{
		ID: "T03", Name: "not-sent", Statement: "a message is one that the specification has sent",
		Formula: `m \in messages`,
		Doc:     "With check --spec and a mapping file. The line shows a message, and no step before it has sent one like that.",
		Breaks:  "A participant receives a decision that the coordinator never took.",
		Allowed: "The same message arrives twice, where the network may repeat it.",
		Causes:  "An answer that is made from old state, or a sender whose lines are missing.",
	}
	notTrue = &spec.Rule{
		ID: "T04", Name: "invariant", Statement: "every state meets the invariants of the specification",
		Formula: `[]Inv`, AboutState: true,
		Doc:     "With check --spec. All steps were allowed, and an invariant of the configuration that was true before the line is false after it.",
		Breaks:  "Two clients have one lock.",
		Allowed: "Whether the invariant is true depends on something that no line shows.",
		Causes:  "The actions of the specification allow too much. TLC finds the same without a log.",
	}
)
