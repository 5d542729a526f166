package recording

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/header"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/adapters/rpc"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// These tests are for what no verdict of a short trace shows.

const (
	aHeader  = `{"tracecheck":1,"voters":["a","b"],"wholeRun":true}`
	aState   = `{"server":"a","role":"follower","term":1,"commitIndex":0,"log":[{"term":1,"command":"x"}]}`
	aCall    = `{"from":"a","to":"b","request":{"term":1,"lastLogIndex":0,"lastLogTerm":0},"reply":{"term":1,"voteGranted":true}}`
	anEvent  = `{"server":"a","event":"Timeout","term":2}`
	anAction = `{"action":"Timeout","server":"a","term":4,"after":{"currentTerm":3}}`
)

// feed reads lines as a check does, and returns the reader and the last action.
func feed(d adapters.Decoder, lines ...string) (*reader, *spec.Action) {
	a := new(spec.Action)
	for _, line := range lines {
		a.Reset()
		d = Around(d)
		d.Decode(&ingest.Record{Data: []byte(line)}, a)
	}
	return Around(d).(*reader), a
}

func after(lines ...string) (*reader, *spec.Group) {
	r, _ := feed(native.Adapter.New(&spec.Groups{}), append([]string{aHeader}, lines...)...)
	return r, r.in.Groups.List[0]
}

func TestReaderAValueIsUnderlinedByTheReaderOfItsLine(t *testing.T) {
	r, _ := feed(rpc.Adapter.New(&spec.Groups{}), aHeader, aState, anEvent, anAction)
	for line, want := range map[string]string{aState: "1", anEvent: "2", anAction: "3"} {
		start, end := r.Span([]byte(line), spec.FieldTerm)
		assert.Equal(t, want, line[start:end], line)
	}
}

func TestReaderAnActionIsUnderlinedByItsOwnKeys(t *testing.T) {
	const line = `{"action":"Observe","server":"a","before":{"currentTerm":3},"entries":[{"index":7,"term":2}]}`
	for _, earlier := range []string{anAction, anEvent} {
		r, _ := feed(rpc.Adapter.New(&spec.Groups{}), aHeader, earlier)
		start, end := r.Span([]byte(line), spec.FieldEntryIndex)
		assert.Equal(t, "7", line[start:end], earlier)
	}
}

func TestReaderStatesFollowFigure2UnlessAProfileIsNamed(t *testing.T) {
	for header, mayFall := range map[string]bool{`{"tracecheck":1}`: true, `{"tracecheck":1,"profile":"etcd-raft"}`: false} {
		r, _ := feed(native.Adapter.New(&spec.Groups{}), header, aState)
		assert.Equal(t, mayFall, r.group.Profile.CommitMayFall, header)
	}
}

// countingEvents counts the states of which the reader of events is told.
type countingEvents struct {
	plain.Events
	states int
}

func (c *countingEvents) Follow(a *spec.Action) {
	c.states++
	c.Events.Follow(a)
}

func TestReaderAnOldStateDoesNotOverwriteLaterEvents(t *testing.T) {
	r, _ := after(aState)
	events := &countingEvents{Events: r.events}
	r.events = events
	feed(r, anEvent, anEvent)
	assert.Equal(t, 1, events.states)
}

func TestReaderActionsWithCallsAreANativeTrace(t *testing.T) {
	r, _ := after(anAction, aCall)
	assert.Equal(t, &native.Adapter, AdapterOf(r.in.Groups))
}

func TestReaderAReaderThatFlagsBringInHasMissedNoCall(t *testing.T) {
	groups := &spec.Groups{WholeRun: true}
	feed(unmappedEvents.New(groups), aState, aState) // the file of another server
	r, a := feed(unmappedEvents.New(groups), aState, aCall)
	assert.Zero(t, a.Flags&spec.LinesLost)
	assert.True(t, r.NeedsScout(), "its states must be read in their turn")
}

func TestReaderAFileThatJoinsAResumedCheckKeepsTheBootstrap(t *testing.T) {
	r, g := after(aState)
	*conventions.MemoryOfReader(&g.Recording) = nil // a saved state lacks it
	feed(native.Adapter.New(r.in.Groups), aHeader, `{"server":"b","role":"follower","term":0}`)
	assert.EqualValues(t, 1, g.Profile.BootstrapTerm)
}

func TestReaderStatesKeepWhatCallsHaveShownOfTheProfile(t *testing.T) {
	assert.True(t, profileOf(&header.Header{}, spec.Profile{AsksBeforeVoting: true}).AsksBeforeVoting)
}

func TestReaderAChangeOfVotersAmongActionsLeavesTheirMajoritiesCounted(t *testing.T) {
	_, g := after(anAction, `{"server":"a","config":{"voters":[["a"]]}}`)
	assert.False(t, g.Conventions.Denies(conventions.FixedVoters))
}

func TestReaderACandidateSaysNothingAboutHowVotesAreRecorded(t *testing.T) {
	_, g := after(`{"server":"a","role":"candidate","term":1}`, `{"server":"b","role":"candidate","term":1,"votedFor":"b"}`)
	assert.True(t, g.Profile.SelfVoteOnTimeout, "a state without the key does not deny its own vote")
	assert.False(t, g.Conventions.Holds(conventions.Votes), "no vote for another server was seen")
}

func TestReaderKeysThatNeverRepeatNeedBoundedMemory(t *testing.T) {
	r, g := after(aState)
	for i := range 2 * maxCached {
		feed(r, fmt.Sprintf(`{"k%d":1,"config":{"tick":%[1]d},%s`, i, aState[1:]))
	}
	assert.Len(t, g.Recording.Ignored, maxKeys)
	assert.LessOrEqual(t, len(r.group.layouts), maxCached)
	assert.LessOrEqual(t, len(r.group.configs), maxCached)
}

// A disk under "after" makes a line a state, although a native action has had the same keys outside it.
func TestReaderKeysUnderAfterArePartOfATemplate(t *testing.T) {
	const line = `{"action":"Restart","server":"a","after":{"role":"follower","term":0,"commitIndex":0,"log":[]%s}}`
	format := newFormat(plain.Mapping{}, false)
	shapeWith := func(disk string) shape {
		o := format.Parse(fmt.Sprintf(line, disk))
		defer o.Release()
		return o.Fields.shape
	}
	for range 4 {
		assert.Equal(t, ofAction, shapeWith(""))
	}
	assert.Equal(t, ofState, shapeWith(`,"stored":{"term":0}`))
}
