package export

import (
	"bytes"
	"io"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/internal/lines"
)

// Some programs write their whole trace as one JSON document, such as {"nodes":[...],"events":[{"term":1,...},...]}. This file finds
// the list of events in such a document, so that [Document.Open] can turn it into one line for each event.

// eventLists are the usual keys of the list in a document that holds a trace. Another key counts only if a [Recogniser] understands its items.
var eventLists = []string{"events", "trace", "steps", "actions", "transitions", "states", "frames", "spans"}

// findEvents returns the path to the list of events in a document, or nil. The document may be cut off.
func findEvents(document []byte, f Fields, depth int) []string {
	if document[0] != '{' || depth > 1 {
		return nil
	}
	for c := open(document); c.next(); {
		key := string(c.key)
		if path := findEvents(c.value, f, depth+1); path != nil {
			return slices.Insert(path, 0, key)
		}
		if c.value[0] != '[' || key == "nodes" || key == "servers" {
			continue
		}
		var items [][]byte
		for list := open(c.value); len(items) < Seen && list.next() && list.value[0] == '{'; {
			items = append(items, list.value)
		}
		if !hasTerms(bytes.Join(items, nil)) {
			continue
		}
		if slices.Contains(eventLists, strings.ToLower(key)) || f.Recogniser != nil && f.Starts() == nil && f.Recogniser.Understood(items) > 1 {
			return []string{key, element}
		}
	}
	return nil
}

// hasTerms reports whether some JSON has a key for a term or an epoch.
func hasTerms(text []byte) bool {
	lower := bytes.ToLower(text)
	return bytes.Contains(lower, []byte(`term"`)) || bytes.Contains(lower, []byte(`epoch"`))
}

// eventsOf returns a document with one list of events. Each of its other members becomes a record of its own, since
// it may name the servers.
func eventsOf(name string, path []string, f Fields) *Document {
	return &Document{name, func(r io.Reader) lines.Marked {
		w := &walker{in: lines.NewScanner(r), path: path, fields: f, ofEvents: true}
		return &lines.Reader{Next: w.next, Ready: w.in.Ready}
	}}
}
