// Package names is the table of what people call the values and the steps of Raft. The adapters for plain JSON and for
// RPCs read by it, and the native format takes its suggestions from it.
package names

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/tracecheck/tracecheck/spec"
)

// Key is the meaning of a JSON key, however a program spells it: "commit_index", "commitIdx" and "hwm" are all [Commit]. [KeyOf] goes by
// the name alone. The caller decides the rest, such as whose term a "term" is, from the event and the enclosing object.
type Key uint8

// The keys. Saved mappings hold their numbers, so a new one comes last. Their order means nothing.
const (
	NoKey Key = iota
	Action
	Direction
	Server
	ID
	Group
	Voters
	Members
	Observers
	From
	To
	Peer
	Candidate
	Leader
	Voter
	Role
	NewRole
	Vote
	Log
	Entries
	Entry
	Time
	Command
	Subject
	Value
	Term
	OwnTerm
	NewTerm
	MessageTerm
	ReplyTerm
	LastIndex
	LastTerm
	OwnLastIndex
	OwnLastTerm
	OfferedIndex
	OfferedTerm
	Length
	EndOffset
	Commit
	NewCommit
	LeaderCommit
	Applied
	PrevIndex
	PrevTerm
	Count
	Match
	Index
	FirstIndex
	EntryTerm
	SnapshotIndex
	SnapshotTerm
	Granted
	Success
	Rejected
	PreVote
	IsVoter
	New
	Message
	Decoration
	Peers
	Tally
	Matches
	Error
	Seed
	Offset
	Tag
	NumKeys
)

// inMessage has the spellings of the fields of the RPCs in Figure 2 of the Raft paper, the most certain first.
var inMessage = [NumKeys]string{
	Candidate:    "candidateid candidate candidatename",
	Leader:       "leaderid leader leadername",
	LastIndex:    "lastlogindex lastindex lastlogidindex lastentryindex candidatelastentryindex",
	LastTerm:     "lastlogterm lastterm lastlogidterm lastlogidleaderidterm lastentryterm candidatelastentryterm logterm",
	PreVote:      "prevote isprevote ispre pre preelection ispreelection dryrun",
	Granted:      "votegranted granted isgranted isvotegranted votegrant grant",
	PrevIndex:    "prevlogindex previndex prevlogentry prevlogidindex preventryindex precedingidindex precedingindex",
	PrevTerm:     "prevlogterm prevterm prevlogidterm prevlogidleaderidterm preventryterm precedingidterm precedingterm",
	Entries:      "entries logentries newentries ents logs log suffix entry logentry",
	LeaderCommit: "leadercommit leadercommitindex leadercommitted leadercommittedindex commitindex committedindex commit committed",
	Success:      "success issuccess successful succeeded succ accepted accept",
	Match:        "matchindex matchedindex matched match",
	SnapshotIndex: `lastincludedindex lastincludeindex snapshotindex lastsnapshotindex snapshotlastindex lastlogindex lastindex lastlogidindex
			snapshotlastlogidindex snapshotchunktermindexindex`,
	SnapshotTerm: `lastincludedterm lastincludeterm snapshotterm lastsnapshotterm snapshotlastterm lastlogterm lastterm lastlogidterm
			lastlogidleaderidterm snapshotlastlogidleaderidterm snapshotchunktermindexterm`,
	MessageTerm: "term currentterm leaderterm candidateterm senderterm requestterm nextterm voteleaderidterm voteterm electionterm myterm termid termnumber",
	ReplyTerm:   "term currentterm followerterm voterterm replyterm responseterm respterm voteleaderidterm voteterm senderterm myterm termid termnumber",
	EntryTerm:   "term logterm entryterm logidterm logidleaderidterm idterm termid termnumber termno",
	Index:       "index logindex entryindex logidindex idindex",
}

// Kind is the kind of value that a key holds.
type Kind uint8

// The kinds.
const (
	Nothing    Kind = iota // it is not read, or it stands for another key, which the rest of the line decides
	Title                  // words that may name the event
	Name                   // of a server or a group
	RoleName               // such as "leader"
	Number                 // a term, an index or a count
	Flag                   // true or false
	List                   // of entries
	Collection             // an array or an object
	Anything               // any JSON, which is kept as it is written
	Presence               // only that it has a value counts
)

