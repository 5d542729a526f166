package spec

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestLineageThatContradictsItself: runs that follow each other in a ring, as the
// lines of a broken server may claim, end a walk instead of making it endless.
func TestLineageThatContradictsItself(t *testing.T) {
	l := NewLineage()
	a, b := l.Open(3), l.Open(5)
	l.root(l.Run(a), Tip{7, b}, 1)
	l.root(l.Run(b), Tip{7, a}, 1)
	at, known := l.At(Tip{7, a}, 4)
	require.False(t, known)
	require.Equal(t, uint64(4), at.Index)
	_, known = l.Common(Tip{4, a}, Tip{7, b})
	require.False(t, known)
	require.Equal(t, Unknown, l.Same(Tip{7, a}, Tip{7, b}, 5))
}

// TestLineageOfManyTerms: an old entry is found in few steps, so a server that lags behind does not slow down a watch.
func TestLineageOfManyTerms(t *testing.T) {
	l, end := NewLineage(), Tip{}
	for index := range uint64(20_000) {
		end, _ = l.Extend(end, 1+index/2, 1)
	}
	for index := range end.Index {
		require.Equal(t, Holds, l.HasTerm(end, index+1, 1+index/2))
		steps := 0
		for at := end; !l.Covers(at.Run, index+1); steps++ {
			at = l.back(l.Run(at.Run), index+1)
		}
		require.Less(t, steps, 40)
	}
}
