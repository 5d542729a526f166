package jsonline

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
)

type example struct {
	Word, Text, Raw string
	Uint            uint64
}

// exampleParser reads each key in the way that it is named after, and counts the calls of Read.
func exampleParser(calls *int) *parser[example] {
	f := &Format[example]{Read: func(r *Recorder, object gjson.Result, e *example) {
		*calls++
		for key, v := range object.ForEach {
			switch key.Str {
			case "word":
				e.Word = v.Str
			case "text":
				r.Text(v, &e.Text)
			case "sentence":
				if IsSentence(v) {
					Sentence(r, v, &e.Text)
				} else {
					e.Word = v.Str
				}
			case "raw":
				r.Raw(v, &e.Raw)
			case "uint", "alias":
				r.Uint(v, &e.Uint)
			default:
				r.Skip(key.Str, v)
			}
		}
	}}
	return f.parser()
}

func TestTemplates(t *testing.T) {
	datadriven.RunTest(t, "testdata/templates.txt", func(t *testing.T, d *datadriven.TestData) (out string) {
		var calls int
		p := exampleParser(&calls)
		for line := range strings.SplitSeq(d.Input, "\n") {
			calls = 0
			p.parse(line, &p.object)
			switch o := p.object; {
			case o.Syntax != Valid:
				out += "refused\n"
			case calls == 0:
				out += fmt.Sprintf("fast %+v\n", o.Fields)
			default:
				out += fmt.Sprintf("slow %+v\n", o.Fields)
			}
		}
		return out
	})
}

// TestItems: an item is read alike before and after its template is learned, whatever stands around it.
func TestItems(t *testing.T) {
	const array = `[ {"uint":1},{"uint":22} , 3,"]",[{"uint":4}],null,{"uint":5,"text":"},"},{}, {"uint":6}]`
	f := exampleParser(new(int)).format
	for _, finish := range []func(*example){nil, nil, func(e *example) { e.Word = "finished" }} {
		f.Finish = finish
		want := gjson.Parse(array).Array()
		Items(f, array, func(item string, e *example) {
			require.Equal(t, want[0].Raw, item)
			require.Equal(t, want[0].IsObject(), e != nil, item)
			if want = want[1:]; e != nil {
				require.Equal(t, f.Parse(item).Fields, *e)
			}
		})
		require.Empty(t, want)
	}
	for _, empty := range []string{"", "[]", "[ ]"} {
		Items(f, empty, func(item string, _ *example) { t.Errorf("%q has the item %q", empty, item) })
	}
}

// TestFullTrie: lines that never repeat take bounded memory, and do not stop the learning for good.
func TestFullTrie(t *testing.T) {
	var calls int
	p := exampleParser(&calls)
	for i := range 20_000 {
		p.parse(fmt.Sprintf(`{"word":"%d"}`, i), &p.object)
	}
	require.InDelta(t, largestTrie, p.trie.size, 1000)
	for range patience {
		calls = 0
		p.parse(`{"uint":1}`, &p.object)
	}
	require.Zero(t, calls)
}

// TestEachFixedByteIsCompared: fixed text is compared in words, and none of its bytes may fall between them.
func TestEachFixedByteIsCompared(t *testing.T) {
	for length := range 3 * wordsSize {
		word := strings.Repeat("w", length)
		line := fmt.Sprintf(`{"a%s":true,"uint":1,"b%s":true}`, word, word)
		p := exampleParser(new(int))
		p.parse(line, &p.object)
		require.NotNil(t, p.trie.match(line), line)
		for i := range len(line) {
			require.Nil(t, p.trie.match(line[:i]+"#"+line[i+1:]), "byte %d of %s", i, line)
			require.Nil(t, p.trie.match(line[:i]), "the first %d bytes of %s", i, line)
		}
	}
}
