// Package doctest finds the commands that the README and the pages of docs/ show, so that tests can run them.
package doctest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Pages returns the paths of the manual's pages, and of the others that show commands with their output.
func Pages(root string) []string {
	// Glob fails only for a bad pattern.
	pages, _ := filepath.Glob(filepath.Join(root, "docs/*.md"))
	adapters, _ := filepath.Glob(filepath.Join(root, "docs/adapters/*.md"))
	modules, _ := filepath.Glob(filepath.Join(root, "spec/formal/*.md"))
	pages = slices.Concat(pages, adapters, modules)
	for _, name := range []string{"README.md", "ARCHITECTURE.md", "spec/kraft/README.md", "survivors/README.md"} {
		pages = append(pages, filepath.Join(root, name))
	}
	return pages
}

// Args returns what a shell would pass to tracecheck; nil if the command runs something else.
func Args(command string) []string {
	command, _, _ = strings.Cut(command, " #")
	_, command, found := strings.Cut(" "+command, " tracecheck ")
	if !found {
		return nil
	}
	command, _, _ = strings.Cut(command, "   ") // an explanation beside the command
	for _, end := range []string{" |", " >", " 2>", " &&", " ||"} {
		command, _, _ = strings.Cut(command, end)
	}
	args := strings.Fields(command)
	for i := range args {
		args[i] = strings.Trim(args[i], `'"`)
	}
	return args
}

// Need is what a command needs beside files. It decides which test runs the command.
type Need int

const (
	Nothing    Need = iota // cmd/tracecheck runs it
	Topic                  // ingest/topic/topictest does
	Brokers                // internal/dev/kafkatest runs this one and the next two
	Quorum                 // of running controllers
	KafkaTools             // the output of one comes through a pipe
	Raft                   // a program to hunt in; the tests of this package run it
	Members                // of a running etcd, Consul, Nomad or NATS; the tests of package ask use addresses of their own instead
)

var topicAddress = regexp.MustCompile(`kafka://[^/? ]+/`)

var membersAddress = regexp.MustCompile(`\b(etcd|consul|nomad|nats)://`)

// NeedOf returns what a command needs.
func NeedOf(command string) Need {
	switch {
	case strings.Contains(command, "tracecheck hunt "):
		return Raft
	case topicAddress.MatchString(command):
		return Topic
	case strings.Contains(command, "kafka://"):
		return Brokers
	case membersAddress.MatchString(command):
		return Members
	case strings.Contains(command, "kraft://"):
		return Quorum
	case strings.Contains(command, "kafka-") && strings.Contains(command, ".sh "):
		return KafkaTools
	}
	return Nothing
}

// Needing returns the commands in the code blocks of all pages that have a need.
func Needing(root string, need Need) (commands []string, err error) {
	for _, page := range Pages(root) {
		text, err := os.ReadFile(page)
		if err != nil {
			return nil, err
		}
		inBlock := false
		for line := range strings.SplitSeq(string(text), "\n") {
			inBlock = inBlock != strings.HasPrefix(line, "```")
			if inBlock && Args(line) != nil && NeedOf(line) == need {
				commands = append(commands, line)
			}
		}
	}
	return commands, nil
}
