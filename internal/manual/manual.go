// Package manual prints the pages of docs/ on a terminal. A page is a topic of tracecheck help, and has the name of its file.
package manual

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// Pages has the files. Package docs sets it, since only a package in that directory can embed them, and it should export nothing.
var Pages fs.FS

// Index is the topic of the page that lists the others.
const Index = "manual"

func files() (all []string) {
	_ = fs.WalkDir(Pages, ".", func(file string, entry fs.DirEntry, _ error) error { // they are embedded
		if !entry.IsDir() {
			all = append(all, file)
		}
		return nil
	})
	return all
}

func topicOf(file string) string {
	if file == "README.md" {
		return Index
	}
	return strings.TrimSuffix(path.Base(file), ".md") // a file for another program keeps its extension
}

// Topics returns the names of all pages.
func Topics() (topics []string) {
	for _, file := range files() {
		topics = append(topics, topicOf(file))
	}
	return topics
}

var (
	link    = lazy.MustCompile(`\[([^\[\]]+)\]\(([^()#\s]*)(#[^()\s]*)?\)`)
	forTest = lazy.MustCompile(`(?m)^<!--.*-->\n`)
)

// commands print what the generated pages say.
var commands = map[string]string{"cli.md": "help", "rules.md": "rules", "adapters/mappings.md": "adapters"}

// movedTopics are the released names of pages that are now part of another.
var movedTopics = map[string]string{"steps": "trace-format"}

// Page returns the text of a topic, in which each link is the command that prints its target. It returns "" for an unknown topic.
func Page(topic string) string {
	topic = cmp.Or(movedTopics[topic], topic)
	all := files()
	at := slices.IndexFunc(all, func(file string) bool { return topicOf(file) == topic })
	if at < 0 {
		return ""
	}
	text, _ := fs.ReadFile(Pages, all[at]) // it is embedded
	if path.Ext(all[at]) != ".md" {
		return string(text)
	}
	return link().ReplaceAllStringFunc(forTest().ReplaceAllString(string(text), ""), func(whole string) string {
		parts := link().FindStringSubmatch(whole)
		words, target := parts[1], path.Join(path.Dir(all[at]), parts[2])
		switch {
		case strings.Contains(parts[2], "://"):
			return words + " (" + parts[2] + parts[3] + ")"
		case slices.Contains(all, target):
			return words + " (tracecheck help " + topicOf(target) + ")"
		case commands[target] != "":
			return words + " (tracecheck " + commands[target] + ")"
		case path.Ext(target) == ".md":
			return words + " (" + path.Join("docs", target) + " in the source)"
		}
		return words
	})
}
