// Package find finds the logs and Kafka's disks in finished files.
//
// A [Search] inspects each file once (inspect.go), skips what is no log (folders.go, skipped.go), and takes exports and
// joined files apart (joined.go). Package roster then says which logs belong together, and each cluster is a [Trace].
package find
