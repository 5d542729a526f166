// Package envelope opens the JSON that a logger puts around a message.
package envelope

import "github.com/tidwall/gjson"

// messageKeys are the keys under which loggers have their message.
var messageKeys = map[string]bool{"msg": true, "message": true, "@message": true, "Message": true}

// groupings are the objects in which Rust's tracing and Python's loguru have theirs.
var groupings = map[string]bool{"fields": true, "record": true}

// Message returns the message of a valid object. It does not exist if the object has none. Of two equal keys, the last counts.
func Message(object gjson.Result) (message gjson.Result) {
	name := "" // of its key, unless it is in a grouping
	for key, v := range object.ForEach {
		switch {
		case name != "":
			if key.Str == name && v.Type == gjson.String {
				message = v
			}
		case v.Type == gjson.String && messageKeys[key.Str]:
			name, message = key.Str, v
		case v.IsObject() && groupings[key.Str] && !message.Exists():
			message = Message(v)
		}
	}
	return message
}

// Open returns the message of a line, or nil if the line is no JSON object with one.
func Open(line []byte) []byte {
	if len(line) == 0 || line[0] != '{' || !gjson.ValidBytes(line) {
		return nil
	}
	if message := Message(gjson.ParseBytes(line)); message.Str != "" {
		return []byte(message.Str)
	}
	return nil
}
