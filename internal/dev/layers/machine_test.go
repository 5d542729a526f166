package layers

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const repository = "../../../"

// machine is the source of package spec, with its types.
type machine struct {
	types.Info
	files     *token.FileSet
	functions map[types.Object]*ast.FuncDecl
	owners    map[types.Object]string // for each field of a server and of its private parts, the type that declares it
}

type noImports struct{}

func (noImports) Import(string) (*types.Package, error) { return nil, errors.ErrUnsupported }

func loadMachine(t *testing.T) *machine {
	m := &machine{files: token.NewFileSet(), functions: map[types.Object]*ast.FuncDecl{}, owners: map[types.Object]string{}}
	m.Defs, m.Uses = map[*ast.Ident]types.Object{}, map[*ast.Ident]types.Object{}
	paths, _ := filepath.Glob(repository + "spec/*.go")
	var files []*ast.File
	for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		file, err := parser.ParseFile(m.files, path, nil, 0)
		require.NoError(t, err)
		files = append(files, file)
	}
	spec, _ := (&types.Config{Importer: noImports{}, Error: func(error) {}}).Check("spec", m.files, files, &m.Info)
	for _, file := range files {
		for _, d := range file.Decls {
			if f, isFunction := d.(*ast.FuncDecl); isFunction {
				m.functions[m.Defs[f.Name]] = f
			}
		}
	}
	for part := range spec.Scope().Lookup("server").Type().Underlying().(*types.Struct).Fields() {
		m.owners[part] = "server"
		if named, isNamed := part.Type().(*types.Named); isNamed && !named.Obj().Exported() {
			for field := range named.Underlying().(*types.Struct).Fields() {
				m.owners[field] = named.Obj().Name()
			}
		}
	}
	return m
}

// path returns the variable with which an expression such as s.commit.told.N begins, and the owners of its fields.
func (m *machine) path(e ast.Expr) (root string, owners []string) {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name, nil
	case *ast.StarExpr:
		return m.path(e.X)
	case *ast.IndexExpr:
		return m.path(e.X)
	case *ast.CallExpr:
		return m.path(e.Fun)
	case *ast.SelectorExpr:
		root, owners = m.path(e.X)
		if owner := m.owners[m.Uses[e.Sel]]; owner != "" {
			owners = append(owners, owner)
		}
	}
	return root, owners
}

func assigned(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	}
	return nil
}

// receiver returns the name and the type of a pointer receiver.
func receiver(f *ast.FuncDecl) (name, typ string) {
	if f.Recv == nil || len(f.Recv.List[0].Names) == 0 {
		return "", ""
	}
	typ, isPointer := strings.CutPrefix(types.ExprString(f.Recv.List[0].Type), "*")
	if !isPointer {
		return "", ""
	}
	return f.Recv.List[0].Names[0].Name, typ
}

func TestOnlyItsOwnerAssignsAFieldOfAServer(t *testing.T) {
	m, count := loadMachine(t), 0
	for _, f := range m.functions {
		_, typ := receiver(f)
		for n := range ast.Preorder(f) {
			for _, target := range assigned(n) {
				_, owners := m.path(target)
				for _, owner := range owners {
					count++
					assert.Equal(t, owner, typ, "%s assigns %s", f.Name, types.ExprString(target))
				}
			}
		}
	}
	assert.Positive(t, count)
}

// effects says which functions change their receiver, and which a server. It does not follow a pointer that is kept in a variable.
type effects struct {
	*machine
	onReceiver, onServer map[types.Object]bool
}

// of returns the effects of some code in a method whose receiver is called self.
func (e *effects) of(code ast.Node, self string) (onReceiver, onServer bool) {
	for n := range ast.Preorder(code) {
		targets := assigned(n)
		if method, isSelector := n.(*ast.SelectorExpr); isSelector && method.Sel.Name != "lookUp" { // that only applies an earlier gap
			onServer = onServer || e.onServer[e.Uses[method.Sel]]
			if e.onReceiver[e.Uses[method.Sel]] {
				targets = append(targets, method.X)
			}
		}
		for _, target := range targets {
			root, owners := e.path(target)
			onReceiver, onServer = onReceiver || root == self, onServer || len(owners) > 0
		}
	}
	return onReceiver, onServer
}

func TestGuardsAndConditionsChangeNoServer(t *testing.T) {
	e := effects{loadMachine(t), map[types.Object]bool{}, map[types.Object]bool{}}
	for grows := true; grows; {
		grows = false
		for o, f := range e.functions {
			self, _ := receiver(f)
			onReceiver, onServer := e.of(f, self)
			grows = grows || onReceiver != e.onReceiver[o] || onServer != e.onServer[o]
			e.onReceiver[o], e.onServer[o] = onReceiver, onServer
		}
	}
	onlyJudges := regexp.MustCompile(`^(check|report|may|is|has)[A-Z]`)
	for o, f := range e.functions {
		switch {
		case onlyJudges.MatchString(o.Name()):
			assert.False(t, e.onServer[o], "%s changes a server", o.Name())
		case o.Name() == "handleRequestVoteRequest":
			assert.True(t, e.onServer[o], "the search must find the effect of an action")
		}
		for n := range ast.Preorder(f) {
			for _, condition := range conditions(n) {
				_, onServer := e.of(condition, "")
				assert.False(t, onServer, "%s: a condition changes a server", e.files.Position(condition.Pos()))
			}
		}
	}
}

func conditions(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.IfStmt:
		return []ast.Expr{n.Cond}
	case *ast.CaseClause:
		return n.List
	case *ast.BinaryExpr:
		if n.Op == token.LAND || n.Op == token.LOR {
			return []ast.Expr{n}
		}
	}
	return nil
}

func TestTableOfActionsAndInvariants(t *testing.T) {
	read := func(path string) string {
		text, err := os.ReadFile(repository + path)
		require.NoError(t, err)
		return string(text)
	}
	has := func(path, pattern string) {
		assert.True(t, regexp.MustCompile("(?m)"+pattern).MatchString(read(path)), "%s lacks %s", path, pattern)
	}
	rows := regexp.MustCompile("(?m)^\\| [\\w -]+ \\| \\[`(\\w+)`\\]\\((\\S+)\\) \\| (.+) \\| `(.+)` \\|$").FindAllStringSubmatch(read("ARCHITECTURE.md"), -1)
	require.Len(t, rows, 10+6)
	for _, row := range rows {
		name, file, rules, operators := row[1], row[2], row[3], row[4]
		has(file, `^(func \(m \*Machine\)|var) `+name+`\b`)
		for operator := range strings.SplitSeq(operators, "`, `") {
			has("spec/formal/raft/Raft.tla", `^`+operator+`(\(.*\))? +==`)
		}
		for id := range strings.SplitSeq(rules, ", ") {
			has("docs/rules.md", `^#+ `+id+`\b`)
			has(file, id)
		}
	}
}
