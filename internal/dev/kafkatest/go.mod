module github.com/tracecheck/tracecheck/internal/dev/kafkatest

go 1.27.0

require (
	github.com/segmentio/kafka-go v0.4.51
	github.com/tracecheck/tracecheck v0.0.0-00010101000000-000000000000
	github.com/twmb/franz-go v1.22.6
	github.com/twmb/franz-go/pkg/kmsg v1.15.3
)

require (
	github.com/dustin/go-humanize v1.1.0 // indirect
	github.com/klauspost/compress v1.21.1 // indirect
	github.com/pierrec/lz4/v4 v4.2.1 // indirect
	github.com/tidwall/gjson v1.22.4 // indirect
	github.com/tidwall/match v1.2.3 // indirect
	github.com/tidwall/pretty v1.3.2 // indirect
	github.com/ulikunitz/xz v0.5.18 // indirect
)

replace github.com/tracecheck/tracecheck => ../../..
