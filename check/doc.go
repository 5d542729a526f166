// Package check turns sources into reports. It knows nothing about flags, terminals or networks.
//
//	[]Source ─▶ Gather ─▶ []*Job ─▶ Job.Run ─▶ Result
//	                                   └─▶ Watchers
//
// [Gather] (source.go) copies pipes, and lets [Plan] group the files into one [Job] per trace. [Job.Run] (run.go) opens a
// [Trace], which decodes lines into actions. A [Driver] (driver.go) counts each line, replays it, and fills in the report,
// and verdict.go decides. Logs that are still being written are one more kind of job (live.go). [All] does everything in
// one call.
package check
