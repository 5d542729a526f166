// Package script holds the steps of a run on the hunt's virtual clock, stores them, and shrinks them.
//
// A step names a message and never holds its text. So any part of a script is a run that a real network could cause, also for a
// program that has been changed since.
package script

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/power"
)

// Version is that of the stored form, which is the JSON of [Script]. Every later release must read it.
const Version = 1

// The sizes of a cluster in which the hunt works.
const MinNodes, MaxNodes = 3, 9

// Keys is how many the clients use. It may grow, but not shrink.
const Keys = 48

// Script is all that is needed to play a run again, besides the program.
type Script struct {
	Version int    `json:"version"`
	Finding string `json:"finding,omitempty"` // what the run has shown, such as the id of a rule

	// Flaky is there only if the script did not show its finding in every replay.
	Flaky *Odds `json:"flaky,omitempty"`

	Nodes     int            `json:"nodes"`
	Seed      uint64         `json:"seed"`    // gives the seeds of the servers' first lives
	Timeout   int64          `json:"timeout"` // the election timeout, in microseconds
	PowerLoss bool           `json:"powerLoss,omitempty"`
	Ordered   bool           `json:"orderedLinks,omitempty"`
	Header    map[string]any `json:"header,omitempty"`
	Only      []string       `json:"rules,omitempty"`
	Skip      []string       `json:"skip,omitempty"`

	Steps []Step `json:"steps,omitempty"`
}

// Odds say how often a script has shown its finding.
type Odds struct {
	Failed  int `json:"failed"`
	Replays int `json:"replays"`
}

// Verb is what a step does.
type Verb string

// The verbs. Those of requests are their types in the protocol.
const (
	Tick      Verb = "tick"    // the clock moves to the server's next timer
	TimeOut   Verb = "timeout" // the same, until the server sends a message
	Deliver   Verb = "deliver"
	Read      Verb = "read"
	Write     Verb = "write"
	CAS       Verb = "cas"
	Transfer  Verb = "transfer"
	SetVoters Verb = "set_voters"
	Restart   Verb = "restart"
	CutPower  Verb = "cut_power" // the server will lose power at a file operation, and restart
	Heal      Verb = "heal"      // the cluster runs without faults, and must recover. It has no server
)

var verbs = []Verb{Tick, TimeOut, Deliver, Read, Write, CAS, Transfer, SetVoters, Restart, CutPower, Heal}

// Step is one thing that is done to a server.
type Step struct {
	ID     int    `json:"id"` // from 1
	Do     Verb   `json:"do"`
	Server string `json:"server,omitempty"`
	After  int64  `json:"after,omitempty"` // microseconds since the step before

	// These are known only for a step that was just played.
	At     int64  `json:"-"` // the time when it ended, in microseconds
	Weight Weight `json:"-"`
	Needs  []int  `json:"-"` // the ids of the earlier steps without which it would probably do something else

	Message Message    `json:"message,omitzero"`
	Key     int        `json:"key,omitempty"`
	Value   int        `json:"value,omitempty"`
	Times   int        `json:"times,omitempty"` // makes a write a burst of so many; see [Step.Call]
	Old     int        `json:"old,omitempty"`   // the value that a compare-and-set expects
	Nodes   []string   `json:"nodes,omitempty"` // the new voters, or the new leader
	Seed    uint32     `json:"seed,omitempty"`  // of what the files lose, and of the next life
	Cut     *power.Cut `json:"cut,omitempty"`   // for a restart, a second loss of power while the server recovers
}

// Message names one that was sent to the server of a step.
type Message struct {
	From  string `json:"from"`
	Kind  string `json:"kind"`
	Cause int    `json:"cause"`         // the step in which it was sent; 0 for the start
	Nth   int    `json:"nth,omitempty"` // how many like it that step had sent before
}

// Names returns those of the servers of a cluster.
func Names(nodes int) (names []string) {
	for i := range nodes {
		names = append(names, fmt.Sprint("n", i))
	}
	return names
}

