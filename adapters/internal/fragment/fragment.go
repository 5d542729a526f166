// Package fragment recognises what is left of a line of JSON when other output has been written into its beginning.
//
// A trace often shares its file with other output, so a line that is not JSON is usually harmless. But if it holds a step of the
// trace, skipping it would make that step seem never to have happened, and a later one illegal.
package fragment

import (
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
)

// HoldsStep reports whether a line that does not begin with a brace may hold a step. That is so if it is the end of an object, or
// if it ends with an object that isStep accepts.
func HoldsStep(rec *ingest.Record, isStep func(object string) bool) bool {
	text := strings.TrimSpace(string(rec.Data))
	endsLikeJSON := strings.HasSuffix(text, "}") && strings.Contains(text, `":`)
	isComment := strings.HasPrefix(text, "#") || strings.HasPrefix(text, "//")
	if !endsLikeJSON || isComment {
		return false
	}
	if strings.Count(text, "}") > strings.Count(text, "{") {
		_, line := ingest.SplitRef(rec.Ref)
		return line != 1 // an excerpt may begin anywhere, as after tail -c
	}
	start := strings.Index(text, `{"`)
	return start >= 0 && isStep(text[start:])
}

// Why is the reason for which such a line is damaged.
const Why = "the beginning of its JSON is missing, or follows other text"
