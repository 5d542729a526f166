// Package check turns files into reports. It knows nothing about flags, terminals or networks.
//
// [Plan] reads the first lines of each file and groups the files into one [Job] per trace. Opening a job chooses the
// adapter and returns a [Trace], which decodes lines into actions. A [Driver] counts each line, replays it, and fills
// in the report. [Files] does all of that in one call.
package check
