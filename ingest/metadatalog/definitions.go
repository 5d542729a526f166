package metadatalog

import (
	_ "embed"
	"strings"
	"unicode"

	"github.com/tracecheck/tracecheck/ingest/message"
)

//go:embed records.txt
var recordsText string

// definition describes the records of one apiKey.
type definition struct {
	*message.Definition
	name string // as Kafka's tools write it: PARTITION_CHANGE_RECORD
}

// definitions are the records of the metadata log by their apiKey.
var definitions = func() (all [64]*definition) {
	for _, d := range message.MustParse(recordsText) {
		all[d.Key] = &definition{d, upperSnake(d.Name)}
	}
	return all
}()

// upperSnake writes PartitionChangeRecord as PARTITION_CHANGE_RECORD.
func upperSnake(name string) string {
	var b strings.Builder
	for i, c := range name {
		if i > 0 && unicode.IsUpper(c) {
			b.WriteByte('_')
		}
		b.WriteRune(unicode.ToUpper(c))
	}
	return b.String()
}
