package main

import (
	"context"
	"os"
	"runtime/pprof"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/dev/cpu"
)

// This file records the CPU profile by which Go optimizes the program. The machine has many small functions, and only with a profile does
// the compiler inline those that nearly every line calls.

const (
	profilePath = "cmd/tracecheck/default.pgo"
	profiledMB  = 30
	profiledFor = 2 * time.Second // of CPU for each input, so that all have the same weight
)

// writeProfile checks each input that needs no flag within this process, since the program has no option to profile itself.
func writeProfile() {
	dir := must(os.MkdirTemp("", "bench"))
	defer os.RemoveAll(dir)
	var inputs []string
	events := workload{eventsRow, profiledMB, flatEvents.trace(), conforms}
	for _, w := range slices.Concat(allWorkloads(), ownWorkloads(), []workload{events}) {
		w.mb = min(w.mb, profiledMB)
		if p := w.prepare(dir); len(p.flags) == 0 && slices.Equal(w.run.args, conforms.args) {
			inputs = append(inputs, p.folder)
		}
	}
	for _, r := range recordings(dir) {
		inputs = append(inputs, r.file)
	}
	f := must(os.Create(profilePath))
	must(0, pprof.StartCPUProfile(f))
	for _, input := range inputs {
		for began := cpu.Time(); cpu.Time()-began < profiledFor; {
			checkOnce(input)
		}
	}
	pprof.StopCPUProfile()
	must(0, f.Close())
}

func checkOnce(path string) {
	var o check.Options
	o.OwnSituations = true // as for the output of text
	batch := must(check.Gather(context.Background(), check.Paths([]string{path}), o))
	defer batch.Close()
	for _, job := range batch.Jobs {
		must(job.Run(context.Background(), o, func(check.Pass) {}))
	}
}
