package upgrade

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/checkpoint/freeze"
)

func TestASavedLossIsMarked(t *testing.T) {
	for message, want := range map[string]*freeze.Node{"committed metadata is lost: node 2": freeze.Bool(true), "the quorum of node 2 lacks a topic": {}} {
		breach := freeze.Struct("spec.Breach", freeze.Fields{"Message": freeze.String(message)})
		markLoss(breach)
		require.Equal(t, want, breach.Get("lossMark", "provesLoss"), message)
	}
}
