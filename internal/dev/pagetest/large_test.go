package pagetest

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/performance"
	"github.com/chromedp/chromedp"
)

var zoomed = flag.String("trace", "", "the trace for BenchmarkZoom, instead of 20,000 elections")

// elections writes an etcd log with 20,000 elections in 100,000 lines. They are too far apart to be folded as a storm.
func elections(t testing.TB) (path string) {
	var log bytes.Buffer
	random, now := rand.New(rand.NewPCG(1, 1)), time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	write := func(term int, messages ...string) {
		for _, text := range messages {
			now = now.Add(time.Duration(1+random.IntN(9000)) * time.Microsecond)
			fmt.Fprintf(&log, `{"level":"info","ts":%q,"logger":"raft","msg":"%s at term %d"}`+"\n", now.Format(time.RFC3339Nano), text, term)
		}
		now = now.Add(100 * time.Second)
	}
	for term := 2; term < 20_002; term++ {
		ids := random.Perm(3)
		a, b, c := fmt.Sprint("a", ids[0]), fmt.Sprint("a", ids[1]), fmt.Sprint("a", ids[2])
		write(term, a+" became candidate", b+" became follower", c+" became follower", a+" received MsgVoteResp from "+b, a+" became leader")
	}
	path = filepath.Join(t.TempDir(), "etcd.log")
	if err := os.WriteFile(path, log.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestManyElections: the page stays under 4 MB, and the strip does not draw each election.
func TestManyElections(t *testing.T) {
	ctx := tab(t)
	info, err := os.Stat(open(t, ctx, 1280, false, elections(t)))
	if err != nil {
		t.Fatal(err)
	}
	if info.Size() > 4_000_000 {
		t.Errorf("the page has %d bytes", info.Size())
	}
	appears(t, ctx, "#strip .leader")
	holds(t, ctx, "the strip is small", `document.getElementById("strip").innerHTML.length < 50000`)
	holds(t, ctx, "the list says what it leaves out", `document.getElementById("story").textContent.includes("lines are left out")`)
	shot(t, ctx, "many-elections")
}

// restarts writes the logs of three members of etcd, whose followers crash and start again 10,000 times.
func restarts(t testing.TB) (folder string) {
	var logs [3]bytes.Buffer
	ids := [3]string{"1d4a77c09e35b821", "6b90f2e4a1c7d553", "a83c15d7f0926e4b"}
	random, now := rand.New(rand.NewPCG(1, 1)), time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	write := func(n int, format string, args ...any) {
		now = now.Add(time.Millisecond)
		fmt.Fprintf(&logs[n], `{"level":"info","ts":%q,"logger":"raft","msg":%q}`+"\n", now.Format(time.RFC3339Nano), fmt.Sprintf(format, args...))
	}
	write(0, "%s became leader at term 2", ids[0])
	for k := range 10_002 {
		n := 1 + k%2
		now = now.Add(time.Duration(20+random.IntN(1+k/50)) * time.Second)
		write(n, "starting an etcd server")
		write(n, "%s became follower at term 2", ids[n])
		write(n, "newRaft %s [peers: [], term: 2, commit: 9, applied: 0, lastindex: 9, lastterm: 2]", ids[n])
		write(n, "raft.node: %s elected leader %s at term 2", ids[n], ids[0])
	}
	folder = t.TempDir()
	for n := range logs {
		if err := os.WriteFile(filepath.Join(folder, fmt.Sprintf("n%d.log", n+1)), logs[n].Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

// TestManyIncidents: the strip has a histogram until few enough are in view, and the list stays short.
func TestManyIncidents(t *testing.T) {
	ctx := tab(t)
	open(t, ctx, 1280, false, restarts(t))
	holds(t, ctx, "there are many", `data.incidents.length === 10000`)
	appears(t, ctx, "#strip .bin")
	holds(t, ctx, "the strip and the list are small", `document.querySelectorAll("#strip svg *").length < 3000 && data.rows.length < 1000`)
	shot(t, ctx, "many-incidents")
	holds(t, ctx, "single incidents appear", `strip.zoom(0.002), !document.querySelector("#strip .bin")`)
}

// BenchmarkOpen reports the CPU time of the page's main thread until a page with 10,000 incidents is ready.
func BenchmarkOpen(b *testing.B) {
	folder := restarts(b)
	for b.Loop() {
		ctx := tab(b)
		if _, err := chromedp.Call(ctx, performance.Enable, performance.EnableParams{}); err != nil {
			b.Fatal(err)
		}
		open(b, ctx, 1280, false, folder)
		b.ReportMetric(threadTime(b, ctx), "ms/open")
	}
}

// BenchmarkZoom zooms from the whole run down to single lines and back. It reports the CPU time of the page's main
// thread, which includes layout and paint. A frame lasts 16.7 ms.
func BenchmarkZoom(b *testing.B) {
	ctx, trace := tab(b), *zoomed
	if trace == "" {
		trace = elections(b)
	}
	open(b, ctx, 1280, false, trace)
	if _, err := chromedp.Call(ctx, performance.Enable, performance.EnableParams{}); err != nil {
		b.Fatal(err)
	}
	var steps []float64
	for b.Loop() {
		for _, factor := range []float64{0.8, 1.25} {
			for range 40 {
				before := threadTime(b, ctx)
				step := fmt.Sprintf(`new Promise(done => { strip.zoom(%v); requestAnimationFrame(() => setTimeout(done, 0, true)) })`, factor)
				if _, err := chromedp.Run(ctx, chromedp.Evaluate[bool](step, chromedp.EvalAwaitPromise)); err != nil {
					b.Fatal(err)
				}
				steps = append(steps, threadTime(b, ctx)-before)
			}
		}
	}
	slices.Sort(steps)
	b.ReportMetric(steps[len(steps)/2], "median-ms/step")
	b.ReportMetric(steps[len(steps)*95/100], "p95-ms/step")
	b.ReportMetric(steps[len(steps)-1], "worst-ms/step")
}

// threadTime is the CPU time that the page has used, in ms.
func threadTime(b *testing.B, ctx context.Context) float64 {
	all, err := chromedp.Call(ctx, performance.GetMetrics, cdp.Empty{})
	if err != nil {
		b.Fatal(err)
	}
	k := slices.IndexFunc(all.Metrics, func(m *performance.Metric) bool { return m.Name == "ThreadTime" })
	return 1000 * all.Metrics[k].Value
}
