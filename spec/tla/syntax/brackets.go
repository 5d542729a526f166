package syntax

import "github.com/tracecheck/tracecheck/spec/tla/value"

// set reads {a, b}, {x \in S : P} or {e : x \in S}.
func (p *parser) set() *Expr {
	if p.accept("}") {
		return &Expr{Kind: Set}
	}
	filters := p.filters()
	first := p.expr(0)
	e := &Expr{Kind: Set, Args: []*Expr{first}}
	switch {
	case !p.accept(":"):
		for p.accept(",") {
			e.Args = append(e.Args, p.expr(0))
		}
	case filters && first.Name == `\in`:
		b := Bind{Tuple: first.Args[0].Kind == Tuple, Set: first.Args[1]}
		Walk(first.Args[0], func(x *Expr) bool {
			if x.Kind == Call {
				b.Names = append(b.Names, x.Name)
			}
			return true
		})
		if len(b.Names) == 0 {
			p.fail(p.peek(0), "expected a name before \\in")
		}
		e = &Expr{Kind: Filter, Binds: []Bind{b}, Args: []*Expr{p.expr(0)}}
	default:
		e.Kind, e.Binds = Map, p.binds()
	}
	p.want("}")
	return e
}

// filters reports whether "x \in" or "<<x, y>> \in" comes next.
func (p *parser) filters() bool {
	n := 0
	if p.peek(0).text == "<<" {
		for n = 1; p.peek(n).kind == word || p.peek(n).text == ","; n++ {
		}
		if p.peek(n).text != ">>" {
			return false
		}
	} else if t := p.peek(0); t.kind != word || keywords[t.text] {
		return false
	}
	return operator(p.peek(n+1)) == `\in`
}

// square reads all that stands in square brackets.
func (p *parser) square() *Expr {
	t, next := p.peek(0), p.peek(1)
	switch {
	case t.kind == word && (next.text == "|->" || next.text == ":") && next.kind == symbol:
		return p.record(next.text)
	case p.binding():
		e := &Expr{Kind: Function, Binds: p.binds()}
		p.want("|->")
		e.Args = []*Expr{p.expr(0)}
		p.want("]")
		return e
	}
	first := p.expr(0)
	switch {
	case p.accept("->"):
		e := &Expr{Kind: Functions, Args: []*Expr{first, p.expr(0)}}
		p.want("]")
		return e
	case p.accept("EXCEPT"):
		e := &Expr{Kind: Except, Args: []*Expr{first}, Updates: p.updates()}
		p.want("]")
		return e
	}
	p.want("]")
	if s := p.peek(0); s.kind == word && s.text[0] == '_' {
		return p.subscript(first)
	}
	p.fail(p.peek(0), "expected |->, ->, EXCEPT or a subscript after [%s]", first.Text())
	return nil
}

// binding reports whether "x, y \in S … |->" comes next.
func (p *parser) binding() bool {
	depth := 0
	if !p.filters() && p.peek(1).text != "," {
		return false
	}
	for n := p.at; n < len(p.tokens); n++ {
		switch operator(p.tokens[n]) {
		case "[", "(", "{", "<<":
			depth++
		case "]", ")", "}", ">>":
			if depth--; depth < 0 {
				return false
			}
		case "|->":
			if depth == 0 {
				return true
			}
		}
	}
	return false
}

func (p *parser) record(between string) *Expr {
	e := &Expr{Kind: Record}
	if between == ":" {
		e.Kind = Records
	}
	for {
		e.Names = append(e.Names, p.take().text)
		p.want(between)
		e.Args = append(e.Args, p.expr(0))
		if !p.accept(",") {
			break
		}
	}
	p.want("]")
	return e
}

// updates reads ![a][b].c = e, !.d = f.
func (p *parser) updates() (list []Update) {
	for {
		p.want("!")
		u := Update{}
		for !p.accept("=") {
			t := p.take()
			switch t.text {
			case "[":
				args := p.exprs()
				if len(args) > 1 {
					args = []*Expr{{Kind: Tuple, Args: args, Place: p.from(t)}}
				}
				u.Path = append(u.Path, args[0])
				p.want("]")
			case ".":
				f := p.take()
				u.Path = append(u.Path, &Expr{Kind: Literal, Value: value.String(f.text), Place: p.from(f)})
			default:
				p.fail(t, "expected [ or . after !, found %s", t.text)
			}
		}
		u.New = p.expr(0)
		list = append(list, u)
		if !p.accept(",") {
			return list
		}
	}
}

func (p *parser) tuple() *Expr {
	e := &Expr{Kind: Tuple}
	if !p.is(">>") {
		e.Args = p.exprs()
	}
	p.want(">>")
	if t := p.peek(0); t.kind == word && t.text[0] == '_' && len(e.Args) == 1 { // <<A>>_v
		e = p.subscript(e.Args[0])
		e.Kind = Angle
	}
	return e
}

func (p *parser) subscript(of *Expr) *Expr {
	t := p.take()
	e := &Expr{Kind: Box, Args: []*Expr{of, {Kind: Call, Name: t.text[1:], Place: p.from(t)}}}
	if t.text == "_" {
		e.Args[1] = p.operand()
	}
	for name := e.Args[1]; name.Kind == Call && p.accept("!"); { // [Next]_Instance!vars
		name.Names = append(name.Names, name.Name)
		name.Name = p.name()
	}
	return e
}
