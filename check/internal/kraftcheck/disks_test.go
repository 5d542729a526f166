package kraftcheck

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// disksOf reads the synthetic logs of the nodes 1, 2 and so on. Each digit in a list is a node. The words are:
//
//	L5:21:123  a LeaderChange of epoch 5, granted by its leader 2 and by 1, among the voters 1, 2 and 3
//	D5, V5:12  data, and a record of voters
//	M11        a record that sets metadata.version, in the batch before
//	S5, @9     a snapshot that ends here, and a jump to offset 9
func disksOf(logs ...string) *Disks {
	d, g := &Disks{}, new(spec.Groups).Get("", spec.Profile{}, 0)
	set := func(digits string) (s spec.Set) {
		for _, digit := range []byte(digits) {
			s.Add(g.Server([]byte{digit}))
		}
		return s
	}
	for node, log := range logs {
		var end uint64
		for _, word := range strings.Fields(log) {
			parts := strings.Split(word[1:], ":")
			a := kraft.Action{Kind: kraft.BatchHeld, Epoch: certain(strconv.ParseUint(parts[0], 10, 64)), Base: end, Offset: end + 1}
			switch word[0] {
			case 'L':
				a.Kind = kraft.LeaderChangeHeld
				a.Change = kraft.LeaderChange{Known: true, Leader: g.Server([]byte(parts[1][:1])), Granting: set(parts[1]), Voters: set(parts[2])}
			case 'V':
				a.Lists, a.Set.Known = true, true
				for _, id := range set(parts[1]).Members() {
					a.Set.Keys = append(a.Set.Keys, kraft.Key{ID: id})
				}
			case 'S':
				a.Kind, a.Offset = kraft.SnapshotHeld, end
			case 'M':
				a.Kind, a.Offset = kraft.RecordHeld, end
				a.Record = &metadata.Record{Type: metadata.FeatureLevel, Name: "metadata.version", Level: int16(a.Epoch)}
			case '@':
				a.Kind, a.Offset = kraft.LogBegins, a.Epoch
			}
			end = a.Offset
			d.See(Nodes{g}, Source{spec.Ref(end), g.Server(fmt.Append(nil, node+1))}, &a)
		}
	}
	return d
}

// outcome is empty if all steps are allowed.
func outcome(f *Follower) string {
	if f.Refusal != nil {
		return f.Refusal.Step
	}
	return f.Stop.Why
}

// byTurns returns the epochs 1 to n, of which node 3 leads none.
func byTurns(n int) string {
	var log strings.Builder
	for epoch := 1; epoch <= n; epoch++ {
		fmt.Fprintf(&log, "L%d:%s:123 D%[1]d ", epoch, []string{"21", "12"}[epoch%2])
	}
	return log.String()
}

// TestDisks asks the module alone, with and without forgetting. A * stands for nine orderly epochs.
func TestDisks(t *testing.T) {
	for name, c := range map[string]struct{ logs, refused string }{
		"replicas that lag":             {"* L10:23:123 D10 | * | L1:12:123", ""},
		"a deposed leader's tail":       {"* D9 | * L10:23:123", ""},
		"a tail that wins later":        {"* D9 L11:13:123 | * L10:23:123", ""},
		"a tail that its leader lost":   {"* L10:12:123 | * | * D9", ""},
		"many lost elections":           {"* L2000000000:23:123", ""},
		"changing voters":               {"* V9:1234 V9:234 L10:42:234 V10:234", ""},
		"a change that is undone":       {"* V9:1234 | * L10:23:123", ""},
		"a start at a snapshot":         {"@50 S7 D7 V7:1234 L9:412:1234", ""},
		"other voters after a gap":      {"* | @50 D9 L10:45:345", ""},
		"two leaders in one epoch":      {"* L10:12:123 | * | * L10:32:123", "GrantVote(2, the request of 3 in epoch 10)"},
		"two first leaders":             {"L1:12:123 | | L1:32:123", "GrantVote(2, the request of 3 in epoch 1)"},
		"no majority":                   {"* L10:2:123", "BecomeLeader(2)"},
		"no majority after a snapshot":  {"@50 D7 L8:12:12345", "BecomeLeader(1)"},
		"a majority of the old voters":  {"* V9:1234 L10:12:123", "HasVoters(1, {1, 2, 3})"},
		"lacks what a majority holds":   {"* D9 | * D9 | * L10:32:123", "GrantVote(2, the request of 3 in epoch 10)"},
		"lacks what a snapshot holds":   {"* D9 S9 | | * L10:32:123", "GrantVote(2, the request of 3 in epoch 10)"},
		"lacks many epochs":             {"* | * | L1:12:123 L10:32:123", "GrantVote(2, the request of 3 in epoch 10)"},
		"two voters at once":            {"* V9:12345", "ChangeVoters(1, 1..5)"},
		"an epoch without LeaderChange": {"* D10", "AppendData(1)"},
		"records first, in Kafka 3.5":   {"D2 M11 L2:21:123 D2 D3 L3:12:123 | D2 M11", ""},
		"records first, in Kafka 3.9":   {"* M21 D10 L10:21:123", "AppendData(1)"},
		"records first, no majority":    {"* M11 D10 L10:2:123", "BecomeLeader(2)"},
		"an epoch that falls":           {"* L12:12:123 L11:12:123", "HasLastEpoch(1, 12)"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, keep := range []bool{false, true} {
				f := New(t.Context())
				f.Keep = keep
				f.Disks(disksOf(strings.Split(strings.ReplaceAll(c.logs, "*", byTurns(9)), "|")...))
				assert.Equal(t, c.refused, outcome(f))
				assert.NotZero(t, f.Allowed)
			}
		})
	}
}

// TestStateStaysSmall: the cost of an action depends on the size of the state.
func TestStateStaysSmall(t *testing.T) {
	size := func(elections int) (n int) {
		f := New(t.Context())
		f.Disks(disksOf(byTurns(elections), "", byTurns(2)))
		require.Empty(t, outcome(f))
		for _, v := range f.state {
			n += len(v.Whole())
		}
		return n
	}
	assert.Equal(t, size(20), size(90))
}
