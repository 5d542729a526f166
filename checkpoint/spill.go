package checkpoint

import "os"

// entry is the compressed state of one key, in memory or in the spill file.
type entry struct {
	next   uint64
	packed []byte // nil if it is in the file

	at         int64 // its slot in the file
	size, room int
}

// spill is a temporary file for the states of idle keys. A key reuses its slot, and gets a new
// one with room to grow if the state no longer fits. So the file stays within four times the
// largest sizes of the states, and needs no compaction.
type spill struct {
	file *os.File // nil until it is needed
	end  int64
}

func (s *spill) write(e *entry) (err error) {
	if e.packed == nil {
		return nil
	}
	if s.file == nil {
		if s.file, err = os.CreateTemp("", "tracecheck-*.idle"); err != nil {
			return err
		}
		_ = os.Remove(s.file.Name()) // so that a killed process leaves nothing behind; Windows refuses
	}
	if e.size = len(e.packed); e.size > e.room {
		e.at, e.room = s.end, 2*e.size
		s.end += int64(e.room)
	}
	if _, err = s.file.WriteAt(e.packed, e.at); err == nil {
		e.packed = nil
	}
	return err
}

func (s *spill) read(e *entry) ([]byte, error) {
	if e.packed != nil {
		return e.packed, nil
	}
	packed := make([]byte, e.size)
	_, err := s.file.ReadAt(packed, e.at)
	return packed, err
}

func (s *spill) close() {
	if s.file != nil {
		s.file.Close()
		_ = os.Remove(s.file.Name())
	}
}
