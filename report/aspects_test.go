package report

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
)

func passWith(aspects ...replay.Aspect) *Report {
	r := &Report{Adapter: "test", Lines: Lines{Read: 9, Checked: 9}, Summary: &replay.Summary{Verdict: replay.Conforms}}
	for _, a := range aspects {
		r.Summary.Cover(a)
	}
	return r
}

var (
	dataUnchecked = replay.Aspect{Topic: replay.TopicData, Text: "their data"}
	dataChecked   = replay.Aspect{Topic: replay.TopicData, Checked: true, Text: "their data agreed"}
)

func TestPassSaysWhatItCovers(t *testing.T) {
	r := passWith(replay.Aspect{Topic: replay.TopicElections, Checked: true, Text: "elections"}, dataUnchecked)
	r.Needs = map[string]string{replay.TopicData: "their disks"}
	var out strings.Builder
	require.NoError(t, Summary(&out, r, TextOptions{}))
	require.Contains(t, out.String(), "\n  checked      elections\n")
	require.Contains(t, out.String(), "\n  not checked  their data\n")
	require.NoError(t, Summary(&out, r, TextOptions{Verbose: true}))
	require.Contains(t, out.String(), "\n  not checked  their data (that needs their disks)\n")
}

func TestSummaryWrapsOnlyOnTerminal(t *testing.T) {
	summary := func(width int) string {
		var out strings.Builder
		require.NoError(t, Summary(&out, passWith(dataChecked), TextOptions{Width: width, Verbose: true}))
		account, _, _ := strings.Cut(out.String(), "┌") // tables do not wrap
		return account
	}
	inFile, onTerminal := summary(0), summary(60)
	require.Contains(t, inFile, "9 read = 9 checked + 0 ignored + 0 unrecognised + 0 damaged\n")
	require.Equal(t, strings.Fields(inFile), strings.Fields(onTerminal))
	for _, line := range strings.Split(onTerminal, "\n")[1:] { // the verdict stays on one line
		require.LessOrEqual(t, len(line), 60, line)
	}
}

func TestCheckedTopicStaysChecked(t *testing.T) {
	for _, r := range []*Report{passWith(dataUnchecked, dataChecked), passWith(dataChecked, dataUnchecked)} {
		require.Equal(t, []replay.Aspect{dataChecked}, r.aspects())
	}
}

func TestManyPassesSayItOnce(t *testing.T) {
	var out strings.Builder
	require.NoError(t, Overall(&out, []*Report{passWith(dataUnchecked), passWith(dataUnchecked), passWith(dataChecked)}))
	require.Equal(t, "  not checked  their data, in 2 traces\n3 traces: 3 conform\n", out.String())
}
