package kafkatest

import (
	"bytes"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"

	"github.com/tracecheck/tracecheck/internal/dev/alerttest"
)

// alerts follows a pair with a real Prometheus: through a rolling restart, an unclean election, and the return of the broker
// that had the only copy. Before that return, the disks and the running quorum must name the broker too.
func alerts(t *testing.T, r Release, c *checker) {
	c.playBrokers(t, r, func(folder string) error {
		return PlayPair(r, folder, Options{}, func(p *Pair) error {
			controller := p.Controllers[0]
			m := alerttest.Start(t, c.binary, "../../..",
				controller.file("server.log"), controller.file("controller.log"), p.Two.file("server.log"), p.Three.file("server.log"))
			var said bytes.Buffer
			quorum := exec.Command(c.binary, "check", "kraft://"+controller.address()+"?follow=1h")
			quorum.Stderr = &said
			defer func() {
				if quorum.Process != nil {
					_ = quorum.Process.Kill() // it has usually ended
				}
			}()
			return steps(
				quorum.Start,
				p.create("unclean", 1, kafka.ConfigEntry{ConfigName: "unclean.leader.election.enable", ConfigValue: "true"}),
				p.produce("unclean", 1, 20), inSync(p.Two, 2),
				do(p.Two.Stop), up(p.Two), inSync(p.Two, 2), do(p.Three.Stop), up(p.Three), inSync(p.Two, 2),
				do(func() {
					if pages := m.Pages(); len(pages) > 0 {
						t.Errorf("a rolling restart pages %v", pages)
					}
				}),
				do(p.Three.Kill), inSync(p.Two, 1), p.produce("unclean", 2, 30),
				do(func() { time.Sleep(6 * time.Second) }), // the broker writes its high watermarks down every 5 s
				do(p.Two.Kill), p.Three.Start,
				do(func() {
					m.Fires("OnlyCopyAtRisk", controller.file("controller.log"), "UNCLEAN")
					m.SurvivesRestart("OnlyCopyAtRisk")
					_ = quorum.Process.Signal(syscall.SIGTERM)
					if err := quorum.Wait(); err != nil {
						t.Errorf("kraft:// after SIGTERM: %v", err)
					}
					disks, _ := exec.Command(c.binary, "check", controller.file("data"), p.Two.file("data"), p.Three.file("data")).CombinedOutput()
					for source, text := range map[string]string{"logs": m.Said(), "kraft://": said.String(), "disks": string(disks)} {
						if !strings.Contains(strings.Join(strings.Fields(text), " "), "copy the data directory of broker 2 before it starts") {
							t.Errorf("%s: want the advice to copy broker 2, got\n%s", source, text)
						}
					}
					if !strings.Contains(said.String(), "\ntracecheck: unclean-0 had an unclean election") {
						t.Error("kraft:// has not named the election while it followed")
					}
					t.Logf("kraft:// said:\n%s\nthe disks:\n%s", &said, disks)
				}),
				p.Two.Start,
				do(func() {
					m.Fires("CommittedRecordsLost", p.Two.file("server.log"), "Truncating partition unclean-0 with TruncationState(offset=20, completed=true) due to leader")
					m.Await(`tracecheck_lost_records{committed="yes"} == 30`)
					m.Await(`tracecheck_partitions_at_risk == 0`)
					if pages := m.Pages(); !slices.Equal(pages, []string{"CommittedRecordsLost", "OnlyCopyAtRisk"}) {
						t.Errorf("the pages are %v", pages)
					}
				}),
			)
		})
	})
}
