# `make` lists the first targets, and `make help-all` all of them.
.DEFAULT_GOAL := help
.PHONY: help help-all build quick test test-sweeps test-long test-releases test-recordings test-install test-manual api test-clusters test-bugs test-histories test-health test-pipes test-repairs test-advice test-watcher test-alerts test-kafka test-etcd test-hunt test-replays hunt-yield test-page test-disks race screenshots lint golden docs faults fuzz bench bench-ask bench-guard profile soak soak-memory soak-follow soak-pipe soak-joined demo fidelity proof release-check ci

# describe lists the targets that match a regular expression.
describe = grep -E '^($(1)):.*\#\# ' $(MAKEFILE_LIST) | sed -E 's/:.*\#\# /\t/' | expand -t 17

help: ## list the targets that one needs first
	@$(call describe,build|quick|test|lint|golden|ci)
	@printf '\n`make help-all` lists the others.\n'

help-all: ## list all targets
	@$(call describe,[a-z-]+)

build: ## build bin/tracecheck
	go build -o bin/tracecheck ./cmd/tracecheck

demo: build ## check the three built-in examples
	bin/tracecheck demo

PKG ?= ./spec ./replay ./invariants
quick: ## test the rules of Raft, or the packages in PKG='./story/...'
	go test -short -tags short -vet=off $(PKG)

# gotestsum ends with the tests that were skipped, their reasons and their number.
bin/gotestsum: internal/dev/ci/tools/go.mod
	go build -C internal/dev/ci/tools -o $(CURDIR)/bin/ gotest.tools/gotestsum

# Collecting garbage less often saves a third of the tests' time. Some tests build the program, so its packages are
# compiled first, and they find those in the cache. `make lint` runs go vet.
#
# If a package has tests of its own and also imports its users in external tests, Go compiles all those users once more. A file
# that alone causes this has the constraint !short.
#
# Some tests wait for other processes, so one more package runs at a time than there are cores.
quick test test-sweeps test-long test-releases: export GOGC = 400
# With the program's profile, Go would compile every package a second time. The demo and the real clusters run the optimized build.
quick test test-sweeps test-long test-releases race fuzz lint api docs golden: export GOFLAGS := $(shell go env GOFLAGS) -pgo=off
shortTests = bin/gotestsum --format-hide-empty-pkg -- -p $$(($$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN) + 1)) -short -tags short -vet=off -timeout 30m
test: bin/gotestsum ## run the tests, without the sweeps, the long searches and the releases' saved states
	go list -export ./cmd/tracecheck >/dev/null
	$(shortTests) -skip '$(ofReleases)|^$(sweeps)$$' $(filter-out $(tools),$(shell go list ./...))

test-sweeps: bin/gotestsum ## take all samples through each delivery and rewrite, run the scripts and a hunt with real processes, and test the tools
	$(shortTests) -run '^$(sweeps)$$' $(sort $(dir $(shell grep -rlwE --include='*_test.go' '^func $(sweeps)' .)))
	$(shortTests) -skip '$(ofReleases)' $(tools)

# Each of these searches many inputs or a long one, or builds a program of its own. The tests that pin the rules stay in `make test`.
ofTopics = Deliveries|JoinedDeliveries|ResentBatch|ResentWithoutTimes|KeyWithoutHeaders
ofWatchers = TwoClustersInOnePipe|ClusterBuiltAgain|LessEvidence|RestartChangesNothing|FinishedLogsAreNotLate|BadDeliveries
ofRewrites = Laws|Wrappers|FormsOfEvidence|FilesOfOneServerEach|DisturbedTraces|TextDamage|Subsets|FaultsInEachStyle|UnreadableIsNoPass
ofOutputs = DraftsOfPrograms|ReplayOfSamples|DecodedSamples|ReportsFollowTheirSchemas|SameReportOnAnyCores|SeedsReachEveryAdapter
ofModels = Models|Behaviours|StruckLines|MixturesOfEtcd|MixturesOfSimulated|SingleSimulatedClusters|SpecRaft|ShortMixtures|DirectedModels
ofRecordings = Libraries|Programs|PublishedBugs|KafkaRecordings|KRaftRecordings|KRaftChangedRecordings|Etcdraft|HealthOfLateLogs
ofLongRuns = HuntFindsABug|Scripts|FromOutside|ReplayKeepsNoRows|EndlessWatch|AFollowedQuorumDoesNotGrow
sweeps = Test($(ofTopics)|$(ofWatchers)|$(ofRewrites)|$(ofOutputs)|$(ofModels)|$(ofRecordings)|$(ofLongRuns))

