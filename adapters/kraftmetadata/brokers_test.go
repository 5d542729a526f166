package kraftmetadata

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/spec"
)

const (
	throughBroker = "NodeId DirectoryId LogEndOffset Lag LastFetchTimestamp LastCaughtUpTimestamp Status\n1 a 90 0 60000 60000 Leader\n" +
		`Controllers: [{"address":"b:9092","id":-1,"named":true,"broker":true,"epoch":3,"leader":1}]` + "\n"
	twoPartitions = `Brokers: {"unfenced":[2,4],"partitions":2}` + "\n"
	ofOrders      = `Partitions: {"count":1,"names":[{"topic":"orders","partition":0}],`
	ofBoth        = `Partitions: {"count":2,"names":[{"topic":"orders","partition":0},{"topic":"orders","partition":1}],`
)

func healthAfter(text string) *health.Health {
	d := Adapter.New(&spec.Groups{}).(*decoder)
	for line := range strings.Lines(text) {
		d.Decode(&ingest.Record{Data: []byte(strings.TrimSpace(line))}, &spec.Action{})
	}
	return d.Health()
}

func TestHealthAtABroker(t *testing.T) {
	const lagging = ofOrders + `"leader":2,"replicas":[2,3],"isr":[2]}` + "\n"
	for answer, want := range map[string]string{
		"":            "The quorum works",
		twoPartitions: "The cluster works.* This user sees 2 partitions",
		`Brokers: {"unfenced":[2],"partitions":0}` + "\n": "The quorum works",
		twoPartitions + lagging:                           `degraded.* 1 of 2 partitions is under-replicated \(orders-0\).* Only the disks can tell.* Find out why broker 3`,

		twoPartitions + ofOrders + `"leader":2,"replicas":[2,4],"isr":[2],"adding":[4]}` + "\n": "The cluster works",
		twoPartitions + ofOrders + `"leader":2,"replicas":[2,4],"isr":[2],"failed":[4]}` + "\n": "degraded.* failed log directory.* why a log directory of broker 4 has failed",
		twoPartitions + ofBoth + `"leader":-1,"replicas":[3,5],"elr":[5]}` + "\n":               "down.* are offline.* Only the disks can tell",
		twoPartitions + ofBoth + `"leader":-1,"replicas":[3,2],"isr":[2]}` + "\n":               "down.* has elected no leader",
		twoPartitions + ofOrders + `"leader":-1,"replicas":[2,4],"hidesElr":true}` + "\n":       "degraded.* has not said which are eligible",

		twoPartitions + lagging + throughBroker:                     "degraded",
		twoPartitions + lagging + throughBroker + twoPartitions:     "The cluster works",
		twoPartitions + lagging + throughBroker + "Brokers: null\n": "The quorum works",
		twoPartitions + lagging[:40] + "\n" + lagging:               "The quorum works",
	} {
		h := healthAfter(answer + throughBroker)
		said := h.Line() + " " + h.Next().Text
		require.Regexp(t, want, said, answer)
		require.NotRegexp(t, "(?i)--election-type|(bring|start) broker", said, answer)
	}
}

func FuzzPartitions(f *testing.F) {
	f.Add(`"leader":-1,"replicas":[3,5],"elr":[5],"failed":[3],"unclean":"topic"}`, `"leader":-1,"replicas":[5,3],"isr":[3],"unclean":"default"}`)
	f.Add(`"leader":-1,"replicas":[2,4]}`, `"leader":2,"replicas":[2,4],"isr":[2],"failed":[2,9],"minIsr":2}`)
	f.Fuzz(func(t *testing.T, first, second string) {
		if h := healthAfter(twoPartitions + ofOrders + first + "\n" + ofOrders + second + "\n" + throughBroker); h.Census().IsImpaired() {
			require.NotEqual(t, health.Works, h.Word())
			require.NotEmpty(t, h.Line()+h.Next().Text)
		}
	})
}
