module github.com/tracecheck/tracecheck/internal/lab

go 1.26.0

replace github.com/tracecheck/tracecheck => ../..

require (
	github.com/tidwall/gjson v1.20.3
	github.com/tracecheck/tracecheck v0.0.0
	golang.org/x/sys v0.49.0
)

require (
	github.com/tidwall/match v1.1.1 // indirect
	github.com/tidwall/pretty v1.3.0 // indirect
)
