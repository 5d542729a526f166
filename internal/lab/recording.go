package lab

import (
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/tracecheck/tracecheck/internal/truth"
)

// Save closes the cluster, and writes its logs and its truth into a folder as a recording. Paths and the version of the
// kernel are replaced, so that a recording says nothing of the machine that made it.
func (c *Cluster) Save(folder string) error {
	_ = c.Close() // a run that was cut short is a recording too
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	for n := range c.processes {
		log, err := c.neutral(c.Log(n))
		if err != nil {
			return err
		}
		if err := writeGzip(filepath.Join(folder, Name(n)+".log.gz"), log); err != nil {
			return err
		}
	}
	text, err := c.neutral(c.file(truth.Name))
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, truth.Name), text, 0o644)
}

// builtIn matches the folder in which a package of conda-forge was built.
var builtIn = regexp.MustCompile(`/[\w./-]*/work/build/`)

func (c *Cluster) neutral(file string) ([]byte, error) {
	text, err := os.ReadFile(file)
	replacer := strings.NewReplacer(c.file("data"), "/data", c.Folder, "/srv", filepath.Dir(c.tools), "/opt", kernelRelease(), "6.1.0")
	return builtIn.ReplaceAll([]byte(replacer.Replace(string(text))), []byte("/build/")), err
}

func writeGzip(file string, text []byte) error {
	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid
	_, err := w.Write(text)
	return errors.Join(err, w.Close(), os.WriteFile(file, packed.Bytes(), 0o644))
}
