package tla

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// TLC is the judge of the generated specifications. After a change to the generator, it must answer again:
//
//	go test ./spec/tla -run TestWriteGenerated -generated DIR
//	for d in DIR/*; do (cd $d; java -cp tla2tools.jar tlc2.TLC -noTE Trace; echo "exit $?") > $d/tlc.out; done
//	go test ./spec/tla -run TestRecordAnswers -generated DIR

var generatedFolder = flag.String("generated", "", "a folder for the generated trace specifications and TLC's answers")

const (
	numGenerated = 2000
	answersFile  = "testdata/tlc-answers.txt"
)

// answer is what TLC has said about one specification.
type answer struct {
	seed            uint64
	status          int
	distinct, depth int
	isSuccess       bool // the error is a sign of success, or a deadlock after the last line
}

const answerFormat = "seed %d exit %d states %d depth %d success %t\n"

func TestWriteGenerated(t *testing.T) {
	if *generatedFolder == "" {
		t.Skip("needs -generated")
	}
	for seed := range uint64(numGenerated) {
		g, folder := generate(seed), filepath.Join(*generatedFolder, fmt.Sprint(seed))
		require.NoError(t, os.MkdirAll(folder, 0o755))
		log := ""
		for _, line := range g.log {
			log += line.String() + "\n"
		}
		for name, text := range map[string]string{"Trace.tla": g.module, "Trace.cfg": g.config, "trace.ndjson": log} {
			require.NoError(t, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644))
		}
	}
}

func TestRecordAnswers(t *testing.T) {
	if *generatedFolder == "" {
		t.Skip("needs -generated")
	}
	var answers []byte
	for seed := range uint64(numGenerated) {
		out, err := os.ReadFile(filepath.Join(*generatedFolder, fmt.Sprint(seed), "tlc.out"))
		if err != nil {
			continue
		}
		last := func(pattern string) (n int) {
			for _, match := range regexp.MustCompile(pattern).FindAllSubmatch(out, -1) {
				n, _ = strconv.Atoi(string(match[1]))
			}
			return n
		}
		status, lines := last(`exit (\d+)`), len(generate(seed).log)
		if strings.Contains(generate(seed).module, "Step == /\\ l < Len(Log)") { // it ends on its last line
			lines--
		}
		isSign := regexp.MustCompile(`Invariant (NotDone|Running|NotAccepted) is violated`).Match(out)
		isSuccess := status == 12 && isSign || status == 11 && last(`l = (\d+)`) > lines
		answers = fmt.Appendf(answers, answerFormat, seed, status, last(`(\d+) distinct states found`), last(`search is (\d+)`), isSuccess)
	}
	require.NoError(t, os.WriteFile(answersFile, answers, 0o644))
}

// TestAgainstTLC: ModelCheck gives TLC's answer. Validate never passes a log in which TLC finds a real error, never
// finds a violation where TLC's silence means success, and passes what TLC accepts if every line is read.
func TestAgainstTLC(t *testing.T) {
	text, err := os.ReadFile(answersFile)
	require.NoError(t, err)
	verdicts := make(map[string]int)
	for line := range strings.Lines(string(text)) {
		var tlc answer
		_, err := fmt.Sscanf(line, answerFormat, &tlc.seed, &tlc.status, &tlc.distinct, &tlc.depth, &tlc.isSuccess)
		require.NoError(t, err)
		if testing.Short() && tlc.seed >= 150 {
			break
		}
		g := generate(tlc.seed)
		verdict, v := g.compare(t, tlc)
		accepts := tlc.status == 0 && !g.hasSign || tlc.isSuccess
		verdicts[fmt.Sprintf("TLC accepts: %t, %s", accepts, verdict)]++
		switch {
		case !accepts:
			assert.NotEqual(t, "conforms", verdict, line)
		case tlc.status == 0:
			assert.NotEqual(t, "violation", verdict, line)
			assert.True(t, verdict == "conforms" || v.Refused != 0, "%s%s", line, v.Unsure)
		}
	}
	t.Log(verdicts)
	for _, kind := range []string{"true, conforms", "true, inconclusive", "false, violation", "false, inconclusive"} {
		assert.Positive(t, verdicts["TLC accepts: "+kind], kind)
	}
}

// compare holds ModelCheck to TLC's answer, and returns the verdict of Validate.
func (g generated) compare(t *testing.T, tlc answer) (verdict string, v *Validation) {
	m, err := syntax.Parse("Trace.tla", []byte(g.module), nil)
	require.NoError(t, err)
	config, err := syntax.ParseConfig("Trace.cfg", []byte(g.config))
	require.NoError(t, err)
	o, err := Configure(m, config)
	require.NoError(t, err)
	var log []value.Value
	for _, line := range g.log {
		log = append(log, line.value())
	}
	o.World.ReadLog = func(string, bool) (*Document, error) { return &Document{Value: value.Tuple(log...)}, nil }
	o.SuccessIfBroken = g.success

	out, err := ModelCheck(m, o)
	v, validateErr := Validate(m, o, log)
	if err != nil {
		isLate := strings.Contains(err.Error(), "POSTCONDITION") && tlc.status != 0 // TLC looks for it after its search
		assert.True(t, tlc.status == 151 || isLate, "seed %d: %v", tlc.seed, err)
		assert.Error(t, validateErr)
		return "error", nil
	}
	require.NoError(t, validateErr)
	if tlc.status == 255 { // TLC has this status or 75 for the same expression without a value
		tlc.status = 75
	}
	assert.Equal(t, tlc.status, out.ExitStatus(), "seed %d: %s %s", tlc.seed, out.Name, out.Text)
	if tlc.status == 0 {
		assert.Equal(t, []int{tlc.distinct, tlc.depth}, []int{out.Distinct, out.Depth}, "seed %d", tlc.seed)
	}
	switch {
	case v.Unsure != "":
		return "inconclusive", v
	case v.Refused != 0 || v.Broken != "":
		return "violation", v
	}
	return "conforms", v
}
