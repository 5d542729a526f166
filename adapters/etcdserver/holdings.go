package etcdserver

import (
	"bytes"
	"cmp"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// Beside the lines of raft, etcd logs what it has made of the entries: a hash of its keys at each compaction, and each
// change of members. Most of these lines do not name their writer.

// holdingLine is a kind of line that says what a member holds, or how far such a line can be trusted. key is literal text in
// it. read returns nil if the line has nothing to compare.
type holdingLine struct {
	key  string
	read func(d *decoder, line []byte) *spec.Holding
}

// holdingLines are tried in order. "finished scheduled compaction" has a hash too, but that one may be partial.
var holdingLines = []holdingLine{
	{"storing new hash", (*decoder).readHash},
	{"required revision is a future revision", (*decoder).readUnreachedRevision},
	{"resume scheduled compaction", (*decoder).readResumed},
	{"kvstore restored", (*decoder).readRestored},
	{"starting an etcd server", (*decoder).readVersion},
	{"starting etcd server", (*decoder).readRestoreEnded},
	{"restored mvcc store", (*decoder).readRestoreEnded},
	{"forcing restart", (*decoder).readForced},
	{switches, (*decoder).readConfiguration},
	{"Validation on configuration change failed", (*decoder).readRejection},
	{"recovered/added member", func(*decoder, []byte) *spec.Holding { return nil }},
	{"added member", changeOf("adds")},
	{"promote member", changeOf("promotes")},
	{"removed member", changeOf("removes")},
	{dismissal, func(*decoder, []byte) *spec.Holding { return nil }},
}

// switches is in the line that lists a new configuration.
const switches = "switched to configuration"

// dismissal is in the line in which a member learns from the others that it was removed. Unlike their lines, this one is in
// order with its next start whatever the clocks say.
const dismissal = "permanently removed from the cluster"

var holdingKeys = sync.OnceValue(func() *adapters.Keywords { return adapters.NewKeywords(keysOfHoldings()) })

func keysOfHoldings() (texts []string) {
	for _, h := range holdingLines {
		texts = append(texts, h.key)
	}
	return texts
}

// store is what the lines so far have shown of the writer's key-value store.
type store struct {
	version [3]int // zero if no line has shown it

	// restoring: the store is being opened, and may resume a compaction. The line that says so can come after the hash.
	restoring bool
	resumed   uint64 // the revision of the last compaction that was resumed
	settled   bool   // since the store was opened, lines have shown that no compaction is resumed, or that it has ended

	forced bool // see [spec.Holding.Forced]
	shared bool // the lines of several members alternate, so a line without an id has no known writer
}

// Introduce implements [adapters.Introduced].
//
// The line with which a compaction begins is looked for only here. It is too frequent to be decoded each time.
func (d *decoder) Introduce(file string, head [][]byte) {
	d.log = filepath.Base(file)
	first := func(text string) int {
		return slices.IndexFunc(head, func(line []byte) bool { return bytes.Contains(line, []byte(text)) })
	}
	begins, hash := first("compact tree index"), first("storing new hash")
	d.showsCompactions, d.beginsMidway = begins >= 0, hash >= 0 && hash < begins
}

// readHolding puts what a line says that its writer holds into a.Own. It reports whether that is a hash of its data.
func (d *decoder) readHolding(line []byte, a *spec.Action) (isData bool) {
	i := holdingKeys().First(line)
	if i == len(holdingLines) {
		return false
	}
	if holdingLines[i].key == dismissal && d.writer != "" && !d.store.shared {
		g := d.cluster([]byte(d.writer))
		a.Group, a.Peer, a.Lifetime = g.Index, g.Server([]byte(d.writer)), spec.Retires
	}
	if holdingLines[i].key == switches {
		a.Note = countVoters(line)
	}
	h := holdingLines[i].read(d, line)
	if h == nil {
		return false
	}
	writer, known := d.writerOf(line)
	if !known || writer == "" && h.Data == nil {
		return false
	}
	g := d.cluster([]byte(writer))
	h.Writer, h.Line = d.log, bytes.Clone(line)
	if writer != "" {
		h.Server = g.Server([]byte(writer))
		h.Writer = g.NameOf(h.Server)
	}
	h.Forced, d.store.forced = d.store.forced, false
	a.Group, a.Own = g.Index, h
	if h.Members != nil && h.Members.Applied.Verb == "removes" {
		a.Lifetime = spec.Retires
	}
	if h.Data != nil {
		a.Server = h.Server
	}
	return h.Data != nil
}

// writerOf returns the id of the member that wrote a line. It is empty if the log has shown no id so far. known is false
// if the line may be any member's.
func (d *decoder) writerOf(line []byte) (writer string, known bool) {
	if member := find(configuringMember, line); member != "" {
		if d.isHalf(line, []byte(member)) {
			return "", false
		}
		d.writes([]byte(member))
		return member, true
	}
	if member := find(localMember, line); member != "" {
		return member, true
	}
	return d.writer, !d.store.shared
}

// numberField makes the pattern for a number in a field of zap. The comma or brace shows that no digit is cut off.
func numberField(key string) wordings { return either(`"` + key + `": ?(-?\d+)[,}]`) }

var (
	hashField       = numberField("hash")
	revisionField   = numberField("revision")
	previousField   = numberField("compact-revision")
	scheduledField  = numberField("scheduled-compact-revision")
	requestRevision = either(`compaction:<revision:(\d+) `)
	versionField    = either(field(`"etcd-version`, `(\d+\.\d+\.\d+)`))

	// hashCaller is where in etcd's source the hash is logged. Each change of the hash has moved that line.
	hashCaller = either(`(mvcc/hash\.go:\d+)`)
)

// The versions of etcd that changed its hash.
var (
	logsOnlyWholeHashes = [3]int{3, 5, 10}
	skipsLastDeletion   = [3]int{3, 5, 16}
)

func (s *store) isAtLeast(version [3]int) bool { return slices.Compare(s.version[:], version[:]) >= 0 }

func (d *decoder) readHash(line []byte) *spec.Holding {
	hash, revision, previous := find(hashField, line), find(revisionField, line), find(previousField, line)
	if hash == "" || revision == "" || previous == "" {
		return nil
	}
	s := &d.store
	h := &spec.DataHash{
		Hash: number([]byte(hash)), Revision: number([]byte(revision)), Since: number([]byte(previous)), // -1 becomes 0
		Build: cmp.Or(find(hashCaller, line), "unknown"),
	}
	if s.isAtLeast(skipsLastDeletion) {
		h.Method = "without the last deletion"
	} else if s.version[0] != 0 {
		h.Method = "with the last deletion"
	}
	resumed := h.Revision == s.resumed || s.restoring
	h.MayBePartial = !s.settled && !s.isAtLeast(logsOnlyWholeHashes) && (!d.showsCompactions || d.beginsMidway)
	d.beginsMidway = false
	s.settled = s.settled || d.writer != "" // a log without ids may be an excerpt, which hides each restart
	s.restoring = false
	if resumed {
		return nil
	}
	return &spec.Holding{Data: h}
}

func (d *decoder) readUnreachedRevision(line []byte) *spec.Holding {
	revision := find(requestRevision, line)
	if revision == "" || !bytes.Contains(line, []byte("failed to apply request")) {
		return nil
	}
	return &spec.Holding{Data: &spec.DataHash{Revision: number([]byte(revision)), Unreached: true}}
}

func (d *decoder) readResumed(line []byte) *spec.Holding {
	d.store.resumed = number([]byte(find(scheduledField, line)))
	return d.readRestoreEnded(line)
}

func (d *decoder) readRestored([]byte) *spec.Holding {
	d.store.restoring, d.store.settled = true, false
	return nil
}

func (d *decoder) readRestoreEnded([]byte) *spec.Holding {
	d.store.settled = d.store.settled || d.store.restoring
	d.store.restoring = false
	return nil
}

func (d *decoder) readVersion(line []byte) *spec.Holding {
	d.store.version, d.store.settled = [3]int{}, false
	for i, part := range strings.SplitN(find(versionField, line), ".", 3) {
		d.store.version[i], _ = strconv.Atoi(part)
	}
	return nil
}

func (d *decoder) readForced([]byte) *spec.Holding {
	d.store.forced = true
	return nil
}

var (
	configuringMember = either(id + ` switched to configuration`)
	configuration     = lazy.MustCompile(`switched to configuration voters=\(([\d ]*)\)(?: learners=\(([\d ]*)\))?(?:"|$)`)
	changedMember     = either(field(`"added-peer-id`, id+`"`), field(`"removed-remote-peer-id`, id+`"`), `ed member `+id+` `)
	rejectionReason   = either(field(`"error`, `([^"]+)"`))
)

// readConfiguration reads "voters=(1926101486032950057 …) learners=(…)", whose ids are decimal. etcd makes no joint
// configurations.
func (d *decoder) readConfiguration(line []byte) *spec.Holding {
	m := configuration().FindSubmatch(line)
	if m == nil {
		return nil
	}
	members := []string{}
	for i, role := range []string{"voter ", "learner "} {
		for member := range bytes.FieldsSeq(m[i+1]) {
			members = append(members, role+strconv.FormatUint(number(member), 16))
		}
	}
	slices.Sort(members)
	return &spec.Holding{Members: &spec.Membership{Now: members}}
}

// listedVoters has decimal ids up to etcd 3.6, and hexadecimal ones from 3.7 on.
var listedVoters = lazy.MustCompile(switches + ` voters=\(([0-9a-f ]+)\)`)

// countVoters returns the note for a line with a configuration. It is empty if the line lists no voters.
func countVoters(line []byte) spec.Note {
	m := listedVoters().FindSubmatch(line)
	if m == nil {
		return spec.Note{}
	}
	return spec.Note{Kind: spec.CountsVoters, Of: uint64(len(bytes.Fields(m[1])))}
}

func (d *decoder) readRejection(line []byte) *spec.Holding {
	if !applying().Match(line) {
		return &spec.Holding{Members: &spec.Membership{Replaying: true}}
	}
	return &spec.Holding{Members: &spec.Membership{Rejected: cmp.Or(find(rejectionReason, line), "no reason is given")}}
}

// applying is in the line of a rejection unless the member had applied that entry before its restart.
var applying = lazy.MustCompile(`"shouldApplyV3": ?true`)

// changeOf reads the line that follows the new configuration.
func changeOf(verb string) func(*decoder, []byte) *spec.Holding {
	return func(_ *decoder, line []byte) *spec.Holding {
		change := spec.MemberChange{Verb: verb, Member: find(changedMember, line)}
		return &spec.Holding{Members: &spec.Membership{Applied: change}}
	}
}

// hashSpan returns where the hash is in its line.
func hashSpan(line []byte) (start, end int) {
	if m := hashField[0]().FindSubmatchIndex(line); m != nil {
		return m[2], m[3]
	}
	return 0, 0
}
