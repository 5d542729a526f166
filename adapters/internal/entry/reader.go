package entry

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
)

// This file reads the items of a list. An entry is an object, a bare term, or a tuple that begins with its term:
// {"term":2,"command":"x"}, 2 or [2,"x"]. Any other item still has its place in the log, and only its term and its contents are unknown.

// Reader reads the lists of one input. It serves one goroutine.
type Reader struct {
	mapped       map[string]names.Key
	hashing      Hashing
	plans        jsonline.Plans[Plan]
	recentHashes recentHashes
}

// NewReader returns a reader for which the keys of a mapping count before the table of names.
func NewReader(mapped map[string]names.Key, hashing Hashing) *Reader {
	r := &Reader{mapped: mapped, hashing: hashing}
	r.plans = jsonline.Plans[Plan]{Make: r.plan, Values: (*Plan).values, Steers: func(string) bool { return false }}
	return r
}

// Items calls each with the items of a valid array, and their plans.
func (r *Reader) Items(array string, each func(item string, p *Plan)) {
	r.plans.Items(array, func(item string, p *Plan) {
		if p == nil {
			p = planOfItem(gjson.Parse(item))
		}
		each(item, p)
	})
}

// PlanOf returns the plan of one valid item.
func (r *Reader) PlanOf(item string) *Plan {
	if item[0] == '{' {
		return r.plans.Of(item)
	}
	return planOfItem(gjson.Parse(item))
}

// Plan has the values of an entry. Package jsonline makes one plan for all entries with the same keys, and refills its values.
type Plan struct {
	Index, Term, Config gjson.Result
	Misspelt            [][2]string // a name, and the missing key that it resembles
	IsOpaque            bool        // nothing in it can be read

	command, key, value gjson.Result
	keyOfCommand        uint64 // a hash of its name
	others              []otherKey
	isNoted             bool // see [Plan.TakeOtherKeys]
}

// otherKey is one that no rule looks at.
type otherKey struct {
	name  string
	value gjson.Result
	use   names.Use
}

// TakeOtherKeys returns the names of the keys that no rule looks at, on its first call for a plan.
func (p *Plan) TakeOtherKeys() (keys []string) {
	for i := 0; i < len(p.others) && !p.isNoted; i++ {
		keys = append(keys, p.others[i].name)
	}
	p.isNoted = true
	return keys
}

func (p *Plan) values() []*gjson.Result {
	all := []*gjson.Result{&p.Index, &p.Term, &p.Config, &p.command, &p.key, &p.value}
	for i := range p.others {
		all = append(all, &p.others[i].value)
	}
	return all
}

// plan finds the keys of an entry. Another spelling counts only if the documented key is absent.
func (r *Reader) plan(p *Plan, object gjson.Result) {
	*p = Plan{Index: object.Get("index"), Term: object.Get("term"), Config: object.Get("config"), command: object.Get("command"), IsOpaque: true}
	places := map[names.Key]*gjson.Result{
		names.Index: &p.Index, names.Term: &p.Term, names.EntryTerm: &p.Term, names.Command: &p.command,
	}
	if !p.command.Exists() { // a key and a value may stand for the command
		places[names.Subject], places[names.Value] = &p.key, &p.value
	}
	for name, v := range object.ForEach {
		p.IsOpaque = false
		to := places[cmp.Or(r.mapped[name.Str], names.KeyOf(name.Str))]
		if strings.EqualFold(name.Str, "config") {
			to = &p.Config
		}
		if to != nil && !to.Exists() {
			*to = v
		}
		if to == nil || to.Index != v.Index { // Index is the offset in the text, so v is not the value that was taken
			p.others = append(p.others, otherKey{strings.Clone(name.Str), v, names.UseOf(name.Str)})
		} else if to == &p.command {
			p.keyOfCommand = hashOfName(name.Str)
		}
	}
	p.others = slices.DeleteFunc(p.others, func(o otherKey) bool { return strings.HasPrefix(o.name, "_") }) // the user's own
	for _, o := range p.others {
		for key, v := range map[string]*gjson.Result{"index": &p.Index, "term": &p.Term, "config": &p.Config} {
			hasItsType := o.value.IsObject() == (key == "config")
			if !v.Exists() && hasItsType && adapters.IsTypo(o.name, key) {
				p.Misspelt = append(p.Misspelt, [2]string{o.name, key})
			}
		}
	}
}

// planOfItem reads an entry that is no object.
func planOfItem(item gjson.Result) *Plan {
	if item.Type == gjson.String {
		return &Plan{command: item}
	}
	parts := item.Array() // a number is a list of one
	isNumber := func(v gjson.Result) bool { return v.Type == gjson.Number }
	switch {
	case len(parts) == 0, !isNumber(parts[0]): // it has no term
	case len(parts) == 1:
		return &Plan{Term: parts[0]}
	case parts[0].Raw == "0" && parts[1].Raw == "0": // a dummy, whichever of them is its term
		return &Plan{Term: parts[0]}
	case isNumber(parts[1]): // either number may be the term, so neither is read
	case len(parts) == 2:
		return &Plan{Term: parts[0], command: parts[1]}
	default:
		return &Plan{Term: parts[0], others: []otherKey{{"(the rest of a tuple)", item, names.OfCommand}}}
	}
	return &Plan{IsOpaque: true}
}

// Contents returns those of an item, whose plan is p.
func (r *Reader) Contents(p *Plan, item string) Contents {
	key, value := unlessNull(&p.key), unlessNull(&p.value)
	c := Contents{command: unlessNull(&p.command), key: key, value: value, keyOfCommand: p.keyOfCommand, kind: p.command.Type, fields: fields{isKnown: true}}
	if c.kind == gjson.True {
		c.kind = gjson.False
	}
	c.hash = r.hashOfCommand(c.command, key, value)
	for i := range p.others {
		c.unread += c.fields.add(&p.others[i], p.command.Exists() || key != "") // a sum, so the order of the keys does not matter
	}
	mayNest := p.command.Type == gjson.JSON || value != "" || len(p.others) > 0
	if mayNest && strings.Contains(item, "{}") {
		c.fields.addVariants(p)
	}
	if len(key)+len(value) > 0 || c.unread != 0 {
		c.text = item
	}
	return c
}

// recentHashes has the hashes of the latest commands. Every server shows each of them, often in several states.
type recentHashes struct {
	commands [8][]byte
	hashes   [8]uint64
	next     int // the oldest, which the next command replaces
}

// hashOfCommand is [Hashing.OfCommand], but does not hash a recent command again.
func (r *Reader) hashOfCommand(command, key, value string) uint64 {
	if len(key)+len(value) > 0 || len(command) > maxText {
		return r.hashing.OfCommand(command, key, value)
	}
	recent := &r.recentHashes
	i := slices.IndexFunc(recent.commands[:], func(known []byte) bool { return string(known) == command })
	if i < 0 {
		i, recent.next = recent.next, (recent.next+1)%len(recent.commands)
		recent.commands[i] = append(recent.commands[i][:0], command...)
		recent.hashes[i] = r.hashing.OfCommand(command, "", "")
	}
	return recent.hashes[i]
}

func unlessNull(v *gjson.Result) string {
	if v.Type == gjson.Null {
		return ""
	}
	return v.Raw
}
