package consumers_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/consumers"
)

// TestConversations plays the conversations of testdata. Below "given" stand the records of a coordinator about the group g, one
// for each offset. Those in one line, parted by semicolons, are one batch.
//
//	generation 7: a has x-0 x-1, b has x-2     of the classic protocol; "loose" if the assignor may give a partition to two
//	                                           "of x" subscribes all members, "cooperative of x" too; z was created with two partitions
//	epoch 7                                    of the new one
//	a in 7 owns x-0 x-1                        a member of the new protocol
//	a wants x                                  it subscribes; "a is stable in 7 with x-0" owns all that it is to get
//	a left
//	offset of x-0 deleted                      topic y was deleted at some time
//	commit x-0 120                             "commit x-0 120 by 7" is within the transaction of producer 7
//	7 commits                                  or aborts
//	group deleted
//	after 90000                                so many milliseconds pass; "seen running" gives the last sign of life
//	gap                                        records were compacted away
func TestConversations(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			c := &consumers.Coordinator{Kept: func(partition string) bool { return partition[0] != 'y' }}
			c.CreatedWith = func(topic string) int { return map[string]int{"z": 2}[topic] }
			c.NoRewinds = d.HasArg("no-rewinds")
			c.Now = 1_000_000
			offset := int64(0)
			for _, line := range strings.Split(d.Input, "\n") {
				for _, record := range strings.Split(line, "; ") {
					if record != "gap" {
						c.At(offset)
						say(t, c, offset, record)
					}
					offset++
				}
				c.Ends()
			}
			return told(c)
		})
	})
}

var (
	generationLine = regexp.MustCompile(`^generation (\d+)( loose| cooperative)?(?: of (\w+))?: (.*)$`)
	epochLine      = regexp.MustCompile(`^epoch (\d+)$`)
	memberLine     = regexp.MustCompile(`^(\w+) in (\d+) owns ?(.*)$`)
	stableLine     = regexp.MustCompile(`^(\w+) is stable in (\d+) with ?(.*)$`)
	commitLine     = regexp.MustCompile(`^commit (\S+) (\d+)(?: by (\d+))?$`)
	deletedLine    = regexp.MustCompile(`^offset of (\S+) deleted$`)
)

func say(t *testing.T, c *consumers.Coordinator, at int64, record string) {
	if m := generationLine.FindStringSubmatch(record); m != nil {
		var owners []consumers.Owner
		for _, o := range strings.Split(m[4], ", ") {
			id, owns, _ := strings.Cut(o, " has ")
			owners = append(owners, consumers.Owner{ID: id, Partitions: strings.Fields(owns), Topics: strings.Fields(m[3])})
		}
		c.Generation(at, "g", number(m[1]), m[2] != " loose", owners)
		if m[3] != "" {
			c.Assigned(at, "g", m[2] == " cooperative")
		}
	} else if id, topics, ok := strings.Cut(record, " wants "); ok {
		c.Subscribes("g", id, strings.Fields(topics), true)
	} else if m := stableLine.FindStringSubmatch(record); m != nil {
		c.Member(at, "g", m[1], number(m[2]), strings.Fields(m[3]))
		c.Settles("g", m[1])
	} else if m := epochLine.FindStringSubmatch(record); m != nil {
		c.Epoch(at, "g", number(m[1]))
	} else if m := memberLine.FindStringSubmatch(record); m != nil {
		c.Member(at, "g", m[1], number(m[2]), strings.Fields(m[3]))
	} else if m := deletedLine.FindStringSubmatch(record); m != nil {
		c.Deleted(at, "g", m[1])
	} else if m := commitLine.FindStringSubmatch(record); m != nil {
		if commit := (consumers.Commit{Group: "g", Partition: m[1], Offset: int64(number(m[2])), At: at}); m[3] == "" {
			c.Commits(commit)
		} else {
			c.Prepares(int64(number(m[3])), commit)
		}
	} else if producer, end, _ := strings.Cut(record, " "); end == "commits" || end == "aborts" {
		c.EndsTransaction(int64(number(producer)), end == "commits")
	} else if wait, ok := strings.CutPrefix(record, "after "); ok {
		c.Now += int64(number(wait))
	} else if record == "seen running" {
		c.Until = c.Now
	} else if record == "group deleted" {
		c.Gone("g")
	} else if id, ok := strings.CutSuffix(record, " left"); ok {
		c.Left("g", id)
	} else {
		require.Fail(t, "this says nothing", "%q", record)
	}
}

func number(text string) int32 {
	n, _ := strconv.Atoi(text)
	return int32(n)
}

func told(c *consumers.Coordinator) string {
	breaches, _ := c.Finish()
	var out strings.Builder
	for _, b := range breaches {
		fmt.Fprintf(&out, "%s %s\n", b.Rule.ID, b.Message)
		for _, e := range b.Why {
			fmt.Fprintf(&out, "  offset %d: %s\n", e.Ref-1, e.What)
		}
	}
	for _, r := range c.Rewinds() {
		fmt.Fprintln(&out, r)
	}
	if out.Len() == 0 {
		return "right\n"
	}
	return out.String()
}

// TestEveryRuleIsShown: each rule is broken in a conversation.
func TestEveryRuleIsShown(t *testing.T) {
	var all []string
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string {
			all = append(all, d.Expected)
			return d.Expected
		})
	})
	for _, r := range consumers.Rules {
		require.True(t, slices.ContainsFunc(all, func(text string) bool { return strings.Contains("\n"+text, "\n"+r.ID+" ") }), "%s %s", r.ID, r.Name)
	}
}
