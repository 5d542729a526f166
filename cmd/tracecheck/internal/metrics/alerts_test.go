package metrics

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	alerts     = "../../../../docs/alerts.yaml"
	alertsTest = "testdata/alerts_test.yaml"
)

func text(t *testing.T, path string) string {
	all, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(all)
}

func TestAlerts(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("the alert rules are not run: there is no promtool, which Debian has in the package prometheus")
	}
	out, err := exec.Command("promtool", "test", "rules", alertsTest).CombinedOutput()
	require.NoError(t, err, "%s", out)
}

// TestAlertsAreComplete: each rule has a case, and uses only metrics that exist.
func TestAlertsAreComplete(t *testing.T) {
	rules := text(t, alerts)
	for _, m := range regexp.MustCompile(`alert: (\w+)`).FindAllStringSubmatch(rules, -1) {
		require.Contains(t, text(t, alertsTest), "alertname: "+m[1]+", exp_alerts")
	}
	for _, metric := range regexp.MustCompile(`tracecheck_\w+`).FindAllString(rules, -1) {
		require.Contains(t, text(t, "collect.go"), `NewDesc("`+metric+`"`)
	}
}
