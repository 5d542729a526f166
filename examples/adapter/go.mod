module github.com/tracecheck/tracecheck/examples/adapter

go 1.26.0

require (
	github.com/tracecheck/tracecheck v0.0.0
	go.etcd.io/raft/v3 v3.6.0
)

replace github.com/tracecheck/tracecheck => ../..

require (
	github.com/gogo/protobuf v1.3.2 // indirect
	github.com/golang/protobuf v1.5.4 // indirect
	google.golang.org/protobuf v1.36.12 // indirect
)