// keys has what each key holds, and its spellings on a line that may also show the state of a server. The first spelling is
// the documented one. Those of inMessage count too, unless they stand here.
var keys = [NumKeys]struct {
	holds     Kind
	spellings string
}{
	Action: {Title, `action event eventtype eventname eventaction eventkind ev evt e type kind name what act transition step rpc rpctype
		msgtype messagetype mtype msgkind method api`},
	Direction: {Title, "direction dir phase"},
	Message:   {Title, "message msg m mt messagetemplate"},
	Tag:       {Title, "tag"},

	Server: {Name, `server node nodeid serverid nodename servername nid sid srv me self selfid myid localid raftid brokerid controllerid
		memberid localnode`},
	ID:    {Nothing, `id replica replicaid n i process proc host instance instanceid serviceinstanceid actor who broker controller member`},
	Group: {Name, `group groupid raftgroup raftgroupid shard shardid run runid trial partitionid rangeid regionid tabletid`},
	From:  {Name, "from src source sender frm msource fromid fromnode fromnodeid senderid srcid frompeer"},
	To:    {Name, "to dst dest destination target receiver recipient mdest toid tonode tonodeid targetid dstid topeer"},
	Peer:  {Name, "peer peerid other remote j"},

	Candidate: {Name, "candidateId cand for grantedto votefor"},
	Leader:    {Name, "leaderId newleader newleaderid"},
	Voter:     {Name, "voter voterid follower followerid by"},
	Vote:      {Name, "votedFor vote voted votedid votedkey votedto"},
	Voters:    {Collection, "voters voterids initialvoters quorumvoters"},
	Members:   {Collection, "members nodes servers cluster nodeids serverids replicas states"},
	Peers:     {Collection, "peers clusterpeers"},
	Observers: {Collection, "observers learners observerids nonvoters"},
	Tally:     {Anything, "votesGranted votes votesreceived receivedvotes grantedvotes grantedvote votecount numvotes acks ackcount"},
	Matches:   {Collection, "matchIndexes"},

	Role:    {RoleName, "role state status currentrole currentstate nodestate raftstate st isleader"},
	NewRole: {RoleName, "newRole newstate torole tostate roleafter stateafter"},

	Log:     {List, "log logterms logepochs raftlog"},
	Entries: {List, "entries records appended batch"},
	Entry:   {Nothing, "entry logentry record"},
	Command: {Anything, "command cmd op operation hash digest data payload"},
	Subject: {Anything, "key k"},
	Value:   {Anything, "value val v"},
	Time:    {Anything, "time t ts timestamp tms timems tsms ms tick clock now simtime at"},

	Term:          {Number, "term epoch leaderepoch"},
	OwnTerm:       {Number, "currentTerm currentepoch curterm myterm ownterm localterm nodeterm"},
	NewTerm:       {Number, "newTerm newepoch toterm toepoch termafter"},
	MessageTerm:   {Number, "messageTerm mterm msgterm reqterm rpcterm argsterm candterm candidateepoch replicaepoch msgepoch requestepoch currentleaderepoch"},
	ReplyTerm:     {Number, "replyTerm"},
	LastIndex:     {Number, "lastLogIndex newlastindex"},
	LastTerm:      {Number, "lastLogTerm lastepoch lastlogepoch lastoffsetepoch lastfetchedepoch loglastterm"},
	OwnLastIndex:  {Number, "ownLastIndex mylastindex mylastlogindex ownlastlogindex locallastindex locallastlogindex voterlastindex voterlastlogindex loglastindex"},
	OwnLastTerm:   {Number, "ownLastTerm mylastterm mylastlogterm ownlastlogterm locallastterm locallastlogterm voterlastterm voterlastlogterm"},
	OfferedIndex:  {Number, "candidateLastIndex candidatelastlogindex candlastindex candlastlogindex mlastlogindex"},
	OfferedTerm:   {Number, "candidateLastTerm candidatelastlogterm candlastterm candlastlogterm mlastlogterm"},
	Length:        {Number, "logLength loglen logsize newlen newlength newloglen newloglength"},
	EndOffset:     {Number, "endOffset logendoffset logend leo fetchoffset lastoffset"},
	Commit:        {Number, "commitIndex commit committed committedindex lastcommitted lastcommited highwatermark hwm hw ci commitlength"},
	NewCommit:     {Number, "newCommitIndex newcommit newhighwatermark newhwm newhw"},
	LeaderCommit:  {Number, "leaderCommit mcommitindex leaderhighwatermark leaderhwm leaderhw"},
	Applied:       {Number, "lastApplied applied appliedindex lastappliedindex"},
	PrevIndex:     {Number, "prevLogIndex"},
	PrevTerm:      {Number, "prevLogTerm prevlogepoch prevepoch"},
	Count:         {Number, "entryCount count nentries numentries entriescount entrieslen numrecords"},
	Match:         {Number, "matchIndex"},
	Index:         {Number, "index"},
	Offset:        {Nothing, "offset"},
	FirstIndex:    {Number, "fromIndex firstindex startindex baseoffset fromoffset truncatedfromindex"},
	EntryTerm:     {Number, "entryTerm entryepoch recordepoch eterm logterm"},
	SnapshotIndex: {Number, "lastIncludedIndex"},
	SnapshotTerm:  {Number, "lastIncludedTerm"},
	New:           {Nothing, "new upto toindex newindex through"},

	Granted:  {Flag, "voteGranted"},
	Success:  {Flag, "success ok result outcome decision"},
	Rejected: {Flag, "rejected reject denied"},
	PreVote:  {Flag, "preVote"},
	IsVoter:  {Flag, "isVoter"},

	Error: {Presence, "error err exception"},
	Seed:  {Presence, "seed"},
	Decoration: {Nothing, `ignore seq level lvl severity caller logger pid hostname reason note
		tracecheck profile wholerun complete everymessage`},
}

