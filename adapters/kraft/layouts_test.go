package kraft

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestJSONLayouts(t *testing.T) {
	const message, logger = `"[RaftManager id=1] Beginning graceful shutdown"`, `"org.apache.kafka.raft.KafkaRaftClient"`
	for name, line := range map[string]string{
		"ECS":         `{"@timestamp":"2026-12-17T06:00:43.226Z","log.level":"INFO","message":` + message + `,"log.logger":` + logger + `}`,
		"Logstash":    `{"@version":1,"message":` + message + `,"@timestamp":"2026-12-17T06:00:43.226+0000","logger_name":` + logger + `}`,
		"GELF":        `{"version":"1.1","short_message":` + message + `,"timestamp":1797487243.226,"_logger":` + logger + `}`,
		"JsonLayout":  `{"instant":{"epochSecond":1797487243,"nanoOfSecond":226000000},"loggerName":` + logger + `,"message":` + message + `}`,
		"before 2.11": `{"timeMillis":1797487243226,"loggerName":` + logger + `,"message":` + message + `}`,
	} {
		text := asText([]byte(line))
		require.Equal(t, clock([]byte("2026-12-17 06:00:43,226")), clock(text), name)
		require.Equal(t, 95, sniff([][]byte{[]byte(line)}), name)
	}
	quoting := `{"message":` + message + `,"logger":"com.example.Watcher"}`
	require.Zero(t, sniff([][]byte{[]byte(quoting)}))
}