# The simulators, benchmarks, scripts of CI and code to copy. The tests of the layers and of the manual are quick, and any change may fail them.
tools = $(filter-out %/layers %/doctest,$(shell go list ./internal/dev/... ./docs/... ./samples/...))

# These open the saved states of every release, so they run in test-releases.
ofReleases = ^Test(Released(States|Fields|Numbers|Clusters)|Format1)$$

# The packages that have a longer form of a test.
searches = $(sort $(dir $(shell grep -rl --include='*_test.go' -e 'testing.Short()' -e '^//go:build !short' $(filter-out $(CURDIR),$(shell go list -f '{{.Dir}}' ./...)))))

test-long: bin/gotestsum ## run the searches with all their seeds and the largest traces
	bin/gotestsum --format-hide-empty-pkg -- -timeout 60m $(searches)

test-releases: bin/gotestsum ## compare this build with each release: all saved states, the samples and their health, drafts, and written files
	bin/gotestsum -- -vet=off -timeout 30m ./internal/dev/promise
	bin/gotestsum -- -vet=off -timeout 30m ./cmd/tracecheck ./cmd/tracecheck/internal/saved -run '$(ofReleases)'

# Long recordings are too large for the repository. RECORDINGS names their folder, which has traces/ and seeds/. `make bench` uses them too.
export TRACECHECK_RECORDINGS = $(abspath $(RECORDINGS))
test-recordings: ## run the tests that need the long recordings of real systems; RECORDINGS=DIR names their folder
	@test -d "$(RECORDINGS)/traces" || { echo "RECORDINGS must name a folder that has traces/" && exit 2; }
	go test -short -timeout 60m -tags recordings $(sort $(dir $(shell grep -rl --include='*_test.go' '/internal/dev/corpus"' .)))

test-install: ## fetch the command, the library, huntserver and both recorders from this repository into an empty module, and run them
	go test -count=1 -timeout 30m ./internal/dev/ci -run TestInstall -install

test-manual: ## run the manual's hunts, and its recorders that need a library (with Cargo and Maven where they are installed)
	go test -count=1 -v -timeout 30m ./internal/dev/doctest -run 'TestHunts|TestRecorders' -slow
	go test -count=1 ./docs/internal/hooks -libraries

CLUSTERS ?=
test-clusters: ## install real systems, play faults with them, and hold the reports to the truth (needs Linux and root); CLUSTERS='-systems etcd,nomad -scenarios all'
	cd internal/dev/lab && go test -count=1 -v -timeout 0 -run TestClusters . $(CLUSTERS)

BUGS ?=
test-bugs: ## play published bugs with real releases, and healthy clusters beside them (needs Linux and root); BUGS='-run TestBugs/nats -keep /tmp/runs'
	cd internal/dev/lab && go test -count=1 -v -timeout 0 ./bugs $(BUGS)

bench-ask: ## ask real clusters of etcd and Consul with a million keys (needs Linux and root)
	cd internal/dev/lab && go test -v -timeout 0 -run '^$$' -bench Ask -benchtime 3x ./bugs

HISTORIES ?=
test-histories: ## run clients against etcd and Consul under faults, and check their histories (needs Linux and root); HISTORIES='-runs 15'
	cd internal/dev/lab && go test -count=1 -v -timeout 0 ./histories $(HISTORIES)

HEALTH ?= -seed 9744 -runs 40 -parallel 4
test-health: ## hurt real clusters that are set up as in production, and act on the reported health (needs Linux and root); HEALTH='-seed 100 -runs 6'
	cd internal/dev/lab && go test -count=1 -v -timeout 0 ./health -run TestHealth $(HEALTH)

PIPES ?= -parallel 4
test-pipes: ## pipe the logs of real etcd and Consul through faults, and paste the list of peers of real Vault (needs Linux and root); PIPES='-scenes quota'
	cd internal/dev/lab && go test -count=1 -v -timeout 0 ./health -run 'TestPipe|TestPeerList' $(PIPES)

