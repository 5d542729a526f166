package live_test

import (
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/check/internal/live"
)

func init() { live.CheckFiles, live.CheckReader = check.Files, check.Reader }
