package kraftcheck

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// refuse ends the behaviour at a step, and cites the false condition of its operator.
func (f *Follower) refuse(step, problem, operator string, args ...any) {
	if f.hasEnded() {
		return
	}
	f.Refusal = f.breach(step, problem)
	why := f.model.Why(f.state, operator, valuesOf(args)...)
	if why == nil || why.Source == nil {
		return
	}
	text := why.Source.Lines[why.Line-1]
	c := &spec.Condition{Place: why.Place.String(), Line: why.Line, Text: text, From: why.Column - 1, To: len(text)}
	if why.LastLine == why.Line {
		c.To = why.End - 1
	}
	if !why.Left.None() {
		c.Values = fmt.Sprintf("  %s is %s", why.Sides[0], why.Left)
	}
	f.Refusal.Condition = c
}

func (f *Follower) checkInvariants(action string) {
	switch broken, err := f.model.Broken(nil, f.state); {
	case err != nil:
		f.stop(err.Error())
	case broken != "":
		f.Refusal = f.breach(action, "breaks "+broken)
	}
}

func (f *Follower) breach(step, problem string) *spec.Breach {
	message := fmt.Sprintf("%s does not allow this step: %s %s", Name, step, problem)
	return &spec.Breach{Server: f.source.Writer, Ref: f.source.Ref, Step: step, Message: message}
}

// call writes an operator with its arguments.
func call(operator string, args ...any) string {
	var texts []string
	for _, v := range valuesOf(args) {
		texts = append(texts, v.Whole())
	}
	return operator + "(" + strings.Join(texts, ", ") + ")"
}
