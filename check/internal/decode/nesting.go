package decode

// maxNesting is how deep the adapters let a line of JSON nest.
const (
	maxNesting = 512
	whyDeep    = "JSON that is nested more than 512 deep"
)

// tooDeep reports whether a line that an adapter calls damaged is only past that limit.
func tooDeep(line []byte) bool {
	depth, quoted := 0, false
	for i := 0; i < len(line) && depth <= maxNesting; i++ {
		switch c := line[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		}
	}
	return depth > maxNesting
}
