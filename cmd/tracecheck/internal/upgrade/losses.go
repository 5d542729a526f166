package upgrade

import (
	"strings"

	"github.com/tracecheck/tracecheck/checkpoint/freeze"
)

// markLoss marks a breach whose message was the only sign of a loss up to 2195d052.
func markLoss(breach *freeze.Node) {
	if strings.HasPrefix(breach.Get("Message").Text, "committed metadata is lost") {
		breach.Fields["lossMark"] = freeze.Struct("internal/hidden.LossMark", freeze.Fields{"provesLoss": freeze.Bool(true)})
	}
}
