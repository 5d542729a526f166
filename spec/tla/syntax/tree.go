package syntax

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Source is the text of a file.
type Source struct {
	Name  string
	Lines []string

	// Locals are the LOCAL definitions of the file. Names in this file mean them, whatever other
	// modules define.
	Locals map[string]*Def
}

func source(name, text string) *Source {
	return &Source{name, strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n"), make(map[string]*Def)}
}

// Place is a piece of a Source. Lines and columns count from 1, and columns are bytes.
type Place struct {
	Source       *Source
	Line, Column int
	LastLine     int
	End          int // the column behind it, on LastLine
}

// String is "Lock.tla:5:18".
func (p Place) String() string {
	if p.Source == nil {
		return "?"
	}
	return fmt.Sprintf("%s:%d:%d", p.Source.Name, p.Line, p.Column)
}

// Text returns the piece, with one space for all that separates its parts.
func (p Place) Text() string {
	if p.Source == nil || p.Line < 1 || p.LastLine > len(p.Source.Lines) {
		return ""
	}
	var b []string
	for n := p.Line; n <= p.LastLine; n++ {
		line := p.Source.Lines[n-1]
		if n == p.LastLine {
			line = line[:min(len(line), max(0, p.End-1))]
		}
		if n == p.Line {
			line = line[min(len(line), p.Column-1):]
		}
		if at := strings.Index(line, `\*`); at >= 0 {
			line = line[:at]
		}
		b = append(b, strings.Fields(line)...)
	}
	return strings.Join(b, " ")
}

// Error says what cannot be read, or not be understood, and where.
type Error struct {
	Place
	Message string
}

func (e *Error) Error() string { return e.Place.String() + ": " + e.Message }

// Kind is what an [Expr] is.
type Kind uint8

// The kinds of expressions.
const (
	Literal   Kind = iota // Value
	Call                  // Name(Args…), Name, or an operator: Args[0] Name Args[1]
	Prime                 // Args[0]'
	And                   // a list of Args
	Or                    // a list of Args
	If                    // IF Args[0] THEN Args[1] ELSE Args[2]
	Case                  // Args are conditions and values in turn; OTHER is TRUE
	Let                   // LET Defs IN Args[0]
	Apply                 // Args[0][Args[1]]
	Field                 // Args[0].Name
	Tuple                 // <<Args…>>
	Set                   // {Args…}
	Record                // [Names[i] |-> Args[i]]
	Records               // [Names[i] : Args[i]]
	Function              // [Binds |-> Args[0]]
	Functions             // [Args[0] -> Args[1]]
	All                   // \A Binds : Args[0]
	Exists                // \E Binds : Args[0]
	Filter                // {Binds[0] : Args[0]}
	Map                   // {Args[0] : Binds}
	Choose                // CHOOSE Binds[0] : Args[0]
	Except                // [Args[0] EXCEPT Updates]
	Unchanged             // UNCHANGED Args[0]
	Lambda                // LAMBDA Names : Args[0]
	Box                   // [Args[0]]_Args[1]
	Angle                 // <<Args[0]>>_Args[1]
)

// Expr is an expression.
type Expr struct {
	Kind    Kind
	Name    string
	Value   value.Value
	Args    []*Expr
	Names   []string
	Binds   []Bind
	Defs    []*Def
	Updates []Update
	Place
}

// Bind binds names to members of a set. Set is nil in CHOOSE x : P.
type Bind struct {
	Names []string
	Tuple bool // the names are those of a tuple: <<a, b>> \in S
	Set   *Expr
}

// Update is one change of an EXCEPT: ![Path[0]][Path[1]]… = New, in which @ is the old value.
type Update struct {
	Path []*Expr
	New  *Expr
}

// Def is a definition.
type Def struct {
	Name     string
	Params   []string
	Body     *Expr // nil of an operator that is only declared, as a constant is
	Function bool  // f[x \in S] == …; Body is the function
	Module   *Module
	Instance *Instance // Name == INSTANCE …; Body is nil
	Via      *Instance // the INSTANCE … WITH without a name that this definition comes from; mostly nil
	Place
}

// Instance is INSTANCE Module WITH ….
type Instance struct {
	Module *Module
	With   map[string]*Expr
}

// Module is a module with everything that it extends.
type Module struct {
	Name      string
	Constants []string
	Variables []string
	Defs      map[string]*Def
	Order     []string          // the names of Defs as they stand in the file
	Unread    map[string]*Error // definitions that cannot be read
	Recursive map[string]bool   // operators that are declared with RECURSIVE
	Absent    []string          // modules that it needs, which are neither built in nor in its folder
	Source    *Source

	Assumptions      []*Expr // those that can be read, in their order
	UnreadAssumption error   // why one of the others cannot be read; nil if there is none
}

// Walk calls do for an expression and all below it, until do returns false.
func Walk(e *Expr, do func(*Expr) bool) {
	if e == nil || !do(e) {
		return
	}
	for _, a := range e.Args {
		Walk(a, do)
	}
	for _, b := range e.Binds {
		Walk(b.Set, do)
	}
	for _, d := range e.Defs {
		Walk(d.Body, do)
	}
	for _, u := range e.Updates {
		for _, p := range u.Path {
			Walk(p, do)
		}
		Walk(u.New, do)
	}
}
