package export

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOTLPEvent(t *testing.T) {
	for record, want := range map[string]string{
		`{"severityText":"INFO","body":{"stringValue":"won"},"attributes":[{"key":"term","value":{"intValue":"2"}},{"key":"pre","value":{"boolValue":true}}]}`: `{"term":2,"pre":true,"time":"T","level":"INFO","msg":"won"}`,

		`{"eventName":"vote","body":{"kvlistValue":{"values":[{"key":"time","value":{"intValue":7}},{"key":"for","value":{}}]}}}`: `{"time":7,"for":null,"event":"vote"}`,

		`{"body":{},"attributes":[{"key":"log","value":{"arrayValue":{"values":[{"kvlistValue":{}},{"stringValue":"a\n"}]}}}]}`: `{"log":[{},"a\n"],"time":"T"}`,

		`{"body":{"stringValue":"2026-03-01T10:00:00.000Z [INFO] raft: election won"}}`: "",
		`{"body":{"stringValue":"{\"node\":\"n1\"}"}}`:                                  "",
		`{"body":"of another export"}`:                                                  "",
	} {
		require.Equal(t, want, string(otlpEvent([]byte(record), []byte("T"))), record)
	}
}
