package kafkatest

import (
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// newest is the release of Kafka from whose message definitions the tables of records are made.
const newest = "4.4.0"

var (
	cache         = flag.String("cache", "", "where Kafka's jars are kept (default: tracecheck/kafka in the user's cache folder)")
	keep          = flag.String("keep", "", "keep the recordings in this folder, as VERSION-SCENARIO")
	reuse         = flag.Bool("reuse", false, "with -keep: check the recordings that are there, and do not play them again")
	versions      = flag.String("versions", newest+",3.9.2", "versions of Apache Kafka")
	scenarios     = flag.String("scenarios", "", "scenarios, or all (default: those that CI plays)")
	withAccidents = flag.Bool("accidents", false, "also play the accidents of the quorum and of partitions, unless -scenarios is given")
	program       = flag.String("program", "", "the tracecheck to test (default: it is built)")
	level         = flag.String("level", "INFO", "level of the raft loggers; in the tour of the first version TRACE")
)

// TestKafka plays scenarios with real Apache Kafka and checks what they leave.
func TestKafka(t *testing.T) {
	needJava(t)
	folder := cacheFolder(t)
	checker := build(t)
	obtain := func(t *testing.T, version string) Release {
		r, err := Obtain(folder, version)
		if errors.Is(err, ErrUnreachable) {
			t.Skip(err)
		}
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	var releases []Release
	for version := range strings.SplitSeq(*versions, ",") {
		releases = append(releases, obtain(t, version))
	}
	t.Run("record table", func(t *testing.T) { recordTable(t, obtain(t, newest)) })
	t.Run("coordinator table", func(t *testing.T) { coordinatorTable(t, obtain(t, newest)) })
	t.Run("unit tests", func(t *testing.T) { unitTests(t, obtain(t, newest)) })
	// One cluster per core. With more, controllers miss their heartbeats and never stop electing.
	cores := make(chan struct{}, runtime.GOMAXPROCS(0))
	for i, r := range releases {
		run := func(name string, test func(*testing.T)) {
			if chosen(name, i) {
				t.Run(r.Version+"-"+name, func(t *testing.T) {
					t.Parallel()
					cores <- struct{}{}
					defer func() { <-cores }()
					test(t)
				})
			}
		}
		for _, s := range Scenarios {
			p := Play{Scenario: s, Release: r, Newer: releases[0], RaftLevel: *level}
			if s.Name == "tour" && i == 0 {
				p.RaftLevel = "TRACE"
			}
			run(s.Name, func(t *testing.T) { quorum(t, p, checker) })
		}
		for _, a := range accidents {
			run(a.name, func(t *testing.T) { a.test(t, r, checker) })
		}
		run("million", func(t *testing.T) { million(t, r, checker) })
		run("quorum-alerts", func(t *testing.T) { quorumAlerts(t, r, checker) })
		run("consumer-group", func(t *testing.T) { consumerGroup(t, r, checker) })
		run("hanging", func(t *testing.T) { hanging(t, r, checker) })
		run("unclean", func(t *testing.T) { unclean(t, r, checker) })
		run("offline", func(t *testing.T) { offline(t, r, checker) })
		run("power-cut", func(t *testing.T) { powerCut(t, r, checker) })
		run("lost-login", func(t *testing.T) { lostLogin(t, r, checker) })
		run("lost-quorum", func(t *testing.T) { lostQuorum(t, r, checker) })
		run("writes", func(t *testing.T) { healthAndWrites(t, r, checker) })
		run("duplicate-id", func(t *testing.T) { duplicateID(t, r, checker) })
		run("rescue", func(t *testing.T) { rescue(t, r, checker) })
		run("retained", func(t *testing.T) { retained(t, r, checker) })
		run("alerts", func(t *testing.T) { alerts(t, r, checker) })
		if r.reload4j() { // Kafka 3 has only transaction.version 0, and KIP-848 as a preview
			preview := Options{Settings: map[string]string{"group.coordinator.rebalance.protocols": "classic,consumer"}}
			run("failover", func(t *testing.T) { failover(t, r, checker, Options{}, "classic") })
			run("failover-kip848", func(t *testing.T) { failover(t, r, checker, preview, "classic", "consumer") })
		} else {
			run("broker-crashes", func(t *testing.T) { brokerCrashes(t, r, checker) })
			run("guarded-listener", func(t *testing.T) { guardedListener(t, r, checker) })
			run("client-certificates", func(t *testing.T) { clientCertificates(t, r, checker) })
			run("java-stores", func(t *testing.T) { javaStores(t, r, checker) })
			run("rolling-upgrade", func(t *testing.T) { rollingUpgrade(t, r, checker) })
			run("aged", func(t *testing.T) { aged(t, r, checker) })
			run("survivors", func(t *testing.T) { survivors(t, r, checker) })
			run("survivors-combined", func(t *testing.T) { combinedSurvivors(t, r, checker) })
			run("failover", func(t *testing.T) { failover(t, r, checker, Options{}, "classic", "consumer") })
			run("failover-tv0", func(t *testing.T) { failover(t, r, checker, Options{Feature: "transaction.version=0"}, "classic") })
		}
	}
}

func needJava(t *testing.T) {
	for _, name := range []string{"java", "javac", "mvn"} {
		if _, err := exec.LookPath(name); err != nil {
			t.Skipf("real Kafka is not run: there is no %s", name)
		}
	}
}

// cacheFolder returns where the jars are kept.
func cacheFolder(t *testing.T) string {
	if *cache != "" {
		return *cache
	}
	user, err := os.UserCacheDir()
	must(t, err)
	return filepath.Join(user, "tracecheck", "kafka")
}

// ofBrokers are the scenarios in which brokers fail their clients. They are played together with the accidents of the quorum.
var ofBrokers = []string{"power-cut", "lost-login", "lost-quorum", "writes", "duplicate-id", "rescue"}

// chosen reports whether the i-th version plays a scenario.
func chosen(name string, i int) bool {
	switch {
	case *scenarios == "all":
		return true
	case *scenarios != "":
		return slices.Contains(strings.Split(*scenarios, ","), name)
	case slices.ContainsFunc(accidents, func(a accident) bool { return a.name == name }), slices.Contains(ofBrokers, name):
		return *withAccidents
	case i == 0:
		return slices.Contains([]string{"tour", "snapshots", "consumer-group", "unclean", "failover"}, name)
	}
	return slices.Contains([]string{"wiped-static", "failover", "hanging"}, name)
}

// quorum plays a scenario of the controllers and checks its recording.
func quorum(t *testing.T, p Play, checker *checker) {
	documented := p.Scenario.Name == "tour"
	if p.Secured {
		p.Settings, p.Login = secured(t)
	}
	folder := play(t, func(folder string) error {
		p.Folder = folder
		p.Watch = func(c *Cluster) (func() error, error) {
			seen, err := checker.watch(c, filepath.Join(folder, "live"))
			return func() error {
				err := seen()
				if err == nil && p.Secured {
					checker.wrongPassword(t, c)
				}
				if err == nil && documented {
					checker.documentedQuorum(t, c)
				}
				return err
			}, err
		}
		return p.Run()
	})
	checker.check(t, folder, p.Scenario)
	if documented {
		checker.documentedTools(t, folder)
	}
}

// play records a scenario and returns its folder. On a busy machine Kafka may miss a deadline, which says nothing about
// tracecheck, so the scenario is tried again. A failure of tracecheck is never tried again.
func play(t *testing.T, scenario func(folder string) error) string {
	folder := t.TempDir()
	if *keep != "" {
		folder = filepath.Join(*keep, filepath.Base(t.Name()))
		if _, err := os.Stat(folder); err == nil && *reuse {
			return folder
		}
	}
	for attempt := 1; ; attempt++ {
		if err := errors.Join(os.RemoveAll(folder), os.MkdirAll(folder, 0o755)); err != nil {
			t.Fatal(err)
		}
		err := scenario(folder)
		if err == nil {
			return folder
		}
		if attempt == 3 || errors.Is(err, errNotRead) {
			t.Fatal(err)
		}
		t.Logf("trying again: %v", err)
	}
}
