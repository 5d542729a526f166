package native

import (
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec"
)

// maxTexts limits the cache of parsed configurations per group.
const maxTexts = 1024

// configText is a configuration and the JSON text that stands for it.
type configText struct {
	json string
	id   spec.ConfigID
}

// config reads a configuration. The result is cached by its text, because every line may repeat it. json must not be empty.
func (d *decoder) config(key, json string) spec.ConfigID {
	g := d.group
	id, ok := g.last.id, true
	if json != g.last.json { // a comparison is cheaper than a hash, and the configuration rarely changes
		if id, ok = g.texts[json]; ok {
			g.last = configText{strings.Clone(json), id}
		}
	}
	if !ok {
		warning, mistakes := d.warning, len(d.mistakes.List)
		c := d.parseConfig(key, gjson.Parse(json))
		if d.bad != "" {
			return 0
		}
		id = g.Config(c)
		if d.warning == warning && len(d.mistakes.List) == mistakes { // faulty texts are not cached, so that each line gets its warning
			if len(g.texts) == maxTexts {
				clear(g.texts)
			}
			g.texts[strings.Clone(json)] = id
		}
	}
	if id != g.voters {
		g.reconfigured = true
	}
	return id
}

// parseConfig reads a list of voters or an object. The object has voters (plus outgoing, if joint) or quorums, and
// optionally learners.
func (d *decoder) parseConfig(key string, v gjson.Result) (c spec.Config) {
	if v.IsArray() {
		addQuorum(&c, d.servers(key, v, &c))
		return c
	}
	var voters, outgoing spec.Set
	named := false
	d.object(key, v, func(key string, v gjson.Result) {
		switch key {
		case "voters":
			voters, named = d.servers(key, v, &c), true
		case "outgoing":
			outgoing, named = d.servers(key, v, &c), true
		case "quorums":
			c.Quorums = nil
			d.list(key, v, func(v gjson.Result) { c.Quorums = append(c.Quorums, d.servers(key, v, &c)) })
		case "learners":
			c.Learners = d.servers(key, v, &c)
		default:
			d.unknown(key, configKeys)
		}
	})
	if named && len(c.Quorums) > 0 {
		d.fail(key, "either voters or quorums")
	}
	addQuorum(&c, voters)
	addQuorum(&c, outgoing)
	return c
}

// servers reads a set of servers.
func (d *decoder) servers(key string, v gjson.Result, c *spec.Config) (s spec.Set) {
	d.list(key, v, func(v gjson.Result) {
		if id := d.server(key, d.name(key, v)); id != spec.Nil {
			c.Doubled = !s.AddNew(id) || c.Doubled
		}
	})
	return s
}

// addQuorum adds a set of voters; an empty one stands for none.
func addQuorum(c *spec.Config, voters spec.Set) {
	if voters.Len() > 0 {
		c.Quorums = append(c.Quorums, voters)
	}
}

// config writes the shortest form that fits: a list of voters, voters and outgoing, or quorums.
func (e *Encoder) config(key string, g *spec.Group, id spec.ConfigID) {
	c := g.ConfigOf(id)
	if c == nil {
		c = &spec.Config{}
	}
	e.key(key)
	if len(c.Quorums) == 1 && c.Learners.Len() == 0 && c.Quorums[0].Len() > 0 {
		e.servers(g, c.Quorums[0])
		return
	}
	e.begin('{')
	if namedSets(c) {
		for i, name := range []string{"voters", "outgoing"}[:len(c.Quorums)] {
			e.key(name)
			e.servers(g, c.Quorums[i])
		}
	} else {
		e.key("quorums")
		e.begin('[')
		for i := range c.Quorums {
			e.comma()
			e.servers(g, c.Quorums[i])
		}
		e.end(']')
	}
	if c.Learners.Len() > 0 {
		e.key("learners")
		e.servers(g, c.Learners)
	}
	e.end('}')
}

// namedSets reports whether voters and outgoing can express a configuration.
func namedSets(c *spec.Config) bool {
	for i := range c.Quorums {
		if c.Quorums[i].Len() == 0 {
			return false
		}
	}
	return len(c.Quorums) <= 2
}

func (e *Encoder) servers(g *spec.Group, s spec.Set) {
	e.begin('[')
	for _, id := range s.Members() {
		e.comma()
		e.value(g.NameOf(id))
	}
	e.end(']')
}
