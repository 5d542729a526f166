package charset

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/klauspost/compress/gzip"
)

// Decoder reads text as UTF-8. It decides on the encoding line by line, because PowerShell's >> appends UTF-16 to
// any file, and cat appends compressed files. Plain text passes unchanged, and no line waits for a later one.
type Decoder struct {
	in      *bufio.Reader
	midLine bool
	order   binary.ByteOrder // of UTF-16; nil while the text has single bytes
	out     bytes.Buffer     // decoded and not yet read
	inner   io.Reader        // a compressed part that is being read; otherwise nil
	depth   int              // how many compressed parts this text is inside of

	// Changed is set once any text was not plain.
	Changed bool
}

// NewDecoder returns a decoder of uncompressed input.
func NewDecoder(in *bufio.Reader) *Decoder { return &Decoder{in: in} }

func (d *Decoder) Read(p []byte) (int, error) {
	for d.out.Len() == 0 {
		if d.inner != nil {
			n, err := d.inner.Read(p)
			if err != io.EOF {
				return n, err
			}
			d.inner = nil
			if n > 0 {
				return n, nil
			}
		}
		if _, err := d.in.Peek(1); err != nil {
			return 0, err
		}
		if !d.midLine {
			if err := d.choose(); err != nil {
				return 0, err
			}
		}
		switch {
		case d.inner != nil:
		case d.order == nil:
			return d.plain(p), nil
		case d.isASCIIAhead():
			d.order = nil
		default:
			d.wide()
		}
	}
	return d.out.Read(p)
}

// choose looks at the beginning of a line, and decides how it is encoded.
func (d *Decoder) choose() error {
	if first, _ := d.in.Peek(1); first[0] == '\n' && d.order == nil {
		return nil
	}
	head, _ := d.in.Peek(2)
	switch {
	case len(head) < 2:
	case string(head) == gzipMagic && d.depth < maxPacked:
		return d.gunzip()
	case string(head) == "\xff\xfe":
		d.order = binary.LittleEndian
	case string(head) == "\xfe\xff":
		d.order = binary.BigEndian
	case d.order == nil && (head[0] == 0) != (head[1] == 0) && head[1] != '\n':
		d.order = unmarked(d.in)
	case d.order != nil && head[0] != 0 && head[1] != 0:
		if ahead, _ := d.in.Peek(16); bytes.IndexByte(ahead, 0) < 0 && utf8.Valid(ahead) {
			d.order = nil
		}
	}
	d.Changed = d.Changed || d.order != nil
	return nil
}

// unmarked recognises UTF-16 without a byte order mark by its first two characters.
func unmarked(in *bufio.Reader) binary.ByteOrder {
	head, _ := in.Peek(4)
	if len(head) < 4 {
		return nil
	}
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if ascii(order.Uint16(head)) && ascii(order.Uint16(head[2:])) {
			return order
		}
	}
	return nil
}

func ascii(c uint16) bool { return c >= '\t' && c < utf8.RuneSelf }

func (d *Decoder) gunzip() error {
	z, err := gzip.NewReader(d.in)
	if err != nil {
		return err
	}
	z.Multistream(false)
	d.inner = &Decoder{in: Buffer(z, 32<<10), depth: d.depth + 1}
	d.Changed = true
	return nil
}

// signs are bytes of UTF-16, of its byte order marks and of the beginning of gzip.
var signs = [...]byte{0, 0xfe, gzipMagic[0]}

// plain passes on whole lines, up to the next one with a sign of another encoding.
func (d *Decoder) plain(p []byte) int {
	text, _ := d.in.Peek(min(d.in.Buffered(), len(p)))
	n := len(text)
	clean := text
	for _, sign := range signs {
		if at := bytes.IndexByte(clean, sign); at >= 0 {
			clean = clean[:at]
		}
	}
	if end := bytes.LastIndexByte(clean, '\n'); end >= 0 {
		n = end + 1
	} else if end := bytes.IndexByte(text, '\n'); end >= 0 {
		n = end + 1
	}
	d.midLine = text[n-1] != '\n'
	copy(p, text[:n])
	d.in.Discard(n)
	return n
}

// isASCIIAhead reports whether text of single bytes follows. Garbage may look like the beginning of UTF-16, and the rest of the file
// would then be read as one line. Real UTF-16 has a zero byte in each line feed, so this never waits for its next line.
func (d *Decoder) isASCIIAhead() bool {
	const enough = 64 // no script has so many bytes of ASCII in a row, with a space or a quote among them
	var ahead []byte
	var err error
	for err == nil && len(ahead) < enough {
		ahead, err = d.in.Peek(len(ahead) + 1)
		if !ascii(uint16(ahead[len(ahead)-1])) {
			return false
		}
	}
	isLongEnough := len(ahead) == enough || bytes.HasSuffix(ahead, []byte("\n"))
	return isLongEnough && bytes.ContainsAny(ahead, ` "`)
}

// wide decodes the lines of UTF-16 that are at hand.
func (d *Decoder) wide() {
	text, _ := d.in.Peek(max(2, d.in.Buffered()))
	if len(text) < 2 { // half a character at the end of the file
		d.in.Discard(1)
		return
	}
	if utf16.IsSurrogate(rune(d.order.Uint16(text))) {
		text, _ = d.in.Peek(max(4, len(text)))
	}
	at := 0
	for at+2 <= len(text) {
		c := rune(d.order.Uint16(text[at:]))
		needsNextUnit := utf16.IsSurrogate(c) && at+4 > len(text)
		mayBeASCII := ascii(uint16(text[at])) && ascii(uint16(text[at+1]))
		if at > 0 && (needsNextUnit || mayBeASCII) {
			break
		}
		at += 2
		if utf16.IsSurrogate(c) && at+2 <= len(text) {
			c = utf16.DecodeRune(c, rune(d.order.Uint16(text[at:])))
			at += 2
		}
		if c != '\ufeff' {
			d.out.WriteRune(c)
		}
		d.midLine = c != '\n'
		if !d.midLine && (at+2 > len(text) || !ascii(d.order.Uint16(text[at:]))) {
			break
		}
	}
	d.in.Discard(at)
}

// OnlyCR reports whether a text ends its lines with a carriage return alone. A file may have one line feed at its end.
// In a pipe, that may only be the end of what has arrived.
func OnlyCR(head []byte, file bool) bool {
	first, rest, fed := bytes.Cut(head, []byte("\n"))
	return (!fed || file && len(rest) == 0) && bytes.IndexByte(bytes.TrimRight(first, "\r"), '\r') >= 0
}

// CRToLF turns every carriage return into a line feed.
type CRToLF struct{ io.Reader }

func (r CRToLF) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	for i, c := range p[:n] {
		if c == '\r' {
			p[i] = '\n'
		}
	}
	return n, err
}
