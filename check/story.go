package check

import (
	"path/filepath"
	"strings"
)

// commonFolder returns the folder that holds all files of a trace, with its last slash. It is empty for a single file,
// whose name is short enough.
func commonFolder(t *Trace) string {
	c, ok := t.Input.(*cluster)
	if !ok || len(c.members) < 2 {
		return ""
	}
	folder, _ := filepath.Split(c.files[0])
	for _, file := range c.files[1:] {
		for !strings.HasPrefix(file, folder) {
			folder, _ = filepath.Split(folder[:len(folder)-1])
		}
	}
	if strings.Trim(folder, `./\`) == "" {
		return ""
	}
	return folder
}
