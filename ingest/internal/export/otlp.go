package export

import (
	"bytes"

	"github.com/tidwall/gjson"
)

// A program that logs through OpenTelemetry has no lines. Each record has a message, and the values that belong to it in a list. Such
// a record is written as any other logger would have written it:
//
//	{"body":{"stringValue":"became leader"},"attributes":[{"key":"term","value":{"intValue":"2"}}]}      {"term":2,"msg":"became leader"}

// otlpEvent returns a record of OTLP as the JSON of a logger. It returns nil for any other record, and if the body is a whole line that
// a collector has read from a file. time may be nil.
func otlpEvent(text, time []byte) []byte {
	record := gjson.ParseBytes(text)
	body := record.Get("body")
	message := body.Get("stringValue")
	if !body.IsObject() || likeLine(inside([]byte(message.Raw))) || gjson.Parse(message.Str).IsObject() {
		return nil
	}
	event := appendPairs([]byte("{"), body.Get("kvlistValue.values"))
	event = appendPairs(event, record.Get("attributes"))
	for _, own := range [...]struct{ key, value string }{
		{"time", string(time)}, {"level", record.Get("severityText").Str}, {"event", record.Get("eventName").Str}, {"msg", message.Str},
	} {
		if own.value != "" && !gjson.GetBytes(event, own.key).Exists() { // an attribute may have that name
			event = append(event, `"`+own.key+`":`...)
			event = append(appendQuoted(event, []byte(own.value)), ',')
		}
	}
	return closed(event, '}')
}

// appendPairs appends a list of keys and values as members of an object, each with a comma after it.
func appendPairs(to []byte, list gjson.Result) []byte {
	for _, pair := range list.Array() {
		to = append(appendQuoted(to, []byte(pair.Get("key").Str)), ':')
		to = append(appendAnyValue(to, pair.Get("value")), ',')
	}
	return to
}

// appendAnyValue appends a value without the object that names its type.
func appendAnyValue(to []byte, typed gjson.Result) []byte {
	for kind, v := range typed.ForEach {
		switch kind.Str {
		case "kvlistValue":
			return closed(appendPairs(append(to, '{'), v.Get("values")), '}')
		case "arrayValue":
			to = append(to, '[')
			for _, item := range v.Get("values").Array() {
				to = append(appendAnyValue(to, item), ',')
			}
			return closed(to, ']')
		case "intValue": // it is quoted, since it may have 64 bits
			return append(to, v.String()...)
		}
		return append(to, v.Raw...)
	}
	return append(to, "null"...)
}

// closed ends an object or a list whose members each have a comma after them.
func closed(members []byte, bracket byte) []byte {
	return append(bytes.TrimSuffix(members, []byte(",")), bracket)
}

// otlpEvents returns those of the first records that are events.
func otlpEvents(head [][]byte) (events [][]byte) {
	p := &Parser{learned: learned{hasEvents: true}}
	for _, record := range head[:min(len(head), Seen)] {
		if bytes.Contains(record, []byte(`"body"`)) && p.Parse(record) && p.isEvent {
			events = append(events, p.Record.Line)
		}
	}
	return events
}
