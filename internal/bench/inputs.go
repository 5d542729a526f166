package main

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
)

// input is one row of the table.
type input struct {
	name, adapter string
	long          string  // a long trace in ../shared/traces; empty if there is none
	sample        string  // in samples; it stands in where the long one is missing
	noise         string  // a line that says nothing about Raft; 99 of them follow each line
	target        float64 // million events per second

	file    string // the unpacked input
	stages  stages
	command cost
}

const (
	longEtcd    = "etcd-raft/large-3n-mixed.ndjson.gz"
	shortEtcd   = "etcd-raft/membership/trace.ndjson"
	consulNoise = `2026-12-01T05:17:20.503Z [DEBUG] agent.http: Request finished: method=GET url=/v1/health/service/web from=10.0.0.7:51234 latency=212.4us`
	tikvNoise   = `[2026/12/01 05:17:20.503 +00:00] [INFO] [gc_manager.rs:474] ["gc_worker: auto gc finishes"] [processed_regions=1204] [thread_id=84]`
)

// prepare writes the inputs into a folder. The first one is the trace of etcd's raft.
func prepare(dir string) []*input {
	inputs := []*input{
		{adapter: "etcd-raft", long: longEtcd, sample: shortEtcd, target: 2.5},
		{adapter: "native", long: longEtcd, sample: shortEtcd, target: 1.5},
		{adapter: "hashicorp-wrapped", long: "hashicorp-wrapped/tour3/all.ndjson", sample: "hashicorp-wrapped/cluster/trace.ndjson", target: 1.5},
		{adapter: "ccf", long: "ccf/long1000.ndjson", sample: "ccf/suffix-collision/trace.ndjson", target: 1},
		{adapter: "etcd-server", long: "etcd-server/node1.log.gz", sample: "etcd-server/kills-and-restarts/trace.log", target: 1},
		{adapter: "kraft", long: "kafka-controllers/chaos/node1/server.log.gz", sample: "kraft/4.4-leader-killed/trace.log", target: 1},
		{adapter: "hashicorp", sample: "hashicorp/restarts-and-snapshots/trace.log", noise: consulNoise, target: 1},
		{adapter: "tikv", sample: "tikv/healthy/trace.log", noise: tikvNoise, target: 1},
	}
	for _, in := range inputs {
		in.name, in.file = in.adapter, filepath.Join(dir, in.adapter+".log")
		from := filepath.Join("../shared/traces", in.long)
		if _, err := os.Stat(from); err != nil || in.long == "" {
			in.name, from = in.name+" (sample)", filepath.Join("samples", in.sample)
		}
		must(0, in.write(from))
	}
	return inputs
}

// write unpacks a trace into in.file. The native input is what `decode` makes of it.
func (in *input) write(from string) error {
	f := must(os.Create(in.file))
	defer f.Close()
	if in.adapter == "native" {
		decode := exec.Command(program, "decode", from)
		decode.Stdout = f
		return decode.Run()
	}
	src, w, end := must(ingest.Open(from, 0)), bufio.NewWriter(f), "\n"
	defer src.Close()
	if in.noise != "" {
		end += strings.Repeat(in.noise+"\n", 99)
	}
	for rec := new(ingest.Record); src.Next(rec); {
		w.Write(rec.Data)
		w.WriteString(end)
	}
	return w.Flush()
}
