package check

import (
	"context"

	"github.com/tracecheck/tracecheck/check/internal/userspec"
	"github.com/tracecheck/tracecheck/spec/tla"
)

// Model is a run of TLC: a specification that finds its logs by itself.
type Model = userspec.Model

// ModelCheck returns what TLC would report about a model. It returns an error if TLC would not start.
func ModelCheck(ctx context.Context, m Model) (*tla.Outcome, error) {
	return userspec.ModelCheck(ctx, m)
}