REPAIRS ?= -systems all
test-repairs: ## cause each fault that has a printed repair, and follow the text on real clusters (needs Linux and root); REPAIRS='-systems etcd-3.4,consul'
	cd internal/dev/lab && go test -count=1 -v -timeout 0 -run 'TestRepairs|TestRecoveries' ./advice $(REPAIRS)

ADVICE ?=
test-advice: ## wreck real clusters, and follow the advice of survivors (needs Linux and root); ADVICE='-systems all -seeds 6'
	cd internal/dev/lab && go test -count=1 -v -timeout 0 -run TestAdvice ./advice $(ADVICE)

test-watcher: ## follow real etcd through faults with a watcher that is killed and restarted (needs Linux and root)
	cd internal/dev/lab && go test -count=1 -v -timeout 0 -run TestWatcher .

test-alerts: ## follow real etcd, Consul and Kafka with a real Prometheus, and see which alerts fire (needs Linux, root, Java 25 and Maven 3.10)
	cd internal/dev/lab && go test -count=1 -v -timeout 30m -run TestAlert .
	cd internal/dev/kafkatest && go test -count=1 -v -timeout 30m . -run 'TestKafka/.*-alerts' -versions 4.4.0 -scenarios alerts,quorum-alerts

KAFKA ?=
test-kafka: ## play scenarios with real Apache Kafka (needs Java 25 and Maven 3.10); KAFKA='-scenarios all -keep DIR'
	cd internal/dev/kafkatest && go test -count=1 -v -timeout 60m -parallel 3 . -accidents $(KAFKA)

ETCD ?=
test-etcd: ## check varied clusters of the real etcd raft, new ones each time; ETCD='-runs 2000' or '-seed N -runs 1'
	cd internal/dev/etcdtest && go test -count=1 -tags with_tla . $(ETCD)

HUNT ?=
test-hunt: ## hunt in the examples and our own Raft; only the libraries' published faults may be found; HUNT='-runs 15 -for 1m'
	cd examples/hunt && go test -count=1 -timeout 0 -parallel 4 . $(HUNT)

test-replays: ## replay the scripts of the hunts that each release has kept (needs Linux and Python)
	go test -count=1 -v -timeout 30m ./internal/dev/promise -run TestKeptFiles -replays

hunt-yield: build ## find, shrink and replay each bug of our own Raft
	go build -o bin/ ./internal/dev/toyraft/cmd/toyraft
	internal/dev/toyraft/yield.sh bin/tracecheck bin/toyraft

PAGE ?=
test-page: ## open the page of -o html in headless Chromium; PAGE='-shots DIR' keeps screenshots, PAGE='-bench Zoom' times zooming
	cd internal/dev/pagetest && go test -count=1 . $(PAGE)

screenshots: ## retake the pictures in the README (needs Chromium and pngquant)
	cd internal/dev/pagetest && go test -count=1 -run TestReadme . -shots $(CURDIR)/docs/images
	pngquant --force --strip --nofs --ext .png docs/images/story-*.png

test-disks: ## write disks with the stores of etcd and hashicorp/raft, and compare them
	cd internal/dev/disktest && go test -count=1 .

race: export GORACE = halt_on_error=1
race: ## run the tests of the code that follows logs and saves states under the race detector
	go test -race -vet=off ./ingest ./ingest/metadatalog ./checkpoint
	go test -race -vet=off -short -tags short ./check/internal/live -skip 'TestAnyWay|TestTwoClusters'
	go test -race -vet=off ./check/internal/drive -run TestWarningsOfLongLog
	go test -race -vet=off ./check/internal/kafka ./cmd/tracecheck -run '^Test(Follow|Pipe|Ended|StartedAgain|Interrupt|Signals|LiveFindings|NewestBatch|SegmentsAre|SameReport)'

lint: ## run the linters and type checkers
	@internal/dev/ci/lint.sh

api: ## compare the Go names that users can reach with those of each release, and list new ones
	go test -count=1 -vet=off ./internal/dev/api

docs: ## rewrite docs/rules.md, docs/cli.md, docs/adapters/mappings.md and docs/situation-list.md
	go test ./cmd/tracecheck -run TestDocs -update

# The packages whose tests are conversations in text files.
conversations = $(shell go list -f '{{range .TestImports}}{{if eq . "github.com/cockroachdb/datadriven"}}{{$$.Dir}} {{end}}{{end}}{{range .XTestImports}}{{if eq . "github.com/cockroachdb/datadriven"}}{{$$.Dir}}{{end}}{{end}}' ./...)

