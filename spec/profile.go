package spec

// This file lists the ways in which a correct implementation may differ from the paper. Names in parentheses are libraries that
// do so, such as Microsoft's CCF. Ids such as C16 are rules; see the rules_ files.

// Profile says where an implementation differs from the letter of the paper. An adapter chooses one; the machine never
// asks which adapter it was. The zero Profile is Raft as the paper has it.
//
// Each switch is one of three things. Notation says how a trace is written, and weakens no guard. A variant is a constant
// of Core.tla, which is proved for both of its values. An assumption is named in the report of a trace that needs it.
// The table in docs/trace-format.md says which is which.
type Profile struct {
	Name string

	// SelfVoteOnTimeout: Timeout grants the candidate its own vote at once.
	// raft.tla sets votedFor to Nil and lets the candidate message itself.
	SelfVoteOnTimeout bool

	// SelfAck: a leader counts its own log towards a commit only as far as it
	// has acknowledged it to itself with a message that the trace shows.
	SelfAck bool

	// ConfigOnApply: a configuration is in force when it is applied. Otherwise
	// it is in force as soon as it is in the server's log (Raft §6).
	ConfigOnApply bool

	// UncheckedConfigs: configurations may change by more than one server at a
	// time, since each active one has to agree (CCF).
	UncheckedConfigs bool

	// SignedCommits: only an entry of kind Signature may end a commit, and votes
	// compare the last such entry instead of the last entry (CCF).
	SignedCommits bool

	// BootstrapTerm is the highest term whose entries may be in a log without a
	// leader ever having appended them: 1 for etcd and hashicorp, whose
	// bootstrap writes the initial configuration into every log.
	BootstrapTerm uint64

	// AppliesCommandsOnly: no-op and configuration entries are never shown as
	// applied, so that applied indexes may skip any entry but a known command.
	AppliesCommandsOnly bool

	// MatchAsLastSaid: matchIndex is what the last answer said, even if an older
	// one comes late and says less. raft.tla to the letter.
	MatchAsLastSaid bool

	// SendsAfterStepDown: a leader or candidate builds a request, and a separate task may send it after the role has
	// changed. For Raft, that is only a delayed message, if it has nothing that the server learnt later (C16).
	SendsAfterStepDown bool

	// AsksBeforeVoting: a candidate may ask for votes before its term and its own vote are on stable storage (etcd with
	// asynchronous storage). Voters rely on the request, so V17 and V18 check an election after a crash.
	AsksBeforeVoting bool

	// CountsByFormerConfig: a leader may use the previous configuration to commit entries, up to and including the entry
	// of the new one. Separate tasks count acknowledgements, and they learn of a new configuration late. This is safe
	// because majorities of consecutive configurations overlap (hashicorp).
	CountsByFormerConfig bool

	// RolesAnnounced: a term and a role change only on a line that says so, and so
	// does the commit index of a leader (etcd, CCF). With ConfigOnApply a
	// configuration changes right after the line that applies it.
	RolesAnnounced bool

	// VoteAnswersUnsent: vote answers and TimeoutNow are logged when they arrive, but not when they are sent (CCF).
	VoteAnswersUnsent bool

	// ReplyInRequestTerm: the refusal of a message of an older term carries that
	// term instead of the server's own.
	ReplyInRequestTerm bool

	// WholeRequests: a follower takes all entries of a request in one step, so that no
	// line shows its log between removing and appending (etcd).
	WholeRequests bool

	// CommitsPastRequest: a follower commits up to leaderCommit if its log is that long, even if the request ends earlier
	// (hashicorp). The entries must still be the leader's.
	CommitsPastRequest bool

	// BareHeartbeats: a heartbeat carries no commit index, and may be answered beside the main loop (hashicorp).
	BareHeartbeats bool

	// CommitMayFall: a follower takes its commit index from each request, so a late request may lower it. raft.tla does
	// that, and so does step 5 of Figure 2 if the request ends before the commit index. In raft.tla a late answer also
	// lowers a leader's matchIndex, and then its commit index.
	CommitMayFall bool

	// StoresTermFirst limits AsksBeforeVoting to the vote: the term is stored before a request leaves (hashicorp).
	StoresTermFirst bool
}

