package plain

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestIdleLines: a sentence of an application is skipped whatever its ids are, and a step, a value of Raft or an alarm never is.
func TestIdleLines(t *testing.T) {
	quiet := Mapping{}.quietLines()
	for message, matters := range map[string]bool{
		"started upload of block 5457da22336da9d8c8764d7edb5586ae with 31 bytes": false,
		"started upload of block 1053383ac7ec2c925457da22336da9d8 with 7 bytes":  false,
		"committed key /vol/bucket/c8764d7edb5586ae in 5 ms":                     false,
		"applied the quota of user-7 to bucket 5457da22":                         false,

		"server started":                    true,
		"node 5457da22336da9d8 is starting": true,
		"committed 5":                       true,
		"applied 5457da22 at index 7":       true,
		"warmed the cache for term 4":       true,
		"became leader":                     true,
		"panic: tocommit(9) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?": true,
	} {
		for range 2 { // the second answer is remembered
			require.Equal(t, matters, quiet.Matter([]byte(`{"level":"info","msg":"`+message+`"}`)), message)
		}
	}
}
