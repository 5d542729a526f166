package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
)

// measurer is a running benchmark, today's or that of a release, which measures a recording whenever it is asked.
type measurer struct {
	process  *exec.Cmd
	requests io.WriteCloser
	answers  *bufio.Reader
}

// startMeasurer runs a benchmark in the root of its tree. It writes its inputs into a new folder in dir.
func startMeasurer(benchmark, tree, dir string) measurer {
	cmd := onFirstCore(benchmark)
	cmd.Dir, cmd.Stderr = tree, os.Stderr
	cmd.Env = append(cmd.Environ(), requestFolder+"="+must(os.MkdirTemp(dir, "inputs")))
	m := measurer{cmd, must(cmd.StdinPipe()), bufio.NewReader(must(cmd.StdoutPipe()))}
	must(0, cmd.Start())
	return m
}

// onFirstCore returns a command that runs on the first core that we may use. Without Linux and taskset, it runs on any.
func onFirstCore(program string) *exec.Cmd {
	status, _ := os.ReadFile("/proc/self/status")
	core := regexp.MustCompile(`Cpus_allowed_list:\s*(\d+)`).FindSubmatch(status)
	if _, err := exec.LookPath("taskset"); err != nil || core == nil {
		return exec.Command(program)
	}
	return exec.Command("taskset", "-c", string(core[1]), program)
}

func (m measurer) ask(row string) { must(fmt.Fprintln(m.requests, row)) }

// answer waits for the ns per line of the row that was asked for. It returns 0 if the benchmark lacks that row.
func (m measurer) answer() (ns float64) {
	must(fmt.Fscanln(m.answers, &ns))
	return ns
}

func (m measurer) stop() {
	must(0, m.requests.Close())
	must(0, m.process.Wait())
}

// sideBySide measures a row with two benchmarks at once. They take turns on their core every few milliseconds, so whatever slows
// the machine slows both alike. A yardstick cannot do that: load has changed the ratio of one program to gjson from 2.7 to 4.0.
func sideBySide(row string, a, b measurer) (nsOfA, nsOfB float64) {
	a.ask(row)
	b.ask(row)
	return a.answer(), b.answer()
}
