// Package api tests that Go programs for each release still compile. It compares every name that a user can reach: the exported names of
// the importable packages, and the fields and methods of each type that those lead to, also in internal packages.
//
// A type is recognised by the ways to it, so it may move or get another name. testdata has the names of each release, which are written once:
//
//	go test ./internal/dev/api -run TestAddRelease -release VERSION -tree CHECKOUT
package api
