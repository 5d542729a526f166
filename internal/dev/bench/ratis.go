package main

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"time"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
)

// ratisFolder has a recording of three servers of Apache Ratis, and the rows that read it.
const ratisFolder = "internal/dev/bench/testdata/ratis"

// ratis writes that recording, and lets each server go on with a thousand synthetic sentences a second. They have the level of its last
// line, so one log has nothing but warnings.
func ratis(folder string, size int) []string {
	const servers = 3
	s, random := &system{layout: "2006-01-02T15:04:05.000"}, rand.New(rand.NewPCG(1, 1))
	for server := range servers {
		name, written := fmt.Sprintf("node%d.log", server+1), 0
		out := create(filepath.Join(folder, name), false, &written)
		var last gjson.Result
		must(0, check.Each(must(ingest.Open(filepath.Join(ratisFolder, name+".gz"), 0)), func(line []byte) {
			fmt.Fprintf(out, "%s\n", line) // close reports an error
			last = gjson.Parse(string(line))
		}))
		var texts []string
		for _, message := range sentencesWithIDs {
			texts = append(texts, logstash(last.Get("level").Str, last.Get("level_value").Int(), message)+"\n")
		}
		var line []byte
		for at := last.Get(`\@timestamp`).Time(); written < size/servers; {
			at = at.Add(time.Millisecond)
			line = s.fill(line[:0], texts[random.IntN(len(texts))], at, 0, random)
			out.Write(line)
		}
		out.close()
	}
	return nil
}

// ratisByRows is [ratis] with its mapping.
func ratisByRows(folder string, size int) []string {
	return append(ratis(folder, size), "-m", filepath.Join(ratisFolder, "rows.yaml"))
}
