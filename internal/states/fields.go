package states

// During an upgrade, two members may store the same row differently, because the newer release writes fields that the older one
// lacks. This file detects that two databases come from different releases, so that such a row is not taken for diverged data.

// Fields is the tree of the names that the rows of a database have. A snapshot does not say which release has written it, but
// its fields show whether two releases differ.
type Fields struct {
	WrittenEmpty bool // some row has this field with a zero value, so its writer never leaves it out

	within map[string]*Fields
}

// maxFields is more than any record has. An object with that many names is a map whose keys a user has chosen.
const maxFields = 200

// Of returns a field within f, which it adds if need be.
func (f *Fields) Of(name string) *Fields {
	if f.within == nil {
		f.within = map[string]*Fields{}
	}
	field := f.within[name]
	if field == nil {
		field = &Fields{}
	}
	if len(f.within) < maxFields {
		f.within[name] = field
	}
	return field
}

// exceeds reports whether f always writes a field that the other never has. Either may be nil.
func (f *Fields) exceeds(other *Fields) bool {
	if f == nil || other == nil || len(other.within) == 0 || len(other.within) == maxFields {
		return false
	}
	for name, field := range f.within {
		if field.WrittenEmpty && other.within[name] == nil || field.exceeds(other.within[name]) {
			return true
		}
	}
	return false
}

// ofTwoReleases reports whether the two databases know different fields. The newer one then fills in defaults that the older lacks.
func (p *pair) ofTwoReleases() bool {
	if p.twoReleases == nil {
		a, b := p.sides[0].Fields, p.sides[1].Fields
		differ := a.exceeds(b) || b.exceeds(a)
		p.twoReleases = &differ
	}
	return *p.twoReleases
}
