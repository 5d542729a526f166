package hashicorp

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"

	"github.com/tracecheck/tracecheck/spec"
)

// stream is the log of one server. A file has several if a collector joined them and labelled each line. Streams are
// not compared, because they may belong to different clusters.
type stream struct {
	groups *spec.Groups
	group  *spec.Group
	key    string
	name   string
	id     spec.ID
	life   int // how often the server has started over with an empty log

	aliases map[string]string // the preferred name of each peer, by its other name

	address string // as the server calls itself
	self    string // its id, by which others know it
	started bool   // it has started since the last line that shows its address
	role    spec.Role
	mixed   bool // the lines seem to come from several servers, so checking has stopped

	stamp []byte // of the last line

	campaign  uint64    // the term of the current campaign; 0 if there is none
	restoring [2]uint64 // index and term of the snapshot being restored
	seen      bool      // a start has been seen

	configIndex uint64 // of the last initial configuration
	servers     string // the last configuration shown
}

// Introduce implements [adapters.Introduced]. The server's name comes from its first lines, or else from the file
// name.
func (d *decoder) Introduce(file string, head [][]byte) {
	d.name = filepath.Base(file)
	address := ""
	for _, text := range head {
		if !d.line.readKnown(text) {
			continue
		}
		if own := d.line.address(); address == "" && len(own) > 0 {
			address = string(own)
		}
		for _, m := range idAndAddress.FindAllSubmatch(d.line.get("servers"), maxFields) {
			d.cluster = append(d.cluster, [2]string{string(m[2]), string(m[1])})
		}
	}
	d.name = cmp.Or(address, d.name)
}

// idAndAddress is a server in a configuration: {Suffrage:Voter ID:n1 Address:10.0.0.1:8300}.
var idAndAddress = regexp.MustCompile(`\bID:(\S+) Address:([^\s}]+)`)

// Member implements [adapters.Member]. A server calls itself by its address and the others by their ids. The
// configuration links the two.
func (d *decoder) Member(server string) {
	d.name, d.member = server, server+" "
	group := d.groups.Get("", profile, shows)
	for _, s := range d.cluster {
		group.Alias([]byte(s[1]), group.Server([]byte(s[0])))
	}
}

// maxStreams limits the servers per file, and maxLives how often each can start with an empty log.
const (
	maxStreams = 1024
	maxLives   = 1024
)

// stream returns the stream of a line, nil if there are too many.
func (d *decoder) stream(l *line) *stream {
	d.key = append(d.key[:0], l.module...)
	n := len(d.key)
	d.key = appendOuter(d.key, l.outer)
	if len(l.suffix) > 0 {
		d.key = append(append(d.key, ' '), l.suffix...)
	}
	if st := d.byKey[string(d.key)]; st != nil {
		return st
	}
	if len(d.byKey) == maxStreams {
		return nil
	}
	st := &stream{groups: d.groups, key: d.member + string(d.key), name: string(bytes.Trim(d.key[n:], " :"))}
	if st.name == "" || d.member != "" && len(d.byKey) == 0 {
		st.name = cmp.Or(d.name, "self")
	}
	d.byKey[string(d.key)] = st
	group := ""
	if len(d.byKey) > 1 {
		group = st.key
	}
	st.begin(group)
	return st
}

func (st *stream) begin(group string) {
	st.group = st.groups.Get(group, profile, shows)
	st.id = st.group.Server([]byte(st.name))
}

// appendOuter appends a collector's line prefix, without time stamps and process ids.
func appendOuter(key, outer []byte) []byte {
	for len(outer) > 0 {
		var word []byte
		if at := bytes.IndexAny(outer, " \t"); at >= 0 {
			word, outer = outer[:at], outer[at+1:]
		} else {
			word, outer = outer, nil
		}
		if len(word) == 0 || timeWord(word) {
			continue
		}
		if at := bytes.IndexByte(word, '['); at > 0 {
			word = word[:at]
		}
		key = append(append(key, ' '), word...)
	}
	return key
}

