package ask

import (
	"encoding/json"
	"net/url"
	"regexp"
)

// Consul has no pages, and builds each answer whole in its memory. But it reads the keys with any prefix, which need not end
// at a slash. So the names are listed first, and are divided among prefixes.

const (
	keysPath    = "/v1/kv/"
	keysPerPage = 10_000
)

// pagesOfKeys returns the questions that together read all keys of a server.
func (v *servers) pagesOfKeys(m *member) (paths []string, err error) {
	d := newDivider(keysPerPage)
	_, err = v.readPage(m, "keys", keysPath+"?keys&stale", func(element json.RawMessage) error {
		var key string
		err := json.Unmarshal(element, &key)
		d.add(key)
		return err
	})
	for _, p := range d.end() {
		paths = append(paths, p.path())
	}
	return paths, err
}

// A keyPage is all keys with a prefix, or only the key that equals it.
type keyPage struct {
	prefix string
	exact  bool
}

func (p keyPage) path() string {
	u := url.URL{Path: keysPath + p.prefix, RawQuery: "recurse&stale"}
	if p.exact {
		u.RawQuery = "stale"
	}
	return u.String()
}

// unfitForPath matches what a server or a proxy may tidy, refuse or unescape twice. JSON shows a byte that is no UTF-8 as U+FFFD.
var unfitForPath = regexp.MustCompile(`^/|//|\.\.|(^|/)\.(/|$)|[\x00-\x20%+\x{FFFD}]`)

// A divider divides sorted keys among the shortest prefixes that have at most limit keys each. A page is larger only if a
// longer prefix is unfit for a path. It does not keep the keys.
type divider struct {
	limit int
	pages []keyPage // they cover the keys so far
	keys  int       // how many those are
	last  []rune    // the latest key
	open  []start   // open[n] is where the keys with the prefix last[:n] began
}

// A start is how many keys and pages there were at some point.
type start struct{ keys, pages int }

func newDivider(limit int) *divider { return &divider{limit: limit, open: []start{{}}} }

func (d *divider) add(key string) {
	next, shared := []rune(key), 0
	for shared < min(len(next), len(d.last)) && next[shared] == d.last[shared] {
		shared++
	}
	d.closeFrom(shared + 1)
	for len(d.open) <= len(next) {
		d.open = append(d.open, start{d.keys, len(d.pages)})
	}
	d.pages = append(d.pages, keyPage{prefix: key, exact: true})
	d.last = next
	d.keys++
}

// closeFrom ends the prefixes of the latest key that have at least some length. Each replaces the pages below it, unless it
// must be divided and can be.
func (d *divider) closeFrom(length int) {
	for n := len(d.open) - 1; n >= length; n-- {
		began := d.open[n]
		if d.keys-began.keys <= d.limit || !fitForPaths(d.pages[began.pages:]) {
			d.pages = append(d.pages[:began.pages], keyPage{prefix: string(d.last[:n])})
		}
	}
	d.open = d.open[:length]
}

func (d *divider) end() []keyPage {
	d.closeFrom(0)
	return d.pages
}

func fitForPaths(pages []keyPage) bool {
	for _, p := range pages {
		if unfitForPath.MatchString(p.prefix) {
			return false
		}
	}
	return true
}
