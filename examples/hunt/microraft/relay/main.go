// Command relay stands for one server in a program that is slow to start, such as a JVM. It connects to that program's socket, sends its
// working directory as the first line, and then passes on the hunt's lines in both directions. When the hunt kills the relay, the
// connection ends, and the program drops that server.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"os"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: relay SOCKET")
	}
	folder, err := os.Getwd()
	if err != nil {
		log.Fatal(err)
	}
	host, err := net.Dial("unix", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	fmt.Fprintln(host, folder)
	go func() {
		_, _ = io.Copy(host, os.Stdin)
		os.Exit(0)
	}()
	_, _ = io.Copy(os.Stdout, host)

	// The server has ended by itself. The hunt quotes the reason from standard error.
	why, _ := os.ReadFile("crash")
	os.Stderr.Write(why)
	os.Exit(1)
}
