package metadata_test

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// TestConversations plays the conversations of testdata. A file is a list of
// blocks: a command, records, `----`, and what comes of them. The commands are
//
//	given [midway]     records that establish what is known; no breach. midway: there
//	                   were records before, which nobody has seen
//	broken D01 D02     records that break these rules, no more and no fewer
//	allowed D01        records that break nothing; each named rule is decided and holds
//	unknown D01        records that break nothing; each named rule cannot be decided
//
// broken, allowed and unknown begin each time from what was given last. After `----`
// stands what is broken, and how what the image knows differs from what was given: + what
// came, - what went. After given stands all that it knows.
//
// A record is its offset, its type, and its fields. Topics are A, B, ..., incarnations a, b, ...:
//
//	5 Topic A orders
//	6 Partition A-0 replicas=1,2,3 isr=1,2 leader=1 epochs=0/0    the leader's, the partition's
//	7 PartitionChange A-0 isr=1     also leader, replicas, adding, removing, elr, lastknown, recovering, dirs
//	8 RegisterBroker 1 epoch=8 incarnation=a    also fenced=1 or -1, stopping=1, dirs, supports=7,27
//	9 FenceBroker 1 epoch=8         and UnfenceBroker, UnregisterBroker, BrokerRegistrationChange
//	10 ProducerIds 1000
//	11 FeatureLevel metadata.version level=21
//	11 Config orders retention.ms=5   of a topic; "cluster" for the brokers' default, and no value removes it
//	11 AccessControlEntry a1 User:ann   and RemoveAccessControlEntry a1, UserScramCredential ann, ClientQuota app rate=5
//	11 EndBatch                     no record: the batch ends. LeaderChange begins the batches of another leader
//	11 ClearElr orders              or all
//	12 BeginTransaction             and EndTransaction, AbortTransaction, NotKnown, Unreadable
//	snapshot Topic A orders         a record of a snapshot, of which SnapshotFooter is the last;
//	                                behind it the image is compared with what was given
func TestConversations(t *testing.T) {
	shown := map[string]map[string]bool{"broken": {}, "allowed": {}, "unknown": {}}
	played := 0
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		played++
		given, midway := "", false
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "given" {
				given, midway = d.Input, d.HasArg("midway")
			}
			c := begin(t, !midway)
			c.play(d.Pos, given)
			assert.Empty(t, c.breaches, "what is given breaks something: %s", d.Pos)
			before := c.image.Show()
			if d.Cmd == "given" {
				return strings.Join(before, "\n")
			}
			c.found = [truths]map[string]int{{}, {}, {}}
			c.play(d.Pos, d.Input)
			var names []string
			for _, arg := range d.CmdArgs {
				names = append(names, arg.Key)
				if !assert.Contains(t, shown, d.Cmd, d.Pos) {
					continue
				}
				shown[d.Cmd][arg.Key] = true
			}
			c.judge(d, names)
			if strings.Contains(path, "offline") {
				return outages(c.image)
			}
			if strings.Contains(path, "guards") { // these are about decisions, and not about the image
				return c.breaches
			}
			return c.breaches + differences(before, c.image.Show())
		})
	})
	if files, err := filepath.Glob("testdata/*.txt"); err != nil || played < len(files) {
		return // not all of them were to be played
	}
	for _, r := range metadata.Rules {
		for command, rules := range shown {
			assert.True(t, rules[r.ID], "no conversation has %s %s %s", command, r.ID, r.Name)
		}
	}
}

// outages gives the counts, the causes and the steps. Records have no time in a conversation.
func outages(image *metadata.Image) (text string) {
	c := image.Census().Full()
	for _, line := range slices.Concat(c.Counts(), c.Causes()) {
		text += line + "\n"
	}
	for _, step := range c.Steps {
		text += "  " + step + "\n"
	}
	return cmp.Or(text, "nothing is wrong")
}

// truths is how many values a truth has.
const truths = int(spec.Fails) + 1

type conversation struct {
	t        *testing.T
	image    *metadata.Image
	load     *metadata.Image // of the snapshot that is read
	line     int
	found    [truths]map[string]int // by truth and id, how often
	breaches string
}

func begin(t *testing.T, whole bool) *conversation {
	return &conversation{t: t, image: metadata.New(whole), found: [truths]map[string]int{{}, {}, {}}}
}

// judge compares what the rules were found to be with what the block says.
func (c *conversation) judge(d *datadriven.TestData, names []string) {
	holds, unknown := c.found[spec.Holds], c.found[spec.Unknown]
	var broken []string
	for id := range c.found[spec.Fails] {
		broken = append(broken, id)
	}
	slices.Sort(broken)
	if d.Cmd == "broken" {
		assert.Equal(c.t, names, broken, d.Pos)
		return
	}
	assert.Empty(c.t, broken, "%s\n%s", d.Pos, c.breaches)
	for _, id := range names {
		if d.Cmd == "allowed" {
			assert.NotZero(c.t, holds[id], "%s: %s is not decided", d.Pos, id)
		} else {
			assert.NotZero(c.t, unknown[id], "%s: %s is not asked, or decided", d.Pos, id)
		}
	}
}

