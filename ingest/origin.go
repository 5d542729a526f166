package ingest

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/internal/wrap"
)

// Origin is where the lines of a log come from, as their wrappers say. Any field may be empty.
type Origin struct {
	Host      string
	Namespace string
	Pod       string
	Container string // or the program, or its service
	File      string // from which a tool such as grep has printed them
	Path      string // of the log that a collector has read, also if the lines were in a rotated piece of it
}

func originOf(o *wrap.Origin) Origin {
	origin := Origin{Host: o.Host, Namespace: o.Namespace, Pod: o.Pod, Container: o.Container, File: o.File}
	if o.Path != "" {
		origin.Path = PieceOf(o.Path).Log
	}
	if origin == (Origin{}) {
		origin.Host = o.Label
	} else if o.Label != "" {
		origin.Namespace = strings.TrimSpace(o.Label + " " + o.Namespace)
	}
	return origin
}

// names returns what names the server best, and what tells its logs apart. beside may be empty.
func (o Origin) names() (name, beside string) {
	name = cmp.Or(o.File, o.Pod, o.Host, o.Container, o.Path)
	var others []string
	if o.File != "" {
		others = append(others, cmp.Or(o.Pod, o.Host))
	}
	if o.Container != name {
		others = append(others, o.Container)
	}
	if o.Path != "" && o.Path != name {
		others = append(others, filepath.Base(o.Path))
	}
	return name, strings.Join(slices.DeleteFunc(others, func(s string) bool { return s == "" }), "/")
}

// fullName is a name that differs for the logs of one server, if their origins tell them apart.
func (o Origin) fullName() string {
	name, beside := o.names()
	if beside != "" {
		name += "/" + beside
	}
	return name
}

// NameParts gives each part the shortest unique name: the pod or host, plus the container or program if needed. short
// also removes what all names share, so raft-n1-1 and raft-n2-1 become n1 and n2.
func NameParts(parts []*Part, short bool) {
	names := map[string]int{}
	for _, p := range parts {
		name, _ := p.origin.names()
		names[name]++
	}
	taken := map[string]int{}
	for _, p := range parts {
		switch name, beside := p.origin.names(); {
		case names[name] == 1 || beside == "":
			p.Name = name
		case len(names) == 1: // several programs of one host
			p.Name = beside
		default:
			p.Name = name + "/" + beside
		}
		taken[p.Name]++
	}
	for _, p := range parts {
		if other := cmp.Or(p.origin.Namespace, filepath.Dir(p.origin.Path)); taken[p.Name] > 1 && other != "." {
			p.Name = other + "/" + p.Name
		}
	}
	if short && len(parts) > 0 {
		shorten(parts)
	}
}

// shorten takes the words off that all names begin and end with.
func shorten(parts []*Part) {
	var names [][]string
	for _, p := range parts {
		names = append(names, strings.FieldsFunc(p.Name, func(c rune) bool { return strings.ContainsRune("-_./", c) }))
	}
	same := func(word func([]string) string) bool {
		return !slices.ContainsFunc(names, func(n []string) bool { return len(n) < 2 || word(n) != word(names[0]) })
	}
	for same(func(n []string) string { return n[0] }) {
		for i := range names {
			names[i] = names[i][1:]
		}
	}
	for same(func(n []string) string { return n[len(n)-1] }) {
		for i := range names {
			names[i] = names[i][:len(names[i])-1]
		}
	}
	for i, p := range parts {
		p.Name = strings.Join(names[i], "-")
	}
}
