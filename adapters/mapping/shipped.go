package mapping

import (
	"embed"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
)

//go:embed mappings
var files embed.FS

// shipped is a built-in mapping. Parsing them all takes longer than most checks, so each is parsed when it is needed.
type shipped struct {
	name     string
	detector func() *Mapping // has only its detect patterns
	mapping  func() *Mapping
	adapter  func() *adapters.Adapter
}

// catalogue lists the built-in mappings, sorted by name. A test checks that they are valid.
var catalogue = sync.OnceValue(func() (list []shipped) {
	for _, file := range valid(fs.Glob(files, "mappings/*.yaml")) {
		source := func() []byte { return valid(files.ReadFile(file)) }
		s := shipped{name: strings.TrimSuffix(path.Base(file), ".yaml")}
		s.detector = sync.OnceValue(func() *Mapping { return valid(parseDetect(file, source())) })
		s.mapping = sync.OnceValue(func() *Mapping {
			m := valid(Parse(file, source()))
			m.isShipped = true
			return m
		})
		s.adapter = sync.OnceValue(func() *adapters.Adapter { return printed(s.mapping()) })
		list = append(list, s)
	}
	return list
})

func valid[T any](value T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("a mapping that comes with the program: %v", err))
	}
	return value
}

// detectKey matches the key detect of a mapping, with its indented lines.
var detectKey = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\ndetect:.*(?:\n[ #].*)*`) })

func parseDetect(name string, source []byte) (*Mapping, error) {
	f, err := decodeFile(name, detectKey().Find(source))
	if err != nil {
		return nil, err
	}
	detect, err := patterns(f.Detect)
	return &Mapping{detect: detect}, err
}

func printed(m *Mapping) *adapters.Adapter {
	a := m.Adapter()
	a.Printed = true
	return a
}

// Shipped returns the built-in mappings, sorted by name.
var Shipped = sync.OnceValue(func() (list []*Mapping) {
	for _, s := range catalogue() {
		list = append(list, s.mapping())
	}
	return list
})

// Adapters are those of the shipped mappings.
func Adapters() (list []*adapters.Adapter) {
	for _, s := range catalogue() {
		list = append(list, s.adapter())
	}
	return list
}

// Named returns the adapter of a shipped mapping, or nil. It parses no other.
func Named(name string) *adapters.Adapter {
	for _, s := range catalogue() {
		if s.name == name {
			return s.adapter()
		}
	}
	return nil
}

// Detect returns the adapter of the first shipped mapping that recognises one of the lines, or nil. Its score is [Score].
func Detect(lines [][]byte) *adapters.Adapter {
	for _, s := range catalogue() {
		if s.detector().sniff(lines) > 0 {
			return s.adapter()
		}
	}
	return nil
}
