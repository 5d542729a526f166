package limit

// Clocks.
const (
	// ClockSlack is how long before the first line of an incident its consequences may be logged. Clocks differ a little,
	// and some lines have only whole seconds.
	ClockSlack = 3 * Second / 2

	// ErrorMargin is how many times the error of their clocks two lines must lie apart, for their order to prove something.
	ErrorMargin = 2

	// MinProofGap is the least such distance. A server may log a shared event an election timeout later than another.
	MinProofGap = 5 * Second
)

// Processes.
const (
	// MinRest is the shortest silence that matters: it may separate two processes. Whoever passes over the lines of a
	// log must deliver them closer together than this.
	MinRest = Second / 2

	// MinSilence is the shortest silence that is kept, because it may be a pause.
	MinSilence = 3 * Second / 2

	// Waking is how long a server takes to do what is overdue after a pause.
	Waking = Second

	// Preamble is how long a new process takes to find its peers.
	Preamble = 2 * Second

	// LateRaft is how long a process must run without its Raft, for that to be an incident.
	LateRaft = 10 * Second

	// Starting is how long a process may take from its first line until Raft says that it starts.
	Starting = 30 * Second

	// Shutdown is how long a process may take from its shutdown message to its last line.
	Shutdown = 30 * Second

	// RequestTimeout is a little less than a leader of hashicorp/raft waits for an answer. It counts that time-out as a contact.
	RequestTimeout = 9 * Second

	// Joining is how long a new member may take until the others reach it.
	Joining = Minute

	// SlowWrite is the election timeout of etcd. A follower that takes as long for a write answers its leader too late.
	SlowWrite = Second

	// Looping is how far back the crashes of a loop may lie. Kubernetes waits up to five minutes before each start.
	Looping = 20 * Minute

	// StaleLine is the age at which the last line of a process no longer says when it ended.
	StaleLine = 5 * Minute
)

// Contact between servers.
const (
	// Round is the shortest time between two campaigns of a server.
	Round = Second * 9 / 10

	// Overlooked is how long a leader that runs and is connected may take to notice that it was replaced.
	Overlooked = 2 * Second

	// Settling is how long after the end of an incident its consequences may still be logged.
	Settling = 6 * Second

	// Retrying is how soon a failed connection is tried again.
	Retrying = 10 * Second

	// Quiet is how long complaints about one fault may pause. Many systems wait 10 s for an answer.
	Quiet = 12 * Second

	// Backoff is how long a leader may wait before it tries a follower again, and for its answer.
	Backoff = 2 * Quiet

	// Probing is how long a server of etcd may wait before its probes first log that it does not reach a peer.
	Probing = 35 * Second

	// CatchingUp is how long a new leader may take to find where the log of a follower ends.
	CatchingUp = Minute
)

// Repeated lines.
const (
	// Burst is how close together lines are that report one failure, as those about several connections to one peer.
	Burst = Second / 10

	// Stuck is how long a server must apply nothing, for that to be worth a remark.
	Stuck = 10 * Second

	// Patience is how long a live watch holds back an incident whose kind may still change.
	Patience = 30 * Second

	// Stalling is how long a server of NATS may take to repeat that a group has no quorum. It does so every 20 s.
	Stalling = Minute

	// StormPause is the longest time between two elections of a storm.
	StormPause = Minute

	// Detailed is for how long repeated lines are kept second by second. After that they are one run.
	Detailed = 2 * Minute

	// Recurring is the silence after which the same trouble is a new one. Much of it is logged only every few minutes.
	Recurring = 10 * Minute
)
