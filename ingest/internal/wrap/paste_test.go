package wrap

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestIndentedJSONIsNotFolded: in a short piece of Consul's log, the longest message may repeat, and so seem to fill a console.
func TestIndentedJSONIsNotFolded(t *testing.T) {
	long := []byte(`    {"@level":"error","@message":"memberlist: Failed to send ping: operation not permitted","@timestamp":"2026-12-26T12:55:29Z"}`)
	short := []byte(`    {"@level":"error","@message":"Request error","@module":"agent.http","@timestamp":"2026-12-26T12:55:30Z"}`)
	plain := []byte(`2026/12/26 12:55:28 [ERR] yamux: keepalive failed: i/o deadline reached`)
	assert.Nil(t, FoldingOf([][]byte{plain, long, long, long, long, long, short}, Fields{}))

	rows := slices.Collect(slices.Chunk(plain, 50))
	assert.NotNil(t, FoldingOf(slices.Repeat(rows, 4), Fields{}))
}
