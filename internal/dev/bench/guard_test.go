package main

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestControlIsTheLastRelease(t *testing.T) {
	require.Equal(t, "c3", lastRelease("# The releases.\na1\nb2\nc3\n"))
	text, err := os.ReadFile("../../../" + releaseList)
	require.NoError(t, err)
	require.Regexp(t, `^[0-9a-f]{7,}$`, lastRelease(string(text)))
}

func TestGuardFailsOnlyIfEveryAttemptIsSlow(t *testing.T) {
	passes := func(ratios ...float64) bool {
		var g guard
		g.compare("a row", func() (ratio float64) {
			ratio, ratios = ratios[0], ratios[1:]
			return ratio
		})
		return g.end()
	}
	require.True(t, passes(2, 1.6, 1.4))
	require.False(t, passes(2, 1.6, 1.6))
}

func TestLastColumn(t *testing.T) {
	const table = "| adapter | ns per line | × gjson |\n| ccf (sample) | 900 | 7.5 |\n"
	figure, has := lastColumn(table, "ccf (sample)")
	require.True(t, has)
	require.Equal(t, 7.5, figure)
	_, has = lastColumn(table, "ccf")
	require.False(t, has)
}
