package advice

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// A Member is what is known about one. Each field fills a word of the steps, and may be empty except for the first.
type Member struct {
	Name    string // NAME: as the answer calls it
	ID      string // MEMBER
	OwnName string // OWN-NAME: as it calls itself
	Address string // ADDRESS and PEER-URL
}

// Values fill the words in capitals of some steps.
type Values struct {
	Member
	Cluster  string // CLUSTER: its id
	Database string // DATABASE: the path of a database or a backup
	File     string // FILE: the name of a file
	TheirIDs string // THEIR-IDS: sentences with the ids of Others

	// Others are the members that join without their data. A step with OTHERS names them all. A step with OTHER is repeated
	// for each, and its other words are then about that member. Both are left out if there are none.
	Others []Member
}

// unknown has the placeholder that takes the place of a word without a value.
var unknown = map[string]string{
	"MEMBER": "ITS-ID", "OWN-NAME": "ITS-NAME", "ADDRESS": "ITS-ADDRESS", "PEER-URL": "ITS-PEER-URL", "CLUSTER": "THE-CLUSTER-ID",
}

// placeholders says what the user is to put in. A step ends by explaining those that it has.
var placeholders = map[string]string{
	"ITS-ID":               "its id",
	"ITS-NAME":             "its name",
	"ITS-ADDRESS":          "its host and port for Raft",
	"ITS-PEER-URL":         "its peer URL",
	"ITS-PROPERTIES":       "the file with its configuration",
	"ITS-OLD-DIRECTORY-ID": "its old directory id",
	"THE-CLUSTER-ID":       "the id of the cluster",
	"CLIENT-URL":           "that member's URL for clients",
	"CONTROLLER":           "the host and port of a running controller",
	"NEW-DIR":              "a directory that does not exist yet",
	"NEW-FILE":             "a file that does not exist yet",
	"NEW-TOKEN":            "a word that none of your clusters has had as its token",
	"RAFT-DIR":             `the path of its directory "raft"`,
	"REVISION":             "that revision",
	"SECRET-ID":            "the secret id that the bootstrap has printed",
	"ROOT-TOKEN":           "the root token that the step before has printed",
}

var capitals = regexp.MustCompile(`\b[A-Z][A-Z_-]*[A-Z]\b`)

func hasWord(step, word string) bool { return slices.Contains(capitals.FindAllString(step, -1), word) }

// AboutOthers reports whether a step, before it is filled, is about the members that join without their data.
func AboutOthers(step string) bool { return hasWord(step, "OTHER") || hasWord(step, "OTHERS") }

// Fill puts values into some steps. Within a command it quotes each for the shell.
func Fill(v Values, steps ...string) (filled []string) {
	for _, step := range steps {
		switch {
		case hasWord(step, "OTHER"):
			for _, other := range v.Others {
				about := v
				about.Member = other
				filled = append(filled, about.fill(step))
			}
		case len(v.Others) > 0 || !AboutOthers(step):
			filled = append(filled, v.fill(step))
		}
	}
	return filled
}

// fill reads a step once, so that a word in a value stays as it is.
func (v Values) fill(step string) string {
	var open []string // the placeholders, in their order
	parts := strings.Split(step, "`")
	for i, part := range parts {
		inCommand := i%2 == 1
		parts[i] = capitals.ReplaceAllStringFunc(part, func(word string) string {
			value, left, isWord := v.valueOf(word)
			open = append(open, left...)
			switch {
			case !isWord:
				return word
			case inCommand:
				return Quote(value)
			case word == "THEIR-IDS" && value == "":
				return nothing
			}
			return Prose(value)
		})
	}
	return strings.ReplaceAll(strings.Join(parts, "`"), " "+nothing, "") + legend(open)
}

// nothing marks a word that goes away with the blank before it.
const nothing = "\x00"

// valueOf returns the value of a word, and the placeholders that are left in it.
func (v Values) valueOf(word string) (value string, left []string, isWord bool) {
	switch word {
	case "NAME", "OTHER":
		value = v.Name
	case "OTHERS":
		value = v.othersNames()
	case "MEMBER":
		value = v.ID
	case "OWN-NAME":
		value = v.OwnName
	case "ADDRESS", "PEER-URL":
		value = v.Address
	case "CLUSTER":
		value = v.Cluster
	case "DATABASE":
		value = Path(v.Database)
	case "FILE":
		value = v.File
	case "THEIR-IDS":
		value = v.TheirIDs
	case "PEERS":
		return v.peers()
	default:
		return "", []string{word}, false
	}
	if value == "" {
		return unknown[word], []string{unknown[word]}, true
	}
	return value, nil, true
}

// peers returns a peers.json in which the member is the only voter.
func (v Values) peers() (text string, left []string, isWord bool) {
	id, idLeft, _ := v.valueOf("MEMBER")
	address, addressLeft, _ := v.valueOf("ADDRESS")
	type peer struct {
		ID       string `json:"id"`
		Address  string `json:"address"`
		NonVoter bool   `json:"non_voter"`
	}
	line, _ := json.Marshal([]peer{{ID: id, Address: address}}) // strings cannot fail
	return string(line), slices.Concat(idLeft, addressLeft), true
}

func (v Values) othersNames() string {
	var names []string
	for _, m := range v.Others {
		names = append(names, m.Name)
	}
	return prose.List(names)
}

// legend explains those of some words that are placeholders, each once. It begins with a blank, unless it is empty.
func legend(words []string) string {
	var parts []string
	for i, word := range words {
		if meaning := placeholders[word]; meaning != "" && slices.Index(words, word) == i {
			parts = append(parts, " "+word+" stands for "+meaning+".")
		}
	}
	return strings.Join(parts, "")
}