// timeWord reports whether a word is part of a time stamp.
func timeWord(w []byte) bool {
	if len(w) == 3 && bytes.Contains([]byte("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun UTC GMT"), w) {
		return true
	}
	if w[0] == '[' || w[0] == '(' || w[0] == '<' {
		w = w[1:]
	}
	return len(w) > 0 && w[0] >= '0' && w[0] <= '9' && bytes.Trim(w, "0123456789:.,-/+TZ])>") == nil
}

// identify learns the server's name. It returns false if several servers are mixed.
func (st *stream) identify(l *line, r *row, ref spec.Ref) bool {
	if address := l.address(); len(address) > 0 {
		st.recordName(&st.address, address, ref)
		st.started = false
	}
	if r.own {
		st.recordName(&st.self, l.get("id"), ref)
	}
	st.trackRole(r.role)
	return !st.mixed
}

// recordName records the name that the server gives itself. It may change at a start. Any other change means two servers.
func (st *stream) recordName(known *string, name []byte, ref spec.Ref) {
	switch {
	case len(name) == 0 || *known == string(name):
		return
	case *known == "":
	case st.started: // another server, or this one has moved
		st.name = string(name)
		st.beginAgain()
	default:
		st.mixed, st.group.Mixed = true, ref
	}
	*known = string(name)
}

// trackRole tracks the server's role; every change is logged. An impossible change means mixed servers or missing lines,
// and ends the checking of this stream.
func (st *stream) trackRole(r spec.Role) {
	switch {
	case r == spec.UnknownRole:
		return
	case r == spec.Candidate && st.role == spec.Leader, r == spec.Leader && st.role == spec.Follower:
		st.mixed = true
	}
	st.role = r
}

// late reports whether a line is older than the previous one. Goroutines race, collectors resend, and clocks change.
// In any case, the line is not the next step.
func (st *stream) late(stamp []byte) bool {
	if len(stamp) == len(st.stamp) && bytes.Compare(stamp, st.stamp) < 0 {
		st.role = spec.UnknownRole
		return true
	}
	st.stamp = append(st.stamp[:0], stamp...)
	return false
}

// address returns how the server calls itself in a line: "Node at ADDRESS [Role]".
func (l *line) address() []byte {
	for i := range l.fields {
		switch f := &l.fields[i]; string(f.key) {
		case "follower", "node", "leader":
			if v, ok := bytes.CutPrefix(f.value, []byte("Node at ")); ok {
				if at := bytes.LastIndexByte(v, ' '); at > 0 {
					v = v[:at]
				}
				return v
			}
		}
	}
	return nil
}

// peer resolves a server's name, which may be this server's own id or address.
func (st *stream) peer(name []byte) spec.ID {
	if len(name) > 0 && (string(name) == st.self || string(name) == st.address) {
		return st.id
	}
	return st.group.Server(name)
}

// restarts records a start with the given configuration. If the Raft log has started over, the data folder was
// removed or this is another server. It gets a new group, because its terms are unrelated to the old ones.
func (st *stream) restarts(index uint64, servers []byte) {
	blank := index == 0
	again := st.seen && (blank || index < st.configIndex || index == st.configIndex && st.servers != "" && st.servers != string(servers))
	st.seen = true
	st.configIndex, st.servers = index, string(servers)
	st.started, st.role, st.campaign, st.restoring = true, spec.UnknownRole, 0, [2]uint64{}
	if again {
		st.beginAgain()
	}
}

// beginAgain moves the stream to a new group, so that later lines are not compared with earlier ones.
func (st *stream) beginAgain() {
	if st.life++; st.life == maxLives {
		st.mixed = true
		return
	}
	st.self, st.address = "", ""
	st.begin(fmt.Sprintf("%s, log %d", st.key, st.life+1))
}
