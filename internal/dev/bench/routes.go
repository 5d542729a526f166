package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// routed are the rows of the table that compares pipes and the page with the plain check of a file. Each makes one file.
func routed() []workload {
	rows := []workload{
		{"one etcd log", 100, logs(etcd, 1, plain), conforms},
		{"three logs from compose", 100, logs(etcd, 3, compose), conforms},
	}
	if hasLongTrace() {
		rows = append(rows, workload{"one trace of etcd's raft", 364, longTrace, conforms})
	}
	return rows
}

// page measures the command with -o html.
func (p *prepared) page() cost {
	return costOf(program, "check", "-q", "-o", "html="+filepath.Join(filepath.Dir(p.folder), "page.html"), p.files[0])
}

// endingPipe measures the command on a pipe that ends.
func (p *prepared) endingPipe() cost {
	return p.piped(0, func(file *os.File, pipe io.WriteCloser, _ *os.Process) {
		must(io.Copy(pipe, file))
		must(0, pipe.Close())
	})
}

// openPipe measures the command on a pipe that stays open until an interrupt. After a pause the pipe counts as live, so its
// last bytes can be written only when all others are checked.
func (p *prepared) openPipe() cost {
	const lastBytes, interrupted = 1 << 20, 130
	return p.piped(interrupted, func(file *os.File, pipe io.WriteCloser, checker *os.Process) {
		must(io.CopyN(pipe, file, must(file.Stat()).Size()-lastBytes))
		time.Sleep(time.Second)
		must(io.Copy(pipe, file))
		must(0, checker.Signal(os.Interrupt))
	})
}

// piped measures the command while write feeds it the file. It must exit with a certain status.
func (p *prepared) piped(status int, write func(file *os.File, pipe io.WriteCloser, checker *os.Process)) cost {
	file := must(os.Open(p.files[0]))
	defer file.Close()
	cmd := exec.Command(program, "check", "-q", "-")
	pipe := must(cmd.StdinPipe())
	must(0, cmd.Start())
	write(file, pipe, cmd.Process)
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != status {
		panic(fmt.Sprintf("%s: want exit status %d: %v", cmd, status, err))
	}
	return spent(cmd.ProcessState)
}