// Save writes the script with one step on each line.
func (s Script) Save(path string) error {
	var steps [][]byte
	for _, step := range s.Steps {
		line, err := json.Marshal(step)
		if err != nil {
			return err
		}
		steps = append(steps, line)
	}
	s.Version, s.Steps = Version, nil
	head, err := json.Marshal(s)
	if err != nil {
		return err
	}
	text := fmt.Appendf(bytes.TrimSuffix(head, []byte("}")), ",\"steps\":[\n%s\n]}\n", bytes.Join(steps, []byte(",\n")))
	return os.WriteFile(path, text, 0o644)
}

// Load reads a script.
func Load(path string) (*Script, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	s, err := parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return s, nil
}

func parse(text []byte) (*Script, error) {
	var s Script
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	lineAt := func(offset int64) int { return 1 + bytes.Count(text[:offset], []byte("\n")) }
	err := json.Unmarshal(text, &s)
	if syntax, is := errors.AsType[*json.SyntaxError](err); is {
		return nil, fmt.Errorf("line %d: the script is damaged: %w", lineAt(syntax.Offset), err)
	}
	if s.Version > Version {
		return nil, fmt.Errorf("the script has version %d, and this release reads version %d; upgrade tracecheck", s.Version, Version)
	}
	if s.Version < 1 {
		return nil, errors.New(`this is no script of a hunt, since it has no whole number as its "version"; hunt --keep DIR writes one as script.json`)
	}
	if wrong, is := errors.AsType[*json.UnmarshalTypeError](err); is {
		return nil, fmt.Errorf("line %d: the script is damaged: %q cannot be this %s", lineAt(wrong.Offset), wrong.Field, wrong.Value)
	}
	strict := json.NewDecoder(bytes.NewReader(text))
	strict.DisallowUnknownFields()
	if err = strict.Decode(new(Script)); err == nil {
		err = s.validate()
	}
	if err != nil {
		return nil, fmt.Errorf("the script is damaged: %w", err)
	}
	return &s, nil
}

// longestPause bounds the durations in a script, in microseconds.
const longestPause = int64(time.Hour / time.Microsecond)

func isDuration(microseconds int64) bool { return microseconds >= 0 && microseconds <= longestPause }

func (s *Script) validate() error {
	switch {
	case s.Nodes < MinNodes || s.Nodes > MaxNodes:
		return fmt.Errorf(`"nodes" must be from %d to %d`, MinNodes, MaxNodes)
	case !isDuration(s.Timeout):
		return errors.New(`"timeout" is out of range`)
	case s.Flaky != nil && (s.Flaky.Failed < 0 || s.Flaky.Failed >= s.Flaky.Replays):
		return errors.New(`"flaky" must have fewer "failed" than "replays"`)
	case s.Steps == nil:
		return errors.New(`it has no "steps"`)
	}
	for i, step := range s.Steps {
		if err := step.validate(Names(s.Nodes)); err != nil {
			return fmt.Errorf("step %d %w", i+1, err)
		}
	}
	return nil
}

func (s Step) validate(servers []string) error {
	named := append([]string{s.Server}, s.Nodes...)
	switch {
	case !slices.Contains(verbs, s.Do):
		return fmt.Errorf("does %q, which is unknown", s.Do)
	case !isDuration(s.After):
		return errors.New(`has an "after" that is out of range`)
	case (s.Do == Transfer || s.Do == SetVoters) && len(s.Nodes) == 0:
		return errors.New(`has no "nodes"`)
	case s.Key < 0 || s.Key >= Keys:
		return errors.New(`has a "key" that is out of range`)
	case s.Times < 0 || s.Times > longestBurst:
		return fmt.Errorf(`has a "times" that is not from 1 to %d`, longestBurst)
	case s.Times > 0 && s.Do != Write:
		return errors.New(`has "times", which only a write can have`)
	case s.Do == CutPower && s.Cut == nil:
		return errors.New(`has no "cut"`)
	case s.Do == Deliver:
		named = append(named, s.Message.From)
	case s.Do == Heal:
		return nil
	}
	for _, name := range named {
		if !slices.Contains(servers, name) {
			return fmt.Errorf("names the server %q, which is not in the cluster", name)
		}
	}
	return nil
}
