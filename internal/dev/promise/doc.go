// Package promise tests that the program still offers all that each release offered: commands, flags, exit statuses,
// rules, adapters, metrics, the keys of reports, mappings and native traces, and that the files which
// users have stored still open. Each release's own samples must keep their verdicts and their health, unless corrections.txt says why
// one was wrong. The mappings that it has drafted must pass their tests and give no worse answers, and the files that it wrote must still be written.
//
// testdata has a folder for each release, which is written once:
//
//	go test ./internal/dev/promise -run TestAddRelease -release VERSION -tree CHECKOUT
//	go test ./internal/dev/promise -run TestAddAnswers -release VERSION -program PROGRAM
//
// The files kept.* and resumed.* are made with the release's program; see TestKeptFiles and TestResumedWatchers.
//
// internal/dev/api does the same for the Go names, and the tests of cmd/tracecheck for saved states.
package promise
