package recorder

import (
	"bytes"
	"strings"
	"testing"
)

// TestNewOfEachRelease: the first release's New took a writer, and the second's a test.
func TestNewOfEachRelease(t *testing.T) {
	var file bytes.Buffer
	if err := New(&file).Err(); err != nil || !strings.HasPrefix(file.String(), `{"tracecheck":1,"profile":"hashicorp"`) {
		t.Errorf("New with a writer wrote %q, with the error %v", file.String(), err)
	}
	if New(t) != NewGroup(t, "") {
		t.Error("New with a test does not return the trace of that test")
	}
}
