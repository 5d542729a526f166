package wrap

import (
	"bytes"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/ingest/internal/export"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// templates is the JSON of logback's own encoder, which keeps a message and its values apart. The line stays JSON, and gets the
// message that any other layout would have:
//
//	{"message":"{} leads term {}","arguments":["n1","4"]}      {"message":"n1 leads term 4"}
var templates = kind{name: "JSON with templates and their arguments", detect: func(head [][]byte, _ export.Fields) func(*Stack) layer {
	if !slices.ContainsFunc(head, func(line []byte) bool {
		return bytes.Contains(line, []byte(`"loggerName":`)) && fillTemplate(&Line{Text: line})
	}) {
		return nil
	}
	return func(*Stack) layer { return fillTemplate }
}}

func fillTemplate(l *Line) bool {
	const key = `,"arguments":`
	if !bytes.Contains(l.Text, []byte(key)) || !shape.Like(l.Text, "{") || !gjson.ValidBytes(l.Text) {
		return false
	}
	text := string(l.Text)
	message, arguments := gjson.Get(text, "message"), gjson.Get(text, "arguments")
	end := message.Index + len(message.Raw)
	if message.Type != gjson.String || arguments.Index < end || !strings.HasSuffix(text[:arguments.Index], key) {
		return false
	}
	filled, rest := []byte(text[:message.Index]), message.Raw
	for _, argument := range arguments.Array() {
		if before, after, found := strings.Cut(rest, "{}"); found {
			filled, rest = append(filled, before+escaped(argument)...), after
		}
	}
	l.Text = append(filled, rest+text[end:arguments.Index-len(key)]+text[arguments.Index+len(arguments.Raw):]...)
	return true
}

// escaped returns a value as it stands within a string of JSON.
func escaped(v gjson.Result) string {
	quoted := v.Raw
	if v.Type != gjson.String {
		quoted = string(gjson.AppendJSONString(nil, v.Raw))
	}
	return quoted[1 : len(quoted)-1]
}
