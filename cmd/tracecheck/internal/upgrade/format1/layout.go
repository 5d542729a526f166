package format1

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// builtIn describes the states that were saved without -m. The release saved no layout, only a digest of it.
//
//go:embed layout.json
var builtIn []byte

// Mapping is the file of -m. The zero Mapping stands for a run without one.
type Mapping struct {
	Name string
	Text []byte
}

// Layout returns the layout of the states that were saved with a mapping.
func Layout(m Mapping) []byte {
	if m.Text == nil {
		return builtIn
	}
	var layout map[string]json.RawMessage
	var statics []string
	must(json.Unmarshal(builtIn, &layout))
	must(json.Unmarshal(layout["Statics"], &statics))
	statics = append(statics, "adapter 21 "+m.Name) // it came after the 21 built-in adapters
	slices.Sort(statics)

	var err error
	layout["Statics"], err = json.Marshal(statics)
	must(err)
	text, err := json.Marshal(layout)
	must(err)
	return text
}

// LayoutOf returns the layout of the states that a store keeps under a digest. It returns nil unless release d51d04a
// saved them with this mapping, on a 64-bit machine. Bytes that are read with another layout would give wrong answers.
func LayoutOf(digest string, m Mapping) []byte {
	layout := Layout(m)
	described := describe(layout)
	// The digest includes the compiler and the processor, which the store does not name.
	for _, compiler := range compilers() {
		for _, processor := range []string{"amd64", "arm64"} {
			sum := sha256.Sum256(append([]byte(compiler+" "+processor+"\n"), described...))
			if m.Text != nil {
				sum = sha256.Sum256(append(sum[:], m.Text...))
			}
			if hex.EncodeToString(sum[:8]) == digest {
				return layout
			}
		}
	}
	return nil
}

// compilers lists the versions of Go that may have built the release, which needs Go 1.26.
func compilers() (versions []string) {
	for minor := 26; minor <= 29; minor++ {
		for patch := range 25 {
			versions = append(versions, fmt.Sprintf("go1.%d.%d", minor, patch))
		}
	}
	return versions
}

// describe writes a layout as the release did for its digest.
func describe(layout []byte) []byte {
	var l struct {
		Statics []string
		Types   []struct {
			Name   string
			Size   int
			Fields []struct {
				Name     string
				At, Type int
			}
		}
	}
	must(json.Unmarshal(layout, &l))
	var text bytes.Buffer
	for number, t := range l.Types {
		name := t.Name
		if elem := strings.TrimLeft(name, "*"); elem != name { // a pointer type has no package
			_, elem, _ := strings.Cut(elem, " ")
			name = " " + name[:len(name)-len(strings.TrimLeft(name, "*"))] + elem
		}
		fmt.Fprintln(&text, number, name, t.Size)
		for _, field := range t.Fields {
			fmt.Fprintln(&text, field.Name, field.At, field.Type)
		}
	}
	for _, static := range l.Statics {
		fmt.Fprintln(&text, static)
	}
	return text.Bytes()
}

// must is for errors that only a broken layout.json can cause.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
