package spec

// This file defines what the machine knows of one server. The first fields are the variables of Raft's Figure 2. The others say
// what it may have received, and which lines showed what.

// Several fields bound the commit index. Take a follower that has shown commit index 5, and then receives entries up to 7 with
// leaderCommit 9:
//
//   - commit is the variable itself: 5 to 7.
//   - commitLimit is what received messages allow: 7. It is kept apart, since the server may act on them after commit was narrowed.
//   - commitBeforeRestart becomes 7 if it restarts now. The commit index may then be 0, while the state machine still has entry 7.
//   - shownCommit only keeps the same commit from becoming a fact twice.
//   - highestCommit and formerCommit say how long its log must stay; see infer_log_length.go.

// server holds the possible values of one server's variables. A line narrows them to what it shows. A message, or a
// stretch where lines may be missing, widens them. [Machine.Validate] says how the fields relate.
type server struct {
	id   ID
	gaps uint32 // [Machine.gaps] when it was last looked at

	// The variables of raft.tla.
	term    Range // currentTerm
	commit  Range // commitIndex
	applied Range // lastApplied
	vote    Votes // in its current term
	roles   Roles // those it may have now, such as Leader or Follower
	role    Role  // the role last shown
	rolesBy Mark  // the line that showed it
	logs    Logs

	// configs are the configurations that may be in force, at beforeLine and onLine. 0 is any.
	configs     [2]ConfigID
	configAt    Ref      // the last line that showed configs[onLine]
	configSince Mark     // the first line that showed it
	configWas   ConfigID // the configuration before it
	// configIndex is the entry that brought configs[onLine], or the end of the log when a line showed that configuration.
	// With ConfigOnApply it is a lower bound. It is 0 if unknown.
	configIndex       uint64
	configRun         RunID       // the term of that entry, as a [Run]; 0 if unknown
	lastConfigEntry   configEntry // the last entry that it wrote and that changes the voters
	configAppliedAt   Ref         // the line where it applied a configuration that is not shown yet; otherwise 0
	founding          founding    // its configuration before the known entries; see config_from_log.go
	unexplainedConfig Mark        // the line that showed configs[onLine] while its log was uncertain; see [Machine.checkDeferredConfig]

	answers              // in its current term
	laterAnswers answers // in a term that it may yet enter

	// Messages that it may have received and may still handle.
	leaderRequests      inbox  // from leaders
	voteRequests        inbox  // from candidates
	highestTermReceived Bound  // the highest term in those messages
	commitLimit         Bound  // the highest commit index that they allow
	commitLimitTerm     uint64 // the term of the latest leader among their senders
	formerCommitLimit   uint64 // the value of commitLimit before that leader
	commitBeforeRestart uint64 // the highest index that it may have known to be committed before its last restart
	commitFromVotes     uint64 // the highest commit index that came with a vote; see [Message.relaysCommit]

	// It may have received requests or answers that no line shows. A request can change its log, commit index and term.
	// An answer can be a vote or an acknowledgement from anybody.
	hasUnseenRequests, hasUnseenAnswers bool
	newerEntryIndex                     uint64 // the index of an entry of its term that was created after those messages; 0 if none is known

	// A snapshot in chunks has lines for its first chunk only. The other chunks and their answers carry terms, too.
	chunksReceivedTerm Bound  // the highest term in which a leader has begun to send it a snapshot
	chunksSentTerm     uint64 // the last term in which it has begun to send one; 0 if there is none

	proposals proposals // see [Machine.tracksProposals]

	logsOfferedTo []offered    // by the ID of a voter: the log that this server offered for that voter's last vote
	leaderships   []leadership // the latest, oldest first

	commitTerm    uint64 // the log of this term's leader has all that it may know to be committed; 0 if unknown
	matchedCommit uint64 // commitLimit, if no request counted beyond its end; only with [Profile.CommitsPastRequest]

	commitFall fall // only with [Profile.CommitMayFall]

	shownCommit commitment // the last commit that it has shown at a known entry
	ownCopy     ownCopy    // from where its commits needed its own copy, in the last term that it has led
	disk        disk
	snapshot    snapshot

	hasLines           bool   // it has lines in the trace
	storedTermUnknown  bool   // it has started, and no line has shown the term that it read back
	unseenLeaderTerm   uint64 // it may have led any term up to this one without a line that names the term
	wrongEntriesTerm   uint64 // the last term in which it has sent entries that contradict its log; 0 if there is none
	timeoutTerm        uint64 // the term of its last Timeout; 0 if no line has shown one
	committableIndex   uint64 // [Profile.SignedCommits]: the index of the last entry that may end a commit
	nextSignatureIndex uint64 // the index of the next signature, which it is about to append as leader; 0 if there is none
	logShownAt         Ref    // the last line that showed its log, with no step after that
	logEndTerm         uint64 // its term when a line last showed the end of its log
	restartedAt        Ref    // the last line before which a restart was assumed
	startedAt          Ref    // the line of its last restart, shown or assumed
	lastLine           Ref    // its last line before the current one

	observerSince Ref // the line that made it an observer; 0 for a voter

	highestCommit  Bound   // the highest commit index that a line has shown since its last restart
	formerCommit   Bound   // the highest that a line has shown before that restart
	countedCommit  uint64  // the highest commit index that it may have reached by counting, since it last won
	lastOfferedLog offered // the log with which it last stood for election; term 0 if no line shows that

	commitLacksTerm bool // no line has shown in which term it had highestCommit

	leaderCommit leaderCommit // only where messages are implied

	// Only in a recording of states.
	stored           State // what its last state shows of its disk; zero if nothing
	storedBy         Mark
	lastVote         ballot    // the last vote that a state has shown as stored
	candidacies      []offered // the latest, oldest first
	campaignTerms    campaignTerms
	votersInUse      votersInUse
	isJoining        bool // it was started with other voters than the group, and has not shown the voters of its log since
	configLags       bool // its last state has an earlier configuration than its log
	hasAnsweredAhead bool // a recorded RPC has shown a vote or a copy that its last state lacks

	// Only with [Group.Implied].
	candidacy     Message // the term and the log of its last election in which that log was known
	resignedTerm  uint64  // the last term that it has led, and in which it was a follower afterwards
	appendedTerm  uint64  // the last term in which a line has shown it appending as leader
	truncation    Bound   // the last cut of its log; it removed no entry before N-1, since a line may name the last entry that stays
	termlessVotes Set     // who has voted for it since its last win, on a line without a term
	owesAnswer    bool    // it has sent nothing since it received an AppendEntries
}

