// Package live checks the lines of growing logs as they arrive.
//
// Each [Input] is read by a goroutine of its own (feed.go), and one loop takes the lines of all (job.go). A log is checked
// alone until the roster finds its cluster (plan.go). There each line waits a second for older ones (cluster.go). Every few
// seconds, the states of all traces are saved (store.go).
package live
