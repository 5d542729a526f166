// Package formal holds the specifications in TLA+ that the reference machines are compared with. Users are not meant to call it.
//
// The folder raft has Raft.tla, for the machine of package spec. The folder kraft has KRaft.tla, for that of
// spec/kraft. Beside each module stand its models (.cfg), and a binding that checks a trace against the module itself.
// The folder core has the proved Core.tla, and States.tla, which checks a recording of states against it.
// README.md says what is compared.
package formal

import (
	"embed"
	"fmt"
	"path"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
)

// Files has one folder for each specification.
//
//go:embed raft kraft core
var Files embed.FS

// Specifications are the names of the main modules.
var Specifications = []string{"Raft", "KRaft"}

// Folder returns the folder of [Files] in which a specification stands: "raft" for "Raft".
func Folder(specification string) string { return strings.ToLower(specification) }

// Parse reads a module of a folder, with those that it extends.
func Parse(folder, module string) (*syntax.Module, error) {
	open := func(module string) (file string, text []byte) {
		file = module + ".tla"
		text, _ = Files.ReadFile(path.Join(folder, file)) // nil for a standard module
		return file, text
	}
	file, text := open(module)
	if text == nil {
		return nil, fmt.Errorf("there is no module %s in %s", module, folder)
	}
	return syntax.Parse(file, text, open)
}