# The pages come after the samples, because docs/adapters/mappings.md quotes their verdicts.
golden: ## rewrite every golden file; read the difference before you commit it
	go test ./adapters -update
	go test ./cmd/tracecheck -run 'TestSamples|TestSavedTypes|TestTimelines|TestKafkaRecordings|TestBook' -update
	$(MAKE) docs
	$(if $(conversations),go test $(conversations) -rewrite)
	git diff --stat

faults: ## plant every known fault again and rewrite the tables of what is caught
	go test ./internal/dev/mutate -update
	go test ./cmd/tracecheck -run 'TestDamage$$|TestRealFaults|TestKraftFaults|TestDiskFaults|TestPartitionFaults|TestTextFaults' -update

FUZZTIME ?= 10s
FUZZJOBS ?= 2
fuzz: ## run every fuzz target for FUZZTIME (10s), FUZZJOBS (2) at a time
	@internal/dev/ci/fuzz.sh $(FUZZTIME) $(FUZZJOBS)

fidelity: ## search every model of Raft.tla and KRaft.tla, also those of millions of states, and compare the machines with them on every occasion
	go test ./spec -run TestModels -large -v -timeout 60m
	go test ./spec/kraft -run 'TestModels|TestBehaviours' -large -v -timeout 60m

bin/solvers/installed: internal/dev/proof/requirements.txt
	python3 -m venv bin/solvers
	bin/solvers/bin/pip install -q --disable-pip-version-check -r $<
	touch $@

proof: bin/solvers/installed ## prove the core of Raft and KRaft with z3, and find a counterexample without each guard (needs Python)
	go test -count=1 -v -timeout 60m ./internal/dev/proof -run TestProof -python $(CURDIR)/bin/solvers/bin/python

SOAK ?= 100000000
SOAKTIME ?= 1h
soak: build ## follow rotated logs for SOAKTIME (1h); meanwhile stream SOAK simulated events through stdin, and a tenth of that as joined logs
	go build -o bin/soak ./internal/dev/soak
	go build -o bin/soak-live ./internal/dev/soak/live
	$(MAKE) -k -j3 soak-follow soak-pipe soak-joined
	@echo "soak: all passed"

SOAKLINES ?= 10000000
soak-memory: build ## follow synthetic logs for SOAKLINES lines, and fail if the last nine tenths of them add a tenth to the memory (needs Linux)
	go run ./internal/dev/bench -watcher $(SOAKLINES)

soak-follow:
	bin/soak-live -for $(SOAKTIME)

soak-pipe soak-joined: SHELL := bash
soak-pipe soak-joined: .SHELLFLAGS := -o pipefail -c
soak-pipe:
	bin/soak -events $(SOAK) | NAME=pipe internal/dev/soak/watch.sh bin/tracecheck check -

soak-joined:
	bin/soak -events $$(($(SOAK) / 10)) -joined | NAME=joined internal/dev/soak/watch.sh bin/tracecheck check -

# Functions begin on a cache line. Otherwise the speed of gjson changes by a tenth with the size of the code before it.
BENCH = go run -ldflags=-funcalign=64 ./internal/dev/bench

profile: build ## record the CPU profile by which Go optimizes the program; RECORDINGS=DIR adds the long traces
	go run -trimpath ./internal/dev/bench -profile

GUARD ?=
bench-guard: build ## fail if a row of the benchmark is slower by half than in the last release; GUARD='-release 90093004 -rounds 15 -rows etcd'
	$(BENCH) -guard $(GUARD)

bench: build ## measure speed and memory: the tables of docs/performance.md
	@$(BENCH)
	@go run ./internal/dev/bench/histories
	@go test ./adapters/internal/plain/plaintest -run '^$$' -bench AgainstNative -cpu 1 -benchtime 10x
	@go test ./docs/internal/hooks -run '^$$' -bench Hooks -cpu 1 -libraries
	@go test ./ingest/observer -run '^$$' -bench Poll
	@go run -C internal/dev/lab ./databases

release-check: ## build a release without publishing it: archives, checksums, SBOMs, and the image where Docker runs
	internal/dev/release/check.sh

ci: ## run the checks that every commit must pass
	.ci/run
