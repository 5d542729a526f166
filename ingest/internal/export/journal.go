package export

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/tracecheck/tracecheck/ingest/internal/lines"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// journalOf recognises `journalctl -o export`: NAME=value on each line, and an empty line after each record.
func journalOf(head []byte) *Document {
	if !shape.Like(head, "__CURSOR=") && !shape.Like(head, "__REALTIME_TIMESTAMP=") {
		return nil
	}
	return &Document{"an export of the journal", func(r io.Reader) lines.Marked {
		j := &journal{in: lines.NewScanner(r)}
		return &lines.Reader{Next: j.next, Ready: j.in.Ready}
	}}
}

type journal struct {
	in     *lines.Scanner
	record []byte
}

func (j *journal) next() ([]byte, lines.Mark, error) {
	j.record = j.record[:0]
	mark := lines.Mark{Number: j.in.Number + 1}
	for {
		line, err := j.in.Line()
		if len(line) == 0 && len(j.record) > 0 {
			j.record[0] = '{'
			return append(j.record, '}'), mark, nil
		}
		if err != nil {
			return nil, mark, err
		}
		if len(line) == 0 || len(j.record) > lines.Max {
			continue
		}
		name, value, text := bytes.Cut(line, []byte("="))
		if string(name) == "MESSAGE" {
			mark.Number = j.in.Number
		}
		j.record = append(appendQuoted(append(j.record, ','), name), ':')
		if !text {
			if value, err = j.binary(); err != nil {
				return nil, mark, fmt.Errorf("the field in line %d is cut off", j.in.Number)
			}
		}
		j.record = appendQuoted(j.record, value)
	}
}

// binary reads a value that is not plain text: its length, its bytes, and a line end.
func (j *journal) binary() ([]byte, error) {
	var size uint64
	if err := binary.Read(j.in, binary.LittleEndian, &size); err != nil {
		return nil, err
	}
	if size > lines.Max {
		return nil, io.ErrUnexpectedEOF
	}
	value := make([]byte, size+1)
	_, err := io.ReadFull(j.in, value)
	j.in.Number += uint64(bytes.Count(value, []byte("\n")))
	return value[:size], err
}
