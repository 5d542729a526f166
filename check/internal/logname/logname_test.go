package logname_test

import (
	"fmt"

	"github.com/tracecheck/tracecheck/check/internal/logname"
)

func Example() {
	fmt.Println(logname.Server("logs/n1.log.2.gz", true), logname.Server("n1/raft.log", false))
	fmt.Println(logname.Timeless("2026-03-01/db.log.1"), logname.Unnumbered("n12/raft.log"))
	fmt.Println(logname.ArePeers("n1.log", "n2.log"), logname.ArePeers("db-a.log", "db-b.log"), logname.ArePeers("n1.log", "gc.log"))
	fmt.Println(logname.Phrases("db-n1"), logname.ChosenWords("logs/db-old.log.2"), logname.Folders("run/n1/raft.log"))
	fmt.Printf("%q %q\n", logname.Between("n1.log.3.gz", "n1.log.1"), logname.Between("n1.log.2", "n1.log.1"))
	fmt.Println(logname.WithoutLevel("n1/debug.log") == logname.WithoutLevel("n1/info.log"))
	// Output:
	// n1 n1
	// /db.log n0/raft.log
	// true true false
	// [db-n1 db n1] [db old] [n1 run]
	// "n1.log.2" ""
	// true
}
