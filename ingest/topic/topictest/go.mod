module github.com/tracecheck/tracecheck/ingest/topic/topictest

go 1.27.0

replace github.com/tracecheck/tracecheck => ../../..

require (
	github.com/stretchr/testify v1.12.1
	github.com/tracecheck/tracecheck v0.0.0-00010101000000-000000000000
	github.com/twmb/franz-go v1.22.6
	github.com/twmb/franz-go/pkg/kfake v0.0.0-20260918054303-01f206a7e32c
	github.com/twmb/franz-go/pkg/kmsg v1.15.3
)

require (
	github.com/klauspost/compress v1.21.1 // indirect
	github.com/pierrec/lz4/v4 v4.2.1 // indirect
	go.yaml.in/yaml/v3 v3.0.6 // indirect
)