// play applies records, a line each.
func (c *conversation) play(pos, text string) {
	for _, line := range strings.Split(strings.TrimSpace(text), "\n") {
		words := strings.Fields(line)
		if len(words) < 2 {
			continue
		}
		c.line++
		ref := spec.Ref(c.line)
		switch words[1] {
		case "EndBatch":
			c.note(line, c.image.EndBatch())
			continue
		case "LeaderChange":
			c.image.Interrupt()
			continue
		}
		r, ok := record(words)
		if !ok {
			c.t.Errorf("%s: no such record: %s", pos, line)
			continue
		}
		if words[0] != "snapshot" {
			c.note(line, c.image.Apply(r, ref))
			continue
		}
		if r.Type == metadata.SnapshotHeader {
			c.load = metadata.New(true)
		}
		c.note(line, c.load.Apply(r, ref))
		if r.Type == metadata.SnapshotFooter {
			c.note(line, []metadata.Verdict{c.image.Compare(c.load)})
		}
	}
}

func (c *conversation) note(line string, verdicts []metadata.Verdict) {
	for _, v := range verdicts {
		id := metadata.Rules[v.Rule].ID
		c.found[v.Truth][id]++
		if v.Truth != spec.Fails {
			continue
		}
		c.breaches += fmt.Sprintf("%s\n  %s: %s\n  allowed: %s\n", line, id, v.Message, v.Allowed)
		if v.Ref != 0 {
			c.breaches += fmt.Sprintf("  because: record %d %s\n", v.Ref, v.Earlier)
		}
	}
}

// record reads a line's words.
func record(words []string) (*metadata.Record, bool) {
	r := &metadata.Record{}
	r.Reset()
	known := false
	for t := range metadata.SnapshotFooter {
		if t.String() == words[1] {
			r.Type, known = t, true
		}
	}
	for name, t := range map[string]metadata.Type{"NotKnown": metadata.NotKnown, "Unreadable": metadata.Unreadable, "SnapshotFooter": metadata.SnapshotFooter} {
		if name == words[1] {
			r.Type, known = t, true
		}
	}
	r.Offset, _ = strconv.ParseUint(words[0], 10, 64)
	rest := words[2:]
	if len(rest) > 0 && !strings.Contains(rest[0], "=") {
		known = known && about(r, rest[0])
		rest = rest[1:]
	}
	switch r.Type {
	case metadata.Topic, metadata.ACL:
		known = known && len(rest) == 1
		r.Name, rest = strings.Join(rest, ""), nil
	case metadata.Config, metadata.Quota:
		name, value, _ := strings.Cut(strings.Join(rest, ""), "=")
		r.Name, r.Deletes, rest = name, value == "", nil
		r.SetValue([]byte(value))
	}
	for _, w := range rest {
		known = known && field(r, w)
	}
	return r, known
}

// about reads what a record is about: the word behind its type.
func about(r *metadata.Record, word string) bool {
	number, err := strconv.Atoi(word)
	switch r.Type {
	case metadata.Topic, metadata.RemoveTopic:
		r.Topic[0] = word[0]
		return len(word) == 1
	case metadata.Partition, metadata.PartitionChange:
		r.Topic[0] = word[0]
		number, err = strconv.Atoi(strings.TrimPrefix(word[1:], "-"))
		r.Partition = int32(number)
	case metadata.ClearElr:
		r.Name = strings.TrimPrefix(word, "all")
		return true
	case metadata.ProducerIDs:
		r.NextProducerID = int64(number)
	case metadata.FeatureLevel, metadata.Credential, metadata.RemoveCredential:
		r.Name = word
		return true
	case metadata.ACL, metadata.RemoveACL:
		r.ID, r.ResourceType, r.Resource = word, 2, "orders"
		return true
	case metadata.Quota:
		r.Resource = "client-id " + word
		return true
	case metadata.Config:
		if r.ResourceType, r.Resource = 2, word; word == "cluster" {
			r.ResourceType, r.Resource = 4, ""
		}
		return true
	default:
		r.Broker = int32(number)
	}
	return err == nil
}

// field reads a field of a record.
func field(r *metadata.Record, word string) bool {
	name, value, _ := strings.Cut(word, "=")
	numbers := metadata.Ids{Known: true}
	for _, v := range strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == '/' }) {
		n, err := strconv.Atoi(strings.Replace(v, "none", "-1", 1))
		if err != nil && name != "incarnation" {
			return false
		}
		numbers.List = append(numbers.List, int32(n))
	}
	lists := map[string]*metadata.Ids{"replicas": &r.Replicas, "isr": &r.Isr, "adding": &r.Adding, "elr": &r.Elr, "lastknown": &r.LastKnownElr,
		"removing": &r.Removing, "dirs": &r.Directories}
	switch list := lists[name]; {
	case list != nil:
		*list = numbers
		return true
	case len(numbers.List) == 0:
		return false
	}
	switch n := numbers.List; name {
	case "leader":
		r.Leader = n[0]
	case "fenced":
		r.Fenced = int8(n[0])
	case "stopping":
		r.Stopping = int8(n[0])
	case "recovering":
		r.Recovering, r.Recovered = n[0] == 1, n[0] == 0
	case "supports":
		r.Features = []metadata.Feature{{Name: "metadata.version", Min: int16(n[0]), Max: int16(n[len(n)-1])}}
	case "level":
		r.Level = int16(n[0])
	case "epochs":
		r.LeaderEpoch, r.PartitionEpoch = n[0], n[len(n)-1]
	case "epoch":
		r.BrokerEpoch = int64(n[0])
	case "incarnation":
		r.Incarnation[0] = value[0]
	default:
		return false
	}
	return true
}

// differences says how what an image knows differs from what it knew.
func differences(before, after []string) (text string) {
	for _, l := range before {
		if !slices.Contains(after, l) {
			text += "- " + l + "\n"
		}
	}
	for _, l := range after {
		if !slices.Contains(before, l) {
			text += "+ " + l + "\n"
		}
	}
	if text == "" {
		return "the image is as before\n"
	}
	return text
}
