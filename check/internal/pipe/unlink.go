package pipe

import (
	"errors"
	"io"
	"os"
)

// A watcher is usually ended by a signal, and may not get to clean up. So the copy of a live pipe has no name while it grows.

// unlink takes the copy out of its folder. Where an open file cannot be removed, it stays.
func (p *Pipe) unlink() {
	if !p.isLive && p.copy != nil {
		_ = os.Remove(p.copy.Name())
	}
	p.isLive = true
}

// Path returns that of the copy, and puts it there again if it was taken out. If that fails, there is no file at the path.
func (p *Pipe) Path() string {
	path := p.copy.Name()
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil { // it is still there
		return path
	}
	_, err = io.Copy(file, io.NewSectionReader(p.copy, 0, p.kept))
	if errors.Join(err, file.Close()) != nil {
		_ = os.Remove(path) // a part of the lines must not pass for all
	}
	return path
}
