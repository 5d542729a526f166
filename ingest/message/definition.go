// Package message reads what Apache Kafka writes by its message definitions: the records of its metadata log, and those of the
// coordinators of transactions and groups. It prints them as Kafka's own tools do, so one reader takes what is on a disk and what
// a tool has printed of it. The definitions come from the jars of a release, as a table of text.
package message

import (
	"fmt"
	"strconv"
	"strings"
)

// Definition is what a message holds.
type Definition struct {
	Key      uint64 // its apiKey
	Name     string // "PartitionChangeRecord"
	Versions Versions
	flexible Versions // those that have tagged fields and short lengths
	fields   []field
	layouts  []layout // by version
}

type field struct {
	key      string // for JSON, with quotes and a colon
	name     string // "PartitionId"
	kind     string // "[]int32"
	list     bool
	element  string // kind without "[]"
	width    int64  // of an element in bytes; 0 if it varies
	versions Versions
	nullable Versions
	tagged   Versions
	tag      uint64
	fields   []field  // of []struct
	layouts  []layout // of these, by version
}

// Versions is a range of versions of a message; the zero value holds none.
type Versions struct{ from, to int64 }

// Has reports whether a version is one of them.
func (v Versions) Has(n int64) bool { return v.from <= n && n < v.to }

// MustParse reads a table, which is part of the program. A message: its key, its name, its versions, and behind "flexible" those
// that are, if not all. A field: its name, its type, the versions that have it, those in which it may be null, its tag and the
// versions that have it as a tagged field.
func MustParse(text string) (all []*Definition) {
	var open []*[]field // by depth: where the next field goes
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		depth := len(line) - len(strings.TrimLeft(line, "\t"))
		if depth == 0 {
			d := &Definition{Key: parseNumber(words[0]), Name: words[1], Versions: parseVersions(words[2]), flexible: parseVersions("0+")}
			if len(words) > 3 {
				d.flexible = parseVersions(words[4])
			}
			all = append(all, d)
			open = []*[]field{&d.fields}
			continue
		}
		f := field{key: strconv.Quote(strings.ToLower(words[0][:1])+words[0][1:]) + ":", kind: words[1], versions: parseVersions(words[2])}
		f.element, f.list = strings.CutPrefix(f.kind, "[]")
		f.name, f.width = words[0], widths[f.element]
		for rest := words[3:]; len(rest) > 0; {
			if rest[0] == "null" {
				f.nullable, rest = parseVersions(rest[1]), rest[2:]
				continue
			}
			f.tag, f.tagged, rest = parseNumber(rest[1]), parseVersions(rest[2]), rest[3:]
		}
		to := open[depth-1]
		*to = append(*to, f)
		open = append(open[:depth], &(*to)[len(*to)-1].fields)
	}
	for _, d := range all {
		d.layouts = layouts(d.fields, d.Versions.to)
	}
	return all
}

func parseVersions(text string) Versions {
	if text == "none" {
		return Versions{}
	}
	if from, ok := strings.CutSuffix(text, "+"); ok {
		return Versions{int64(parseNumber(from)), 1 << 15}
	}
	from, to, ok := strings.Cut(text, "-")
	if !ok {
		to = from
	}
	return Versions{int64(parseNumber(from)), int64(parseNumber(to)) + 1}
}

func parseNumber(text string) uint64 {
	n, err := strconv.ParseUint(text, 10, 15)
	if err != nil {
		panic(fmt.Sprintf("message: %v", err))
	}
	return n
}
