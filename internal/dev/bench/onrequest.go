package main

import (
	"bufio"
	"fmt"
	"os"
	"slices"
)

// The guard copies this file into the benchmark of a release, so that both can measure at the same moment. Hence it starts from init,
// and uses only what each release has.

// requestFolder names the environment variable that makes the benchmark a [measurer]. Its value is a folder for the inputs.
const requestFolder = "TRACECHECK_BENCH_ON_REQUEST"

func init() {
	if dir := os.Getenv(requestFolder); dir != "" {
		measureOnRequest(recordings(dir))
		os.Exit(0)
	}
}

// measureOnRequest answers each line of the standard input. For the name of a row it prints the ns per line, and for any other 0.
func measureOnRequest(rows []*recording) {
	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		var ns float64
		if i := slices.IndexFunc(rows, func(r *recording) bool { return r.name == requests.Text() }); i >= 0 {
			ns, _ = rows[i].measure()
		}
		fmt.Println(ns)
	}
}
