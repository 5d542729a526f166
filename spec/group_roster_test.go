package spec_test

import (
	"testing"

	"github.com/tracecheck/tracecheck/spec"
)

const (
	uuid1 = "784dba7b-7891-7bcf-06ba-86e6e444ed7c"
	uuid2 = "fe69f447-f0b4-ce04-ecce-afe8113a274d"
)

func TestWhoIsWho(t *testing.T) {
	for _, c := range []struct {
		name    string
		ties    []spec.Names
		servers map[string][]string // the names of each server, by its label; "log X" is the owner of log X
	}{
		{"a chain of ties",
			[]spec.Names{{ID: uuid1, Address: "a:1"}, {Name: "n1", Address: "a:1"}, {Log: "x", Address: "a:1"}},
			map[string][]string{"n1": {"log x", uuid1, "a:1", "n1"}}},
		{"two halves that a third line joins",
			[]spec.Names{{ID: uuid1, Address: "a:1"}, {Log: "x", Name: "n1"}, {Name: "n1", ID: uuid1}},
			map[string][]string{"n1": {"log x", uuid1, "a:1"}}},
		{"an address passes to another server",
			[]spec.Names{{ID: "n1", Address: "a:1"}, {ID: "n2", Address: "b:1"}, {ID: "n1", Address: "b:1"}},
			map[string][]string{"n1": {"n1", "a:1", "b:1"}, "n2": {"n2"}}},
		{"two logs swap their addresses",
			[]spec.Names{{Log: "x", Address: "a:1"}, {Log: "y", Address: "b:1"}, {Log: "x", Address: "b:1"}, {Log: "y", Address: "a:1"}},
			map[string][]string{"a:1 (x)": {"log x", "b:1"}, "b:1 (y)": {"log y", "a:1"}}},
		{"a member is replaced",
			[]spec.Names{{ID: uuid1, Name: "n1"}, {ID: uuid2, Name: "n1"}},
			map[string][]string{"n1 (" + uuid1 + ")": {uuid1}, "n1": {uuid2, "n1"}}},
		{"a log claims a new id",
			[]spec.Names{{Log: "x", ID: uuid1, Name: "n1"}, {ID: uuid2, Address: "a:1"}, {Log: "x", ID: uuid2}},
			map[string][]string{"n1": {"log x", uuid1, uuid2, "a:1"}}},
		{"others see a new id at the address of a log",
			[]spec.Names{{Log: "x", Address: "a:1"}, {ID: uuid1, Address: "a:1"}, {ID: uuid2, Address: "a:1"}},
			map[string][]string{"a:1": {"log x", uuid1, uuid2}}},
		{"a file has the name of its server",
			[]spec.Names{{Log: "n1"}, {ID: "n1", Address: "a:1"}},
			map[string][]string{"n1": {"log n1", "n1", "a:1"}}},
		{"files have the names of each other's servers",
			[]spec.Names{{Log: "n1", Name: "n2"}, {Log: "n2", Name: "n1"}},
			map[string][]string{"n2": {"log n1", "n2"}, "n1": {"log n2", "n1"}}},
		{"a file has the name of a server without a log",
			[]spec.Names{{Log: "n1", Address: "b:1"}, {ID: "n1", Address: "a:1"}},
			map[string][]string{"b:1": {"log n1", "b:1"}, "n1": {"n1", "a:1"}}},
		{"the user's name comes first, and a file's before a random id",
			[]spec.Names{{ID: uuid1, Name: "n1", Given: "east"}, {ID: uuid2, File: "west"}},
			map[string][]string{"east": {uuid1, "east"}, "west": {uuid2}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var groups spec.Groups
			for _, tie := range c.ties {
				groups.Tie(tie)
			}
			g := groups.Get("", spec.Profile{}, 0)
			for label, names := range c.servers {
				for _, name := range names {
					if got := g.Label(serverCalled(g, name)); got != label {
						t.Errorf("%s is %s, want %s", name, got, label)
					}
				}
			}
			if g.Servers() != len(c.servers) {
				t.Errorf("%d servers, want %d", g.Servers(), len(c.servers))
			}
		})
	}
}

func serverCalled(g *spec.Group, name string) spec.ID {
	if len(name) > 4 && name[:4] == "log " {
		return g.Owner(name[4:])
	}
	return g.Server([]byte(name))
}

func TestLateTie(t *testing.T) {
	var groups spec.Groups
	g := groups.Get("", spec.Profile{}, 0)
	peer, self := g.Server([]byte("a:1")), g.Owner("x")
	groups.Tie(spec.Names{Log: "x", Name: "n1", Address: "a:1"})
	if g.Current(peer) != self || g.Server([]byte("a:1")) != self || g.Owner("x") != self || groups.LateTies() != 1 {
		t.Errorf("the address is still a server of its own")
	}
	if g.NameOf(self) != "x" || g.Label(peer) != "n1" {
		t.Errorf("name %s and label %s, want x and n1", g.NameOf(self), g.Label(peer))
	}
}

func TestFindByHost(t *testing.T) {
	var groups spec.Groups
	groups.Tie(spec.Names{ID: "n1", Address: "10.0.0.1:8300"})
	groups.Tie(spec.Names{ID: "n2", Address: "[::1]:8300"})
	groups.Tie(spec.Names{ID: "n3", Address: "[::1]:8310"})
	g := groups.Get("", spec.Profile{}, 0)
	for name, want := range map[string]string{"10.0.0.1:8301": "n1", "10.0.0.1": "n1", "[::1]:8310": "n3", "[::1]:8301": "none", "10.0.0.2": "none"} {
		if got := g.Label(g.Find(name)); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
}

func TestCountServers(t *testing.T) {
	var groups spec.Groups
	groups.Tie(spec.Names{ID: "n1", Address: "a:1"})
	for _, name := range []string{"meta", "orders"} {
		g := groups.Get(name, spec.Profile{}, 0)
		g.Server([]byte("n1"))
		g.Server([]byte("7"))
		g.StandIn("7 (disk 2)")
	}
	if got := spec.CountServers(groups.List); got != 3 {
		t.Errorf("%d servers, want n1, and 7 in each group", got)
	}
}
