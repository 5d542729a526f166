package hashicorp

import (
	"bytes"
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// stream is the log of one server. A file has several if a collector joined them and labelled each line. Streams are
// not compared, because they may belong to different clusters.
type stream struct {
	groups *spec.Groups
	group  *spec.Group
	key    string
	name   string // what the roster calls this log; see [spec.Names.Log]
	id     spec.ID
	life   int  // how often the stream has moved to another group
	member bool // the file is one of several, each with the log of one server

	transport bool // only the transport has written so far, which does not know the name of raft's logger

	address   string // as the server calls itself
	self      string // its id, by which others know it
	cluster   string // its data centre in Consul, or its region in Nomad
	started   bool   // it has started since the last line that shows its address
	confirmed bool   // it has shown the same id again since then
	joining   bool   // it has started, and the program has not yet listed it among its servers
	role      spec.Role
	mixed     bool // the lines seem to come from several servers, so checking has stopped

	stamp   []byte // of the last step
	instant instant

	campaign  uint64    // the term of the current campaign; 0 if there is none
	restoring [2]uint64 // index and term of the snapshot being restored
	seen      bool      // a start has been seen
	stepped   bool      // any step has been seen

	configIndex uint64 // of the last initial configuration
	servers     string // the last configuration shown

	disk    disk
	history history
}

// Introduce implements [adapters.Introduced]. The server's name comes from its first lines, or else from the file
// name.
func (d *decoder) Introduce(file string, head [][]byte) {
	d.name = filepath.Base(file)
	for _, text := range head {
		if d.line.readKnown(text) && len(d.line.address()) > 0 {
			d.name = string(d.line.address())
			return
		}
	}
}

// Member implements [adapters.Member].
func (d *decoder) Member(server string) { d.name, d.member = server, server+" " }

// maxStreams limits the servers per file, and maxLives how often each can move to another group.
const (
	maxStreams = 1024
	maxLives   = 1024
)

// stream returns the stream of a line of raft, nil if there are too many.
func (d *decoder) stream(l *line, ref spec.Ref) *stream {
	d.key = append(d.key[:0], l.module...)
	n := len(d.key)
	d.key = l.appendOrigin(d.key)
	origin := d.key[n:]
	if st := d.byKey[string(d.key)]; st != nil {
		return st
	}
	st := d.byOrigin[string(origin)]
	switch {
	case st != nil && l.transport:
		return st
	case st != nil && st.transport:
		st.transport = false
	case len(d.byKey) == maxStreams:
		return nil
	default:
		changesPrefix := d.member != "" && st == nil && len(d.byOrigin) > 0
		st = d.newStream(string(bytes.Trim(origin, " :")))
		st.transport = l.transport
		if changesPrefix { // these lines would not be compared with the cluster, although they may be the member's
			st.mixes(ref)
		}
	}
	if d.byOrigin == nil {
		d.byOrigin = make(map[string]*stream)
	}
	d.byKey[string(d.key)], d.byOrigin[string(origin)] = st, st
	return st
}

// newStream makes the stream for d.key. label is what a collector calls its server, or empty.
func (d *decoder) newStream(label string) *stream {
	first := len(d.byKey) == 0
	st := &stream{groups: d.groups, key: d.member + string(d.key), name: label, member: first && d.member != ""}
	if st.name == "" || st.member {
		st.name = cmp.Or(d.name, "self")
	}
	group := st.key
	if first {
		group = ""
	}
	st.enter(generationOf(d.groups, d.groups.Get(group, profile, shows)))
	return st
}

// appendOrigin appends what a collector has put around the line, without time stamps and process ids.
func (l *line) appendOrigin(key []byte) []byte {
	key = appendOuter(key, l.outer)
	if len(l.suffix) > 0 {
		key = append(append(key, ' '), l.suffix...)
	}
	return key
}

// appendOuter appends a collector's line prefix, without time stamps and process ids.
func appendOuter(key, outer []byte) []byte {
	for len(outer) > 0 {
		var word []byte
		if at := slices.IndexFunc(outer, func(c byte) bool { return c == ' ' || c == '\t' }); at >= 0 {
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
	return len(w) > 0 && w[0] >= '0' && w[0] <= '9' && !slices.ContainsFunc(w, func(c byte) bool { return !inStamps[c] })
}

// inStamps has the bytes that a time stamp in digits may have, with its closing bracket.
var inStamps = func() (set [256]bool) {
	for _, c := range "0123456789:.,-/+TZ])>" {
		set[c] = true
	}
	return set
}()

// exported reports whether the line is a value in a record of JSON or CSV, or has a time that other text sticks to. The
// text before it is then no name of a server, and nothing says which server wrote it.
func (d *decoder) exported(l *line) bool {
	if !bytes.ContainsAny(l.outer, `",;:`) {
		return false
	}
	d.key = appendOuter(d.key[:0], l.outer)
	return bytes.ContainsAny(d.key, `",;`) || timeOfDay().Match(d.key)
}

var timeOfDay = lazy.MustCompile(`\d\d:\d\d:\d\d`)

// identify follows the server's names and its role. It returns false if several servers are mixed.
func (st *stream) identify(l *line, r *row, ref spec.Ref) bool {
	if address := l.address(); len(address) > 0 && !st.isID(address) {
		st.hasAddress(address, ref)
	}
	if r.own {
		st.hasID(l.get("id"), ref)
	}
	st.trackRole(r.role, ref)
	return !st.mixed
}

// trackRole tracks the server's role; every change is logged. An impossible change means mixed servers or missing lines.
// If the lines of a member of a cluster all show one address, they are not mixed.
func (st *stream) trackRole(r spec.Role, ref spec.Ref) {
	if r == spec.UnknownRole {
		return
	}
	impossible := r == spec.Candidate && st.role == spec.Leader || r == spec.Leader && st.role == spec.Follower
	if impossible && (!st.member || st.address == "") {
		st.mixes(ref)
	}
	st.role = r
}

// mixes ends the checking of the stream, and with it all proof in its group.
func (st *stream) mixes(ref spec.Ref) {
	if !st.mixed {
		st.mixed, st.group.Mixed = true, ref
	}
}

// lateness says how a step stands to the one before it.
type lateness uint8

const (
	inOrder   lateness = iota
	overtaken          // it is a little older: goroutines take the time before they get their turn to write
	setBack            // it is much older: the clock was set back, or pieces of the log were joined in the wrong order
)

// longestRace is how much older than the step before it a step may be, if both are where the server wrote them.
const longestRace = time.Second

// place compares the time of a step with that of the step before it.
func (st *stream) place(stamp []byte) lateness {
	late := inOrder
	if len(stamp) == len(st.stamp) && bytes.Compare(stamp, st.stamp) < 0 {
		var stamps ingest.Stamps
		now, _ := stamps.Read(stamp)
		before, _ := stamps.Read(st.stamp)
		switch back := time.Duration(before.Time - now.Time); {
		case back > longestRace:
			late = setBack
		case back >= 0: // otherwise only the time zone has changed
			return overtaken
		}
	}
	st.stamp = append(st.stamp[:0], stamp...)
	return late
}

// starts records a start with the given configuration, and reports whether the disk was empty.
func (st *stream) starts(index uint64, servers []byte) (empty bool) {
	empty = st.startsEmpty(index, servers)
	if empty {
		st.losesHistory()
		st.self = "" // it may have a new one
	}
	st.disk = disk{startsBlank: st.disk.startsBlank || index == 0, empty: empty}
	st.seen = true
	st.configIndex, st.servers = index, string(servers)
	st.started, st.joining = true, true
	st.confirmed = false
	st.role, st.campaign, st.restoring = spec.UnknownRole, 0, [2]uint64{}
	return empty
}

// disk is what the lines around a start say about the data folder.
type disk struct {
	announced bool // Vault has begun a process since the last start. It then says whether it finds data.
	noBarrier bool // Vault has found no data
	recovered bool // a snapshot was restored or a recovery was forced since the last start

	empty       bool // it was empty at the last start
	startsBlank bool // the program has started without any configuration before, so it does not write one first
}

// startsEmpty reports whether a start is that of an empty data folder. Some programs write the first configuration before
// they start raft, so entry 1 may be new. But it is also in an old copy of the folder, and a recovery writes it too.
func (st *stream) startsEmpty(index uint64, servers []byte) bool {
	switch {
	case index != 1 || st.disk.recovered:
		return index == 0
	case st.disk.announced:
		return st.disk.noBarrier
	case st.disk.startsBlank && bytes.Count(servers, []byte("ID:")) > 1:
		return false
	}
	differ := isWhole(st.servers) && isWhole(string(servers)) && st.servers != string(servers)
	return st.seen && (st.configIndex > 1 || differ)
}

// isWhole reports whether a list of servers has its end. A viewer may have cut the line.
func isWhole(servers string) bool { return strings.HasSuffix(servers, "]") }

// isInitialised reports whether a start is the second half of Vault's first one. It starts raft once to write its keys, and
// again when it is unsealed.
func (st *stream) isInitialised(index uint64) bool {
	return index == 1 && st.disk.empty && !st.disk.announced && st.role == spec.Leader && st.address == ""
}

// becomesOther goes on as another server, whose lines are not compared with earlier ones.
func (st *stream) becomesOther(name []byte, ref spec.Ref) {
	if st.life++; st.life >= maxLives {
		st.mixes(ref)
		return
	}
	st.name, st.self, st.address = string(name), "", ""
	st.losesHistory()
	st.enter(generationOf(st.groups, st.groups.Get(fmt.Sprintf("%s, log %d", st.key, st.life+1), profile, shows)))
}