// ProfileKey is a field of [Profile] that is true or false.
type ProfileKey struct {
	Name  string // in the header of a trace
	Field func(*Profile) *bool

	// IfTrue and IfFalse say what is no longer checked with that value. They are empty if the value only makes the
	// check stricter.
	IfTrue, IfFalse string
}

// ProfileKeys lists all such fields.
var ProfileKeys = []ProfileKey{
	{Name: "selfVoteOnTimeout", Field: func(p *Profile) *bool { return &p.SelfVoteOnTimeout },
		IfFalse: "a candidate may vote for another server"},
	{Name: "selfAck", Field: func(p *Profile) *bool { return &p.SelfAck },
		IfFalse: "a leader may count its own entries without a line that shows them stored"},
	{Name: "configOnApply", Field: func(p *Profile) *bool { return &p.ConfigOnApply },
		IfTrue:  "M01 and M02 no longer check when a leader proposes a change",
		IfFalse: "a server may use a configuration before its entry is committed"},
	{Name: "uncheckedConfigs", Field: func(p *Profile) *bool { return &p.UncheckedConfigs },
		IfTrue: "M01 to M03 no longer check changes of the configuration"},
	{Name: "signedCommits", Field: func(p *Profile) *bool { return &p.SignedCommits },
		IfTrue: "a follower may drop the entries after its last signature, and they do not count in elections"},
	{Name: "appliesCommandsOnly", Field: func(p *Profile) *bool { return &p.AppliesCommandsOnly },
		IfTrue: "a state machine may skip entries that are not shown to be commands"},
	{Name: "matchAsLastSaid", Field: func(p *Profile) *bool { return &p.MatchAsLastSaid },
		IfTrue: "a leader may forget what a follower has acknowledged"},
	{Name: "rolesAnnounced", Field: func(p *Profile) *bool { return &p.RolesAnnounced },
		IfFalse: "a term or a role may change without a line"},
	{Name: "voteAnswersUnsent", Field: func(p *Profile) *bool { return &p.VoteAnswersUnsent },
		IfTrue: "a vote may arrive that nobody has sent"},
	{Name: "sendsAfterStepDown", Field: func(p *Profile) *bool { return &p.SendsAfterStepDown },
		IfTrue: "a former leader or candidate may go on sending requests of its term"},
	{Name: "asksBeforeVoting", Field: func(p *Profile) *bool { return &p.AsksBeforeVoting },
		IfTrue: "a restart may take a candidate's term and its own vote"},
	{Name: "countsByFormerConfig", Field: func(p *Profile) *bool { return &p.CountsByFormerConfig },
		IfTrue: "a leader may commit a new configuration with a majority of the old one"},
	{Name: "wholeRequests", Field: func(p *Profile) *bool { return &p.WholeRequests },
		IfFalse: "a follower may store only a part of a request"},
	{Name: "commitsPastRequest", Field: func(p *Profile) *bool { return &p.CommitsPastRequest },
		IfTrue: "a follower that commits beyond the end of a request is found only if its entries differ from the leader's"},
	{Name: "bareHeartbeats", Field: func(p *Profile) *bool { return &p.BareHeartbeats },
		IfFalse: "a heartbeat without leaderCommit explains any commit index"},
	{Name: "replyInRequestTerm", Field: func(p *Profile) *bool { return &p.ReplyInRequestTerm },
		IfTrue: "a rejection may have an older term than its sender"},
	{Name: "commitMayFall", Field: func(p *Profile) *bool { return &p.CommitMayFall },
		IfTrue: "a late request may lower a follower's commit index"},
	{Name: "storesTermFirst", Field: func(p *Profile) *bool { return &p.StoresTermFirst }},
}
