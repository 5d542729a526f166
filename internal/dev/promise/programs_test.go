package promise

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/health"
)

// Package api shows that the programs for a release compile. These tests show that names which only they use keep their meaning.

func TestTopicsOfRows(t *testing.T) {
	m, err := mapping.Parse("m.yaml", []byte(`steps:
  - Timeout: "{server} campaigns in {currentTerm}"
  - BecomeLeader: "{server} wins {currentTerm}"
  - AdvanceCommitIndex: "{server} commits {commitIndex}"
  - Restart: "{server} has loaded {currentTerm}"
`))
	require.NoError(t, err)
	log := strings.NewReader("a campaigns in 1\na wins 1\na commits 1\n")
	rows := check.Reader(log, "log", check.Options{Adapter: &check.Choice{Adapter: m.Adapter()}}).Groups.Rows
	stated, fitted := rows.Shown()
	require.Len(t, rows.List, 4)
	for _, row := range rows.List {
		assert.True(t, stated.Has(row.Shows), row.Step)
		assert.Equal(t, row.Step != "Restart", fitted.Has(row.Shows), row.Step)
	}
	assert.EqualValues(t, 0b1_0000_0111, fitted, "campaigns, wins, leaders and commits, with the bits of 93d79f12")
}

func TestServiceOfGroup(t *testing.T) {
	one := census.Some{Count: 1, Names: []census.Name{{Topic: "orders"}}}
	for _, c := range []struct {
		census     census.Census
		service    string
		isImpaired bool
		remedy     string
	}{
		{census.Census{Offline: one}, "offline", true, "start broker 3"},
		{census.Census{BelowMinimum: one}, "below min.insync.replicas", true, ""},
		{census.Census{UnderReplicated: one}, "under-replicated", false, ""},
		{census.Census{Fenced: []int32{3}}, "fenced", false, ""},
	} {
		c.census.Brokers, c.census.Partitions, c.census.Steps = 3, 2, []string{"start broker 3"}
		led := health.Group{Census: &c.census, Members: []health.Member{{Name: "1", Condition: health.Stores}}, Claims: []health.Claim{{Leader: "1", Term: 1, By: "1"}}}
		group := health.Assess(led).Groups[0]
		assert.Contains(t, group.Service[0], c.service)
		assert.Equal(t, c.isImpaired, group.Impaired, c.service)
		assert.Equal(t, c.remedy, group.Remedy, c.service)
	}
}
