package ingest

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
)

func FuzzScanLine(f *testing.F) {
	for n := range 70 {
		for _, end := range []string{"\n", "\r\n", "\t \n", "é\n", ""} {
			f.Add(append(bytes.Repeat([]byte("x"), n), end+" and the beginning of another line"...))
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		length, isPrintable := scanLine(text)
		assert.Equal(t, lineLength(text), length)
		if isPrintable || length > 0 && length+32 <= len(text) {
			assert.Equal(t, printable(text[:length-1]), isPrintable)
		}
	})
}
