package adapters

import (
	"bytes"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// lookups find the name that does not resolve.
var lookups = []lazy.Regexp{
	lazy.MustCompile(`lookup ([\w.-]+)(?: on \S+)?: `),
	lazy.MustCompile(`UnknownHostException: (?:[^:]*resolve '?)?([\w.-]+)`),
}

// hostIn returns the host or address that an error is about, or "". A server that has lost a peer writes little else, so
// this is done without a regular expression.
func hostIn(line []byte, cause spec.Cause) string {
	if cause == spec.UnknownHost {
		for _, pattern := range lookups {
			if m := pattern().FindSubmatch(line); m != nil {
				return string(m[1])
			}
		}
	}
	var named []byte
	for from, to := nextAddress(line, 0); to > 0; from, to = nextAddress(line, to) {
		if isSocket(line[:from], line[to:]) {
			return string(line[from:to])
		}
		if named == nil && namesTarget(line[:from]) {
			named = line[from:to]
		}
	}
	return string(named)
}

// nextAddress returns the range of the next host:port from a position on. to is 0 if there is none.
func nextAddress(line []byte, at int) (from, to int) {
	for {
		k := bytes.IndexByte(line[at:], ':')
		if k < 0 {
			return 0, 0
		}
		colon := at + k
		at = colon + 1
		for at < len(line) && isDigit(line[at]) {
			at++
		}
		if digits := at - colon - 1; digits < 2 || digits > 5 {
			continue
		}
		if beginsAddress := at+1 < len(line) && line[at] == '.' && isDigit(line[at+1]); beginsAddress { // as in ipv4:192.0.2.1:80
			continue
		}
		if from = hostStart(line[:colon]); from < colon {
			return from, at
		}
	}
}

// hostStart returns where the host at the end of a text begins, or the length of the text if it ends in none.
func hostStart(text []byte) int {
	if bytes.HasSuffix(text, []byte("]")) {
		const longestIPv6 = 47
		from := max(0, len(text)-longestIPv6)
		if k := bytes.LastIndexByte(text[from:], '['); k >= 0 {
			return from + k
		}
	}
	from := len(text)
	for from > 0 && inHost(text[from-1]) {
		from--
	}
	host := text[from:]
	if len(host) == 0 || !isLetter(host[0]) && bytes.Count(host, []byte(".")) < 3 { // such as a time of day
		return len(text)
	}
	return from
}

func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }
func inHost(c byte) bool   { return isDigit(c) || isLetter(c) || c == '.' || c == '-' || c == '_' }

// isSocket reports whether the texts around an address make it the far end in an error of Go:
// "dial tcp ADDRESS: " or "read tcp 10.0.0.1:4590->ADDRESS: ".
func isSocket(before, after []byte) bool {
	if !bytes.HasPrefix(after, []byte(": ")) {
		return false
	}
	network := string(lastWord(bytes.TrimRight(before, " 46")))
	return network == "tcp" || network == "udp" || bytes.HasSuffix(before, []byte("->"))
}

// targetWords stand before the address that a server tries to reach.
var targetWords = []string{"to", "address", "connect", "peer", "host", "target", "refused"}

// namesTarget reports whether a text announces such an address. Java puts the host's name and a slash before it, and gRPC a scheme.
func namesTarget(before []byte) bool {
	before = bytes.TrimSuffix(bytes.TrimSuffix(before, []byte("ipv4:")), []byte("ipv6:"))
	if name, java := bytes.CutSuffix(before, []byte("/")); java {
		before = name[:hostStart(name)]
	}
	word := lastWord(bytes.TrimRight(before, ` =:"`))
	for _, target := range targetWords {
		if bytes.EqualFold(word, []byte(target)) {
			return true
		}
	}
	return false
}

// lastWord returns the letters at the end of a text.
func lastWord(text []byte) []byte {
	from := len(text)
	for from > 0 && isLetter(text[from-1]) {
		from--
	}
	return text[from:]
}
