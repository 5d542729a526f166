package main

import (
	"fmt"
	"runtime/debug"
)

// buildDetails returns the commit and the Go version, such as "(commit 3f2a9c1b7d04, go1.26)". A release built by `go install`
// has no commit.
func buildDetails(info *debug.BuildInfo) string {
	commit, changed := "", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = "commit " + s.Value[:min(len(s.Value), 12)]
		case s.Key == "vcs.modified" && s.Value == "true":
			changed = " with changes"
		}
	}
	if commit != "" {
		commit += changed + ", "
	}
	return fmt.Sprintf("(%s%s)", commit, info.GoVersion)
}
