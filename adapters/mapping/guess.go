package mapping

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// Guesses for a new mapping: where the lines name their server, how entries are numbered, and how "no vote" is
// written.

// maxServers is how many distinct values a field may have to be taken for the server name.
const maxServers = 15

// serverPaths are keys under which structured logs have the server, the likeliest first.
var serverPaths = []string{
	"server", "node", "server_id", "serverId", "node_id", "nodeId", "nodeID", "raft_id", "replica", "self", "me", "id", "member",
	"instance", "host", "hostname", "name", "logger",
}

// serverPlaces are patterns for the server in a text log: node=1, [n1], or a bare n1.
var serverPlaces = []string{
	`\b(?:server|node|replica|member|self|me|id|host)(?:[_-]?id)?[=:] ?"?(?P<server>[\w.:-]*\w)`,
	`\[(?P<server>[A-Za-z][\w.-]*\d|\d{1,3})\]`,
	`\b(?P<server>(?:node|server|raft|peer|replica|n|s)[-_]?\d+)\b`,
}

// servers are the names of the servers, and where lines have them.
type servers struct {
	place string // a JSON path or a regular expression; empty if none was found
	names []string
}

// serversIn looks for the server of each line. A place counts if nearly all lines have it and its values are few.
func serversIn(lines [][]byte, json bool) servers {
	places := serverPlaces
	if json {
		places = serverPaths
	}
	for _, place := range places {
		find := func(line []byte) string { return gjson.GetBytes(line, place).String() }
		if !json {
			re := regexp.MustCompile(place)
			find = func(line []byte) string {
				if m := re.FindSubmatch(line); m != nil {
					return string(m[1])
				}
				return ""
			}
		}
		found, names := 0, []string(nil)
		for _, line := range lines {
			name := find(line)
			if name == "" {
				continue
			}
			found++
			if !slices.Contains(names, name) && len(names) <= maxServers {
				names = append(names, name)
			}
		}
		needed := len(lines) * 2 / 3
		if !json { // stricter, because the envelope rejects lines without it
			needed = len(lines) * 19 / 20
		}
		if found > 0 && found >= needed && len(names) <= maxServers {
			slices.Sort(names)
			return servers{place, names}
		}
	}
	return servers{}
}

var (
	votes      = lazy.MustCompile(`(?i)\bvoted?[_ ]?for\\?"?\s*[=:]\s*\\?"?([\w.:<>/-]*)`)                          // votedFor=-1
	emptyLog   = lazy.MustCompile(`(?i)\b(?:index|commit|applied)\\?"?\s*[=: ]\s*-1\b`)                             // commit=-1
	firstEntry = lazy.MustCompile(`(?i)\b(?:append|appl|propos|commit)\w*\b.*\b(?:entry|index)\\?"?\s*[=: ]\s*0\b`) // appended entry 0
)

// conventionsOf guesses the keys none and firstIndex, and returns them as commented YAML.
func conventionsOf(lines [][]byte, s servers) string {
	var out strings.Builder
	counts := make(map[string]int)
	for _, line := range lines {
		if m := votes().FindSubmatch(line); m != nil {
			counts[string(m[1])]++
		}
	}
	for _, none := range []string{"0", "-1", "nil", "<nil>", "null", "None", "-"} {
		if n := counts[none]; n > 0 && !slices.Contains(s.names, none) {
			fmt.Fprintf(&out, "none: ['%s'] # votes are for %s (%d), and no server has that name\n", none, none, n)
			break
		}
	}
	for _, sign := range []lazy.Regexp{emptyLog, firstEntry} {
		if i := slices.IndexFunc(lines, sign().Match); i >= 0 {
			fmt.Fprintf(&out, "firstIndex: 0 # the log counts its entries from 0: %s\n", excerpt(sign().Find(lines[i])))
			break
		}
	}
	if out.Len() == 0 {
		return ""
	}
	return "\n# Where the log's conventions differ from the paper's.\n" + out.String()
}

// excerpt shortens a line and makes it safe for a YAML comment.
func excerpt(text []byte) string {
	const most = 120
	return strings.ToValidUTF8(oneLine(string(bytes.TrimSpace(text[:min(len(text), most)]))), "?")
}
