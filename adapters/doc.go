// Package adapters defines what an adapter is. An adapter knows one kind of log. It turns a line into an action, with
// claims about the acting server's variables. If a line shows several steps, [spec.Action.Then] chains them. Users are
// not meant to call this package.
//
// An adapter knows nothing about rules. It describes how the implementation differs from the paper with a
// [spec.Profile], and what the log shows with [spec.Facts]. The rest of the check is the same for all logs.
package adapters
