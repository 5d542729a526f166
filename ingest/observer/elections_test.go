package observer

import (
	"encoding/binary"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestElectionsAreToldOnce gives a mirror the metadata log of a real cluster, batch by batch.
func TestElectionsAreToldOnce(t *testing.T) {
	log, err := os.ReadFile("../../samples/kafka-partitions/4.4-unclean/trace/node3/__cluster_metadata-0/00000000000000000000.log")
	require.NoError(t, err)
	var e elections
	var told []string
	for len(log) > 0 {
		const lengthEnds = 12 // a batch begins with its offset and its length
		size := lengthEnds + int(binary.BigEndian.Uint32(log[8:]))
		e.read(log[:size])
		e.tell(func(text string) { told = append(told, text) }, false)
		log = log[size:]
	}
	require.Len(t, told, 2)
	require.Regexp(t, "^unclean-0 had an unclean election: broker 3 .* next: copy the data directory of broker 2 before it starts", told[0])
	require.Regexp(t, "^clean-0 waited for a member of its last ISR: broker 2 .* after a crash", told[1])
}
