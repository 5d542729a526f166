package roster

import (
	"bytes"
	"regexp"
	"slices"
)

// partition divides logs into sets, by joining two sets at a time. Each element is the index of another log of the same
// set, or its own.
type partition []int

func newPartition(logs int) partition {
	p := make(partition, logs)
	for i := range p {
		p[i] = i
	}
	return p
}

func (p partition) root(i int) int {
	for p[i] != i {
		p[i] = p[p[i]]
		i = p[i]
	}
	return i
}

func (p partition) join(i, j int) { p[p.root(i)] = p.root(j) }

// sets returns the sets in the order of their first logs.
func (p partition) sets(logs []*Log) [][]*Log {
	return SplitBy(logs, p.root)
}

// SplitBy divides logs into those with equal keys, in the order of their first logs. key gets the index of a log.
func SplitBy[K comparable](logs []*Log, key func(i int) K) (sets [][]*Log) {
	index := map[K]int{}
	for i, l := range logs {
		k := key(i)
		if _, ok := index[k]; !ok {
			index[k] = len(sets)
			sets = append(sets, nil)
		}
		sets[index[k]] = append(sets[index[k]], l)
	}
	return sets
}

// linked divides logs into sets in which each log names the server of another, or is named by one. A name that several
// logs have links all of them if shared is set, and otherwise none.
func linked(logs []*Log, shared bool) [][]*Log {
	p, d := newPartition(len(logs)), newDirectory(logs)
	if shared {
		for _, owners := range d.owners {
			for _, other := range owners {
				p.join(other, owners[0])
			}
		}
		for original, copy := range copies(logs) {
			p.join(original, copy)
		}
	}
	for i, l := range logs {
		for name := range d.mentions(l) {
			owners := d.owners[name]
			if len(owners) > 1 && shared || len(owners) == 1 && d.means(i, name, owners[0]) {
				p.join(i, owners[0])
			}
		}
	}
	return p.sets(logs)
}

// directory finds the logs whose servers have a name.
type directory struct {
	logs    []*Log
	selves  []self
	owners  map[string][]int // indexes of logs
	lengths []int            // of the names that are looked for in text
	begins  [256]bool        // the first bytes of those names
}

// plainNumber matches the names that are too short to be looked for in text, such as "1".
var plainNumber = regexp.MustCompile(`^(.|[0-9a-f]{1,3})$`)

func newDirectory(logs []*Log) *directory {
	d := &directory{logs: logs, owners: map[string][]int{}}
	for i, l := range logs {
		d.selves = append(d.selves, l.Survey.Self())
		for _, name := range l.called() {
			d.owners[name] = append(d.owners[name], i)
			if name == "" || plainNumber.MatchString(name) {
				continue
			}
			d.begins[name[0]] = true
			if !slices.Contains(d.lengths, len(name)) {
				d.lengths = append(d.lengths, len(name))
			}
		}
	}
	return d
}

// mentions returns the names in the directory that a log has: as servers, or as whole words in its first lines.
func (d *directory) mentions(l *Log) map[string]bool {
	found := map[string]bool{}
	for name := range l.Survey.Known {
		if d.owners[name] != nil {
			found[name] = true
		}
	}
	text := l.Oldest.wholeHead()
	for at, c := range text {
		if !d.begins[c] || at > 0 && wordByte(text[at-1]) {
			continue
		}
		for _, length := range d.lengths {
			end := at + length
			endsWord := end == len(text) || end < len(text) && !wordByte(text[end])
			if endsWord && d.owners[string(text[at:end])] != nil && !found[string(text[at:end])] && !plainNumber.Match(text[at:end]) {
				found[string(text[at:end])] = true
			}
		}
	}
	return found
}

func wordByte(c byte) bool {
	return c == '_' || c == '-' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
}

// means reports whether one log may mean the server of another by a name. It does not if they name different clusters,
// or if it knows that name at another address: every cluster may have an n1.
func (d *directory) means(log int, name string, other int) bool {
	target := d.selves[other]
	if differ(d.selves[log].clusters, target.clusters) {
		return false
	}
	var addresses []string
	for _, tie := range d.logs[log].Survey.Ties {
		if tie.Address != "" && (tie.Name == name || tie.ID == name) {
			addresses = append(addresses, tie.Address)
		}
	}
	const unique = 12 // a longer id is drawn at random
	return !differ(addresses, target.addresses) || len(name) >= unique && slices.Contains(target.Ids, name)
}

// tellingLines is how many equal first lines show that one log may be a copy of another. Fewer may be the same by chance.
const tellingLines = 3

// copies yields the indexes of each pair of logs that begin with the same lines. Two servers never write the same lines
// at the same times.
func copies(logs []*Log) func(yield func(original, copy int) bool) {
	type beginning struct {
		time int64
		text string
	}
	return func(yield func(int, int) bool) {
		seen := map[beginning]int{}
		for i, l := range logs {
			g := l.Oldest
			first := bytes.SplitN(g.Head, []byte("\n"), tellingLines+1)
			if g.First.Time == 0 || len(first) < tellingLines {
				continue
			}
			key := beginning{g.First.Time, string(bytes.Join(first[:tellingLines], nil))}
			earlier, ok := seen[key]
			if !ok {
				seen[key] = i
				continue
			}
			head, other := g.wholeHead(), logs[earlier].Oldest.wholeHead()
			if (bytes.HasPrefix(head, other) || bytes.HasPrefix(other, head)) && !yield(earlier, i) {
				return
			}
		}
	}
}
