package main

import (
	"bufio"
	"io"
	"os"
	"strings"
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

func TestMeasurersAnswerEachRequest(t *testing.T) {
	fake := func(answers string) (measurer, *os.File) {
		asked, requests, err := os.Pipe()
		require.NoError(t, err)
		t.Cleanup(func() { asked.Close() })
		return measurer{requests: requests, answers: bufio.NewReader(strings.NewReader(answers))}, asked
	}
	today, asked := fake("812.25\n790\n")
	released, _ := fake("800.5\n0\n")
	defer released.requests.Close()

	now, was := sideBySide("native", today, released)
	require.Equal(t, []float64{812.25, 800.5}, []float64{now, was})
	now, was = sideBySide("ccf (sample)", today, released)
	require.Equal(t, []float64{790, 0}, []float64{now, was})

	require.NoError(t, today.requests.Close())
	require.Equal(t, "native\nccf (sample)\n", string(must(io.ReadAll(asked))))
}