// Holds returns the kind of value that a key holds.
func (k Key) Holds() Kind { return keys[k].holds }

// InMessage returns the spellings of a field of Figure 2 within a message, in lower case, the most certain first.
func InMessage(k Key) []string { return strings.Fields(inMessage[k]) }

// String returns the name of a key, as a mapping has it.
func (k Key) String() string {
	name, _, _ := strings.Cut(keys[k].spellings, " ")
	return name
}

var bySpelling = sync.OnceValue(func() map[string]Key {
	all := make(map[string]Key)
	add := func(k Key, spellings string) {
		for spelling := range strings.FieldsSeq(strings.ToLower(spellings)) {
			all[spelling] = cmp.Or(all[spelling], k)
		}
	}
	for k := range NumKeys {
		add(k, keys[k].spellings)
	}
	for k := range NumKeys {
		add(k, inMessage[k])
	}
	return all
})

// Simple returns a name in lower case, with only its letters and digits.
func Simple(name string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}

// KeyOf returns what a name stands for, in any letter case.
func KeyOf(name string) Key {
	name = strings.ReplaceAll(Simple(name), "idx", "index")
	if k := bySpelling()[name]; k != NoKey || len(name) < len("mentries") {
		return k
	}
	return bySpelling()[strings.TrimPrefix(name, "m")] // raft.tla has mprevLogIndex
}

// related gives [Meant] a second key to suggest, for a format that lacks the first: one without "id" may have "server".
var related = map[Key]Key{ID: Server, Length: LastIndex, Index: LastIndex, Offset: Index, Tag: Action, Rejected: Success, Term: OwnTerm}

// Meant returns the known name that means the same as name, or "". It serves hints of the form "did you mean ...?".
func Meant(name string, known []string) string {
	k := KeyOf(name)
	for _, meant := range []Key{k, related[k]} {
		if slices.Contains(known, meant.String()) {
			return meant.String()
		}
	}
	return ""
}

var roles = map[string]spec.Role{
	"follower": spec.Follower, "f": spec.Follower, "observer": spec.Follower, "learner": spec.Follower,
	"unattached": spec.Follower, "voted": spec.Follower, "resigned": spec.Follower,
	"precandidate": spec.PreCandidate, "prospective": spec.PreCandidate,
	"candidate": spec.Candidate, "c": spec.Candidate, "leader": spec.Leader, "l": spec.Leader,
}

// RoleOf reads a role, also as in "NodeRole.LEADER" or "StateLeader".
func RoleOf(name string) spec.Role {
	name = Simple(name[strings.LastIndexAny(name, ".:")+1:])
	return roles[strings.TrimSuffix(strings.TrimPrefix(name, "state"), "state")]
}
