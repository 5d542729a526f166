package census

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// logOf returns a log with one record for each of some leader epochs.
func logOf(broker int32, epochs []int32) Log {
	log := Log{Directory: fmt.Sprint("disk", broker)}
	for offset, epoch := range epochs {
		log.Append(Epoch{epoch, int64(offset), int64(offset + 1)})
	}
	return log
}

// censusOf returns that of n partitions on the brokers 0, 1 and 2.
func censusOf(n int, state Partitions, logsOn func(p *Partitions, id int32) []Log) *Census {
	disks := func(p *Partitions, _ map[int32]*Broker) (logs []Log) {
		for _, id := range p.Replicas {
			for _, log := range logsOn(p, id) {
				log.Broker = id
				logs = append(logs, log)
			}
		}
		return logs
	}
	var all []*Partitions
	for number := range n {
		p := state
		p.Replicas = []int32{0, 1, 2}
		p.Add(Name{"orders", int32(number)})
		all = append(all, &p)
	}
	return OfDisks(Take(Cluster{Count: n, Partitions: slices.Values(all)}), disks)
}

// randomLogs lets any replica lead, follow or lose its tail.
func randomLogs(r *rand.Rand) (logs [3][]int32) {
	for epoch := range r.Int32N(5) {
		leader := r.IntN(3)
		logs[leader] = slices.Concat(logs[leader], slices.Repeat([]int32{epoch}, r.IntN(4)))
		written := logs[leader]
		for k := range logs {
			switch r.IntN(4) {
			case 0, 1:
				logs[k] = written
			case 2:
				logs[k] = logs[k][:r.IntN(len(logs[k])+1)]
			}
		}
	}
	return logs
}

func isPrefix(a, b []int32) bool { return len(a) <= len(b) && slices.Equal(a, b[:len(a)]) }

// TestTheWarningCoversEveryElection: it is there exactly if some leader would cost a record, and the copy then has every record.
func TestTheWarningCoversEveryElection(t *testing.T) {
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 0))
		logs := randomLogs(r)
		state := Partitions{Isr: []int32{0, 1, 2}[:1+r.IntN(3)]}
		state.Unclean = []Unclean{UncleanOff, UncleanUnknown, UncleanForTopic}[r.IntN(3)]
		c := censusOf(1, state, func(_ *Partitions, id int32) []Log { return []Log{logOf(id, logs[id])} })

		mayLose := false
		for id, leader := range logs {
			if id < len(state.Isr) || state.Unclean != UncleanOff {
				mayLose = mayLose || slices.ContainsFunc(logs[:], func(log []int32) bool { return !isPrefix(log, leader) })
			}
		}
		require.Equal(t, mayLose, Warning(c.table) != "", "seed %d: %v", seed, logs)
		if !mayLose {
			require.Empty(t, c.Steps, "seed %d", seed)
			continue
		}
		require.Contains(t, c.Steps[0], "every directory of orders-0 from disk0, disk1 and disk2", "seed %d", seed)
	}
}

func TestTenThousandPartitionsFitOnAScreen(t *testing.T) {
	c := censusOf(10_000, Partitions{Isr: []int32{0, 1, 2}}, func(p *Partitions, id int32) []Log {
		var log Log
		log.Append(Epoch{End: int64(p.Names[0].Number + 1 + min(id, 1))})
		return []Log{log}
	})
	lines, omitted := Cells(c.table)
	require.Equal(t, [][]string{
		{"orders-0", "0", "0", "1..10000", "unknown", "no", "ISR", "less"},
		{" and 9,999 more", "1", "0", "2..10001", "unknown", "no", "ISR", "most"},
		{"", "2", "0", "2..10001", "unknown", "no", "ISR", "most"},
	}, lines[1:])
	require.Zero(t, omitted)
	require.Len(t, Rows(c.table), 10_000)
}

func TestManyShapesAreCut(t *testing.T) {
	c := censusOf(1000, Partitions{Isr: []int32{0}}, func(p *Partitions, id int32) []Log {
		return []Log{logOf(id, randomLogs(rand.New(rand.NewPCG(uint64(p.Names[0].Number), 0)))[id])}
	})
	lines, omitted := Cells(c.table)
	require.Len(t, lines, 24)
	require.Positive(t, omitted)
}

func TestADamagedLogReplacesNoOther(t *testing.T) {
	c := censusOf(1, Partitions{Isr: []int32{0, 1, 2}}, func(_ *Partitions, id int32) []Log {
		log := logOf(id, make([]int32, id+1))
		log.IsDamaged = id == 2
		return []Log{log}
	})
	require.Regexp(t, "a log on broker 2 is damaged.* from disk0, disk1 and disk2", Text(c.Steps))
}

func TestAStrayLogMattersOnlyWithRecordsOfItsOwn(t *testing.T) {
	for _, c := range []struct {
		stray     []int32
		isInDoubt bool
	}{{[]int32{0}, false}, {[]int32{0, 1}, false}, {[]int32{0, 0}, true}, {[]int32{0, 1, 1}, true}} {
		found := censusOf(1, Partitions{Isr: []int32{0, 1, 2}}, func(_ *Partitions, id int32) []Log {
			stray := logOf(id, c.stray)
			stray.Aside = "stray"
			return []Log{logOf(id, []int32{0, 1}), stray}
		})
		require.Empty(t, found.Steps, c.stray)
		require.Empty(t, Warning(found.table), c.stray)
		require.Equal(t, c.isInDoubt, Rows(found.table) != nil, c.stray)
	}
}

func TestAStrayLogNeitherCausesNorHidesAStep(t *testing.T) {
	stepsWith := func(aside string, third ...Log) string {
		longer := logOf(0, []int32{0, 0, 0})
		longer.Aside = aside
		logs := [][]Log{{logOf(0, []int32{0, 0}), longer}, {logOf(1, []int32{0, 0})}, third}
		return Text(censusOf(1, Partitions{Isr: []int32{0, 1, 2}}, func(_ *Partitions, id int32) []Log { return logs[id] }).Steps)
	}
	require.Empty(t, stepsWith("stray"), "the third disk was not read")
	require.Contains(t, stepsWith("stray", logOf(2, []int32{0})), "First copy every directory")
	require.Contains(t, stepsWith("future"), "First copy every directory")
}
