// Package manual prints the pages of docs/, and those to which they link, on a terminal. Each is a topic of tracecheck help.
package manual

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// Index is the topic of the page that lists the others.
const Index = "manual"

// folders has the embedded files, by the path of their folder in the repository.
var folders = map[string]fs.FS{}

// Add takes the files that a package has embedded. Only a package above a file can embed it, and those packages should export nothing.
func Add(folder string, embedded fs.FS) { folders[folder] = embedded }

// files returns the text of each file, by its path in the repository.
var files = sync.OnceValue(func() map[string]string {
	all := map[string]string{}
	for folder, embedded := range folders {
		_ = fs.WalkDir(embedded, ".", func(name string, _ fs.DirEntry, _ error) error {
			if text, err := fs.ReadFile(embedded, name); err == nil { // it fails only for a directory
				all[path.Join(folder, name)] = string(text)
			}
			return nil
		})
	}
	return all
})

func topicOf(file string) string {
	name := strings.TrimSuffix(path.Base(file), ".md") // a file for another program keeps its extension
	switch {
	case file == "docs/README.md":
		return Index
	case strings.HasPrefix(file, "docs/"):
		return name
	case path.Dir(file) == ".":
		return strings.ToLower(name)
	}
	return file // most are called README.md, and some folders are called like a page of docs/
}

// Topics returns the names of all pages.
func Topics() (topics []string) {
	for file := range files() {
		topics = append(topics, topicOf(file))
	}
	slices.Sort(topics)
	return topics
}

var (
	link    = lazy.MustCompile(`\[([^\[\]]+)\]\(([^()#\s]*)(#[^()\s]*)?\)`)
	forTest = lazy.MustCompile(`(?m)^<!--.*-->\n`)
)

// commands print what the generated pages say.
var commands = map[string]string{"docs/cli.md": "help", "docs/rules.md": "rules", "docs/adapters/mappings.md": "adapters"}

// movedTopics are the released names of pages that are now part of another.
var movedTopics = map[string]string{"steps": "trace-format"}

// Page returns the text of a topic, in which each link is the command that prints its target. It returns "" for an unknown topic.
func Page(topic string) string {
	topic = cmp.Or(movedTopics[topic], topic)
	for file, text := range files() {
		if topic == topicOf(file) || topic == file {
			return forTerminal(file, text)
		}
	}
	return ""
}

func forTerminal(file, text string) string {
	if path.Ext(file) != ".md" {
		return text
	}
	return link().ReplaceAllStringFunc(forTest().ReplaceAllString(text, ""), func(whole string) string {
		parts := link().FindStringSubmatch(whole)
		words, target := parts[1], path.Join(path.Dir(file), parts[2])
		switch {
		case strings.Contains(parts[2], "://"):
			return words + " (" + parts[2] + parts[3] + ")"
		case files()[target] != "":
			return words + " (tracecheck help " + topicOf(target) + ")"
		case commands[target] != "":
			return words + " (tracecheck " + commands[target] + ")"
		case path.Ext(target) == ".md": // a test fails for this
			return words + " (" + target + " in the source)"
		}
		return words
	})
}
