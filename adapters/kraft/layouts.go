package kraft

import (
	"bytes"
	"fmt"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
)

// The JSON layouts of log4j2 and logback have different keys for the same things: ECS, Logstash, GELF and JsonLayout.
var (
	messageKeys = []string{"message", "short_message"}
	loggerKeys  = []string{`log\.logger`, "logger_name", "loggerName", "logger", "_logger", "log.logger"}
	timeKeys    = []string{`\@timestamp`, "timestamp", "time"}
)

// asText returns a line as Kafka's own layout has it, without the level: "[time] message (logger)". It returns the line
// itself if it is in no other layout.
func asText(line []byte) []byte {
	if len(line) == 0 || line[0] == '[' { // Kafka's own layout begins with one
		return line
	}
	if line[0] != '{' || !bytes.Contains(line, []byte("ogger")) {
		return adapters.Unquoted(line)
	}
	object := gjson.ParseBytes(line)
	message, logger := first(object, messageKeys).Str, first(object, loggerKeys).Str
	if message == "" || !isKafkas(logger) {
		return adapters.Unquoted(line)
	}
	return fmt.Appendf(nil, "[%s] %s (%s)", timeOf(object), message, logger)
}

func isKafkas(logger string) bool {
	return strings.HasPrefix(logger, "org.apache.kafka.") || strings.HasPrefix(logger, "kafka.") || logger == "state.change.logger"
}

// first returns the value of the first of some keys that an object has.
func first(object gjson.Result, keys []string) (value gjson.Result) {
	for _, key := range keys {
		if value = object.Get(key); value.Exists() {
			break
		}
	}
	return value
}

// timeOf returns the time of a line in JSON as text, or "".
func timeOf(object gjson.Result) string {
	const layout = "2006-01-02 15:04:05.000"
	stamp, instant, millis := first(object, timeKeys), object.Get("instant"), object.Get("timeMillis")
	switch {
	case stamp.Type == gjson.Number: // seconds
		return time.UnixMilli(int64(stamp.Num*1000 + 0.5)).UTC().Format(layout)
	case instant.Exists():
		return time.Unix(instant.Get("epochSecond").Int(), instant.Get("nanoOfSecond").Int()).UTC().Format(layout)
	case millis.Exists():
		return time.UnixMilli(millis.Int()).UTC().Format(layout)
	}
	return stamp.Str
}
