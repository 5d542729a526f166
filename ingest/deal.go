package ingest

import (
	"bufio"
	"errors"
	"io"
)

// Dealt is a line of joined logs that are read while they are written.
type Dealt struct {
	Server string // the server that wrote it
	Text   []byte // as that server wrote it, with its line end
	Number uint64 // among all lines, from 1 on
}

// Deal calls take with each line of joined logs and its server, until the end or an error. A line without
// a prefix belongs to the previous one.
func (j *Joint) Deal(r io.Reader, take func(Dealt) error) error {
	in := bufio.NewReaderSize(r, 64<<10)
	var of whose
	for number := uint64(1); ; number++ {
		line, err := in.ReadBytes('\n')
		if len(line) > 0 {
			if now, rest, ok := j.cut(line); ok {
				of, line = now, rest
			}
			name := of.name
			if of.beside != "" {
				name += "/" + of.beside
			}
			if err := take(Dealt{name, line, number}); err != nil {
				return err
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// Numbered is a reader that supplies its own line numbers. Call NextNumber once per line.
type Numbered interface{ NextNumber() uint64 }
