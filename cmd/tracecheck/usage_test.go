package main

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/internal/manual"
)

// TestFlagsByPurpose: the help of check has each flag once, and only --help has no purpose.
func TestFlagsByPurpose(t *testing.T) {
	out, _, code := tracecheck(t, "help", "check")
	require.Zero(t, code)
	_, flags, _ := strings.Cut(out, checkPurposes[0].heading+":\n")
	grouped, others, _ := strings.Cut(flags, "Other flags:\n")
	require.Equal(t, "  -h, --help   help for check\n", others)
	newCheck(newInterrupt()).Flags().VisitAll(func(f *pflag.Flag) {
		require.Regexp(t, `(?m)^ +(-\w, )?--`+f.Name+` `, grouped)
	})
}

// TestSwitches: no help shows a value behind a boolean flag, although one may be given.
func TestSwitches(t *testing.T) {
	for _, command := range []string{"", "check", "replay", "mapping new", "completion bash"} {
		out, _, _ := tracecheck(t, append(strings.Fields(command), "--help")...)
		require.Regexp(t, `--[a-z]+  +\w`, out, command)
		require.NotContains(t, out, "true|false", command)
	}
	_, _, code := tracecheck(t, "adapters", "--verbose=false")
	require.Zero(t, code)
}

// TestShortHelp: check --help describes only the common flags, and says where the others are.
func TestShortHelp(t *testing.T) {
	out, _, _ := tracecheck(t, "check", "--help")
	require.Contains(t, out, "--mapping")
	require.Contains(t, out, " --max-files ")
	require.NotContains(t, out, "reject an archive")
	require.Contains(t, out, "tracecheck help check")
	for _, c := range newRoot(newInterrupt(), io.Discard).Commands() {
		require.NotEmpty(t, c.GroupID, c.Name())
	}
}

// TestHintsNameTopics: each hint in a help text, a rule, an adapter or a page names a topic that the program has, and none names a file of docs/.
func TestHintsNameTopics(t *testing.T) {
	root := newRoot(newInterrupt(), io.Discard)
	texts := []string{cliPage(), strings.SplitN(rulesPage(), "\n## ", 2)[1]}
	for _, a := range check.Adapters() {
		texts = append(texts, a.Doc)
	}
	require.NotContains(t, strings.Join(texts, "\n"), "docs/")
	for _, topic := range manual.Topics() {
		out, _, code := tracecheck(t, "help", topic)
		require.Zero(t, code)
		require.Regexp(t, `(?m)^(# |\{)|for tracecheck\. `, out, "%s is a page, a schema or a hook", topic)
		require.NotRegexp(t, `\]\([\w./-]+\.md|<!--`, out, topic)
		texts = append(texts, out)
	}
	hints := regexp.MustCompile(`tracecheck help ([\w/-]+\.md|[a-z][a-z-]*(?:\.schema\.json|\.(?:yaml|go|py|rs|ts))?)`).FindAllStringSubmatch(strings.Join(texts, "\n"), -1)
	require.NotEmpty(t, hints)
	for _, hint := range hints {
		require.Contains(t, helpTopics(root), hint[1])
	}
	live, _, _ := tracecheck(t, "help", "live")
	require.Contains(t, live, "tracecheck check -\n")
	_, stderr, _ := tracecheck(t, "help", "jsno")
	require.Contains(t, stderr, `did you mean "json"`)
}

// TestReleasedTopics: each name that a release's help has taken still prints its subject.
func TestReleasedTopics(t *testing.T) {
	for topic, subject := range map[string]string{
		"Hook.java":                "class Hook",
		"alerts.yaml":              "alert: ConsensusViolation",
		"ask":                      "# Query a running cluster",
		"bugs":                     "# Bugs found",
		"ccf":                      "# ccf: traces of CCF",
		"ci":                       "# Check your Raft in CI",
		"clusters":                 "# Which logs belong together",
		"compatibility":            "# Upgrades and stored data",
		"data":                     "# Have the replicas diverged?",
		"etcd-raft":                "# etcd-raft: etcd-io/raft traces",
		"etcd-server":              "# etcd-server: etcd and Docker swarm logs",
		"findings.schema.json":     "A line of tracecheck check -o ndjson, schema 1",
		"hashicorp":                "# hashicorp: Consul, Nomad and Vault logs",
		"hashicorp-wrapped":        "# hashicorp-wrapped: everything that hashicorp/raft does",
		"health":                   "# Does the cluster work?",
		"histories":                "# What clients were told",
		"hook.go":                  "func (",
		"hook.py":                  "def ",
		"hook.rs":                  "pub fn ",
		"hook.ts":                  "export class ",
		"hunt":                     "# Hunt for bugs in your Raft",
		"incident":                 "# When the cluster has lost its leader",
		"inputs":                   "# Inputs",
		"json":                     "# Check a JSON log",
		"kafka":                    "# Did Kafka lose data?",
		"kafka-topics":             "# Read traces from a Kafka topic",
		"kraft":                    "# Kafka's metadata quorum",
		"live":                     "# Watch a live log",
		"manual":                   "# The manual",
		"mapping":                  "# Say what your lines mean",
		"metrics":                  "# Metrics and alerts",
		"performance":              "# Performance",
		"record.go":                "package labrpc",
		"recorders":                "# Record a Raft written in any language",
		"report":                   "# Read a report",
		"report.schema.json":       "The report of tracecheck check -o json, schema 1",
		"situations":               "# Was the test thorough?",
		"spec":                     "# Check a log against your own specification",
		"start":                    "# Start here",
		"steps":                    "Each action is a *step*",
		"survivors":                "# Recover from a lost quorum",
		"trace-format":             "# The native trace format, version 1",
		"trace-format.schema.json": "One line of a trace in tracecheck's native format, version 1",
		"trace-specs":              "# Trace specifications",
	} {
		out, stderr, code := tracecheck(t, "help", topic)
		require.Zero(t, code, topic)
		require.Empty(t, stderr, topic)
		require.Contains(t, out, subject, topic)
	}
}

// TestHelpHasEveryLinkedPage: no page of the program links to one that it lacks.
func TestHelpHasEveryLinkedPage(t *testing.T) {
	topics := manual.Topics()
	for k, topic := range topics {
		require.NotContains(t, topics[:k], topic, "two pages have one name")
		missing := regexp.MustCompile(`\S+\.md in the source\)`).FindAllString(manual.Page(topic), -1)
		require.Empty(t, missing, "%s links to them, so embed them in manual.go or docs/docs.go", topic)
	}
	require.Contains(t, manual.Page("kraft"), "(tracecheck help spec/kraft/README.md)")
	require.Contains(t, manual.Page(manual.Index), "(tracecheck help changelog)")
	require.Contains(t, manual.Page("changelog"), "keytool -importcert")
}
