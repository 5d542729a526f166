package plain

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWhichFilesMayFollowTheirPeers(t *testing.T) {
	const (
		header = `{"tracecheck":1}` + "\n"
		ofN1   = `{"action":"Timeout","server":"n1","after":{"role":"Candidate","currentTerm":1}}` + "\n"
		ofN2   = `{"action":"Timeout","server":"n2","after":{"role":"Candidate","currentTerm":1}}` + "\n"
	)
	for text, want := range map[string]bool{ofN1: true, ofN1 + ofN2: false, header + ofN1: false} {
		assert.Equal(t, want, MayBeEvents(bytes.Fields([]byte(text))), text)
	}
}
