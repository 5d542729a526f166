package api

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/go/packages"
)

// importable returns the packages of some modules that a user can import. It reads only declarations, so nothing is compiled.
func importable(t *testing.T, tree string, modules ...string) (all []*types.Package) {
	l := loader{t, token.NewFileSet(), map[string]*types.Package{"unsafe": types.Unsafe}}
	for _, module := range modules {
		listed, err := packages.Load(&packages.Config{
			Mode:       packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps,
			Dir:        filepath.Join(tree, module),
			Env:        append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH=amd64"),
			BuildFlags: []string{"-tags=with_tla"}, // the etcd recorder has its whole API only with it
		}, "./...")
		require.NoError(t, err)
		require.NotEmpty(t, listed)
		for _, p := range listed {
			if p.Name != "main" && !slices.Contains(strings.Split(p.PkgPath, "/"), "internal") {
				all = append(all, l.check(p))
			}
		}
	}
	return all
}

type loader struct {
	t       *testing.T
	files   *token.FileSet
	checked map[string]*types.Package // by import path
}

func (l loader) check(p *packages.Package) *types.Package {
	if done := l.checked[p.PkgPath]; done != nil {
		return done
	}
	require.Empty(l.t, p.Errors)
	var files []*ast.File
	for _, path := range p.GoFiles {
		file, err := parser.ParseFile(l.files, path, nil, parser.SkipObjectResolution)
		require.NoError(l.t, err)
		files = append(files, file)
	}
	config := types.Config{IgnoreFuncBodies: true, Importer: importer{l, p}}
	checked, err := config.Check(p.PkgPath, l.files, files, nil)
	require.NoError(l.t, err)
	l.checked[p.PkgPath] = checked
	return checked
}

// importer resolves the imports of one package.
type importer struct {
	loader
	of *packages.Package
}

func (i importer) Import(path string) (*types.Package, error) {
	return i.check(i.of.Imports[path]), nil
}
