package story

// These are all the limits of time that the story assumes. They fit the default timeouts of the systems in the lab.

// Clocks.
const (
	// clockSlack is how long before the first line of an incident its consequences may be logged. Clocks differ a little,
	// and some lines have only whole seconds.
	clockSlack = 3 * second / 2

	// errorMargin is how many times the error of their clocks two lines must lie apart, for their order to prove something.
	errorMargin = 2

	// minProofGap is the least such distance. A server may log a shared event an election timeout later than another.
	minProofGap = 5 * second
)

// Processes.
const (
	// minRest is the shortest silence that matters: it may separate two processes. Whoever passes over the lines of a
	// log must deliver them closer together than this.
	minRest = second / 2

	// minSilence is the shortest silence that is kept, because it may be a pause.
	minSilence = 3 * second / 2

	// waking is how long a server takes to do what is overdue after a pause.
	waking = second

	// preamble is how long a new process takes to find its peers.
	preamble = 2 * second

	// lateRaft is how long a process must run without its Raft, for that to be an incident.
	lateRaft = 10 * second

	// starting is how long a process may take from its first line until Raft says that it starts.
	starting = 30 * second

	// shutdown is how long a process may take from its shutdown message to its last line.
	shutdown = 30 * second

	// requestTimeout is a little less than a leader of hashicorp/raft waits for an answer. It counts that time-out as a contact.
	requestTimeout = 9 * second

	// joining is how long a new member may take until the others reach it.
	joining = minute

	// staleLine is the age at which the last line of a process no longer says when it ended.
	staleLine = 5 * minute
)

// Contact between servers.
const (
	// round is the shortest time between two campaigns of a server.
	round = second * 9 / 10

	// overlooked is how long a leader that runs and is connected may take to notice that it was replaced.
	overlooked = 2 * second

	// settling is how long after the end of an incident its consequences may still be logged.
	settling = 6 * second

	// retrying is how soon a failed connection is tried again.
	retrying = 10 * second

	// quiet is how long complaints about one fault may pause. Many systems wait 10 s for an answer.
	quiet = 12 * second

	// catchingUp is how long a new leader may take to find where the log of a follower ends.
	catchingUp = minute
)

// Repeated lines.
const (
	// stuck is how long a server must apply nothing, for that to be worth a remark.
	stuck = 10 * second

	// patience is how long a live watch holds back an incident whose kind may still change.
	patience = 30 * second

	// stormPause is the longest time between two elections of a storm.
	stormPause = minute

	// detailed is for how long repeated lines are kept second by second. After that they are one run.
	detailed = 2 * minute

	// recurring is the silence after which the same trouble is a new one. Much of it is logged only every few minutes.
	recurring = 10 * minute
)
