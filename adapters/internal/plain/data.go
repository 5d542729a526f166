package plain

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A program may log a command, or the data of its state machine, under a key that we do not know. Such a key has one value for
// each index, on all servers. So if a key that may hold data has behaved like that, and then differs between two servers, we ask.

// dataKey is what the values of an unread key have shown.
type dataKey struct {
	agrees  bool   // two servers have shown one value at one index
	varies  bool   // it has had another value at another index
	differs uint64 // the first index, plus 1, at which two servers have shown two values; 0 if there is none

	lastIndex, lastValue uint64
}

func (d *decoder) testData() {
	l := d.l
	if len(l.mayBeData) == 0 && l.applied == "" {
		return
	}
	k := l.first(names.Index, names.Applied, names.NewCommit, names.Commit)
	if k == names.NoKey || l.negative[k] {
		return
	}
	for _, path := range l.mayBeData {
		if !l.isStateHash(path) {
			d.compareData(path, l.number[k], gjson.Get(jsonline.View(d.rec.Data), path).Raw)
		}
	}
	if firstWord, rest, found := strings.Cut(l.applied, " "); found { // that word tells "applying …" from "applied …"
		d.compareData(inSentence+firstWord, l.number[k], strconv.Quote(rest))
	}
}

// inSentence begins what stands for the path of a command that is part of a sentence.
const inSentence = "sentence: "

func (d *decoder) compareData(path string, index uint64, text string) {
	sh := d.shared()
	if text == "" || sh.data[path] == nil && len(sh.data) == maxKeys {
		return
	}
	if sh.data == nil {
		sh.data = make(map[string]*dataKey)
	}
	key, value := cmp.Or(sh.data[path], new(dataKey)), d.contents.hashing.ForData().Of(text)
	sh.data[path] = key
	at := subject{kind: dataAt, event: path, index: index}
	earlier, differs := d.show(at, value)
	isOfOtherServer := earlier.server != spec.Nil && earlier.server != d.s.id
	key.varies = key.varies || key.lastValue != 0 && index != key.lastIndex && value != key.lastValue
	key.lastIndex, key.lastValue = index, value
	switch {
	case isOfOtherServer && !differs:
		key.agrees = true
	case isOfOtherServer && key.differs == 0:
		key.differs = index + 1
	}
	if key.agrees && key.varies && key.differs != 0 {
		d.askData(path, key.differs-1)
	}
}

func (d *decoder) askData(path string, index uint64) {
	if title := d.l.title; strings.HasPrefix(path, inSentence) {
		d.ask(title, fmt.Sprintf("two servers apply index %d with different sentences, although those have agreed before. If they hold the "+
			"command, write {command} in its place in the name of the event. If not", index), eventLine(title, "Apply"))
		return
	}
	differs := fmt.Sprintf("two servers show different values of %q at index %d, although it has agreed between servers before. ", path, index)
	if d.l.has(names.Index) {
		d.ask(path, differs+"If that key is no command or data of the state machine, map it to ignore. If it is the command",
			fmt.Sprintf("keys: {%q: command}", path))
		return
	}
	d.ask(path, differs+"If that is the data of the state machine, the servers may have diverged; log each applied entry with its "+
		"index and its command to find out. If it is something else", fmt.Sprintf("keys: {%q: ignore}", path))
}