// The indexes of server.configs. The two differ only while a line that changes the configuration is replayed.
const (
	beforeLine = iota
	onLine
)

// config returns the latest configuration of s; 0 if it is unknown.
func (s *server) config() ConfigID { return s.configs[onLine] }

// unbound makes every state possible for s. It is used before its first line and after missing lines.
func (s *server) unbound() {
	s.term = unbounded
	s.commit = unbounded
	s.applied = unbounded
	s.commitBeforeRestart = Any
	s.roles = everyRole
	s.vote = Votes{Any: true}
	s.logs = anyLog(Mark{})
	s.configs = [2]ConfigID{}
	s.configIndex = 0
	s.founding = founding{}
	s.unexplainedConfig = Mark{}
	s.hasUnseenRequests = true
	s.hasUnseenAnswers = true
	s.storedTermUnknown = false
	s.newerEntryIndex = 0
	s.disk.logs = anyLog(Mark{})
	s.disk.showsWrites = false // a write may be among the missing lines
	s.snapshot = snapshot{covers: unbounded}
	s.proposals = proposals{}
	s.logsOfferedTo = nil
	s.lastOfferedLog = offered{}
	s.leaderships = nil
	s.ownCopy = ownCopy{}
	s.commitTerm = 0
	s.stored = State{}
	s.votersInUse = votersInUse{}
}

// become sets the role of s to one that a line shows.
func (s *server) become(r Role, by Mark) {
	s.roles = only(r)
	s.role = r
	s.rolesBy = by
}

// knownTerm is the term that s is in; Any if it is not known.
func (s *server) knownTerm() uint64 {
	if !s.term.exact() {
		return Any
	}
	return s.term.Lo.N
}

// leads reports whether s is the leader, unless it has stepped down without a line.
func (s *server) leads() bool { return s.roles&^only(Follower) == only(Leader) }

// leadsTerm reports whether s is known to be in a term, and leads it.
func (s *server) leadsTerm(term uint64) bool { return s.term.is(term) && s.leads() }

// State implements [Protocol]. It omits changes that no line has shown.
func (m *Machine) State(id ID) (c State) {
	if int(id) >= len(m.servers) {
		return c
	}
	s := m.server(id)
	if s.roles.has(s.role) {
		c.Role = s.role
		c.Has = HasRole
	}
	c.CurrentTerm = s.term.Lo.N
	c.CommitIndex = s.commit.Lo.N
	c.AppliedIndex = s.applied.Lo.N
	vote, known := s.vote.one()
	c.VotedFor = vote
	c.Config = s.config()
	c.Committable = s.committableIndex
	c.SnapshotIndex = s.snapshot.covers.Lo.N
	c.Has |= HasTerm.when(s.term.shown()) | HasCommit.when(s.commit.shown()) | HasApplied.when(s.applied.shown())
	c.Has |= HasConfig.when(c.Config != 0) | HasSnapshot.when(s.snapshot.covers.exact())
	c.Has |= HasVote.when(known || !s.vote.Any && s.vote.Of.Has(Nil)) // if it may have voted but no line has shown that, report no vote
	if l := s.logs.lastShown(); s.logs.isBounded() && l.End != Any {
		c.LastIndex = l.End
		c.LastTerm = m.lastTerm(l)
		c.Has |= HasLastIndex | HasLastTerm.when(l.isFullyKnown())
	}
	return c
}

// when returns f if it is known, and otherwise no field.
func (f StateFields) when(known bool) StateFields {
	if known {
		return f
	}
	return 0
}

// Last writes the end of the log: "9@4", or "9@?" if the term is not known.
func (c *State) Last() string { return (&Book{Group: &Group{}}).lastText(c) }
