package rpc

import (
	"strings"

	"github.com/tracecheck/tracecheck/internal/calltext"
	"github.com/tracecheck/tracecheck/spec"
)

// Describe writes a call as it was read: "RequestVoteRequest a → b term=2 at=5@1; RequestVoteResponse term=2 success=true".
// A field that was not found is left out.
func Describe(g *spec.Group, c *spec.Call) string {
	if name, detail := calltext.Event(c); detail != "" {
		return name + " " + detail
	} else if name != "" {
		return name
	}
	var parts []string
	for _, m := range []*spec.Message{&c.Request, &c.Reply} {
		if m.Type == spec.NoMessage {
			continue
		}
		words := []string{m.Type.String()}
		if len(parts) == 0 {
			words = append(words, g.NameOf(m.From), "→", g.NameOf(m.To))
		}
		words = append(words, calltext.Fields(m)...)
		words = append(words, calltext.Remarks(c, m)...)
		parts = append(parts, strings.Join(words, " "))
	}
	return strings.Join(parts, "; ")
}
