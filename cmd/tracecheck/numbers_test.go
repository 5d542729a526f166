package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// savedTypes is the part of a layout that these tests read.
type savedTypes struct {
	Steps int
	Types []struct {
		Name   string
		Kind   reflect.Kind
		Fields []struct {
			Name string
			Type int
		}
	}
	Statics []string
}

func parseTypes(t *testing.T, layout []byte) (l savedTypes) {
	require.NoError(t, json.Unmarshal(layout, &l))
	for i, typ := range l.Types {
		if path, name, ok := strings.Cut(strings.TrimPrefix(typ.Name, "github.com/tracecheck/tracecheck/"), " "); ok && path != "" && path[0] != '*' {
			l.Types[i].Name = path + name[strings.Index(name, "."):]
		}
	}
	return l
}

// folderToday finds a package that states still name by its former path.
var folderToday = strings.NewReplacer(
	"internal/ownlog/recording", "adapters/recording", "internal/ownlog/conventions", "internal/conventions",
	"internal/ownlog/startover", "internal/startover", "internal/ownlog/", "adapters/internal/", "internal/jsonline", "adapters/internal/jsonline",
)

// savedNumbers returns the numbers that a state holds without their names: the constants of saved
// types, and the places of the rules in [spec.Counts]. The keys are "TYPE NAME".
func savedNumbers(t *testing.T, layouts ...[]byte) map[string]string {
	numbers, saved, folders := map[string]string{}, map[string]bool{}, map[string]bool{}
	for _, list := range [][]*spec.Rule{spec.Rules, kraft.WithRecords} {
		for i, r := range list {
			numbers["spec.Counts "+r.ID] = fmt.Sprint(i)
		}
	}
	for _, layout := range layouts {
		for _, typ := range parseTypes(t, layout).Types {
			if folder, _, named := strings.Cut(typ.Name, "."); named && typ.Kind < reflect.Array {
				saved[typ.Name], folders[folder] = true, true
			}
		}
	}
	for folder := range folders {
		paths, _ := filepath.Glob("../../" + folderToday.Replace(folder) + "/*.go")
		for _, path := range paths {
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
			require.NoError(t, err)
			for _, d := range file.Decls {
				block, ok := d.(*ast.GenDecl)
				if !ok || block.Tok != token.CONST {
					continue
				}
				var typ, value string
				for i, s := range block.Specs {
					s := s.(*ast.ValueSpec)
					if len(s.Values) > 0 {
						typ, value = folder+"."+fmt.Sprint(s.Type), types.ExprString(s.Values[0])
					}
					if name := s.Names[0].Name; saved[typ] && name != "_" && !strings.HasPrefix(strings.ToLower(name), "num") {
						numbers[typ+" "+name] = strings.ReplaceAll(value, "iota", fmt.Sprint(i))
					}
				}
			}
		}
	}
	return numbers
}
