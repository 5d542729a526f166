package find

// finder finds one kind of incident, or adds to those that earlier finders have opened.
type finder struct {
	name string
	doc  string // what it finds, in one sentence
	run  func(*analysis)

	needsClocks bool // it compares the times of different logs, so skewed clocks rule it out
}

// finders run in this order, from the certain to the vague: what a server's own log says, then what happened to the whole
// cluster, then links, pauses and partitions. Each incident explains some complaints, and only the rest can show another one.
var finders = []finder{
	{
		name: "second starts",
		doc:  "A process found its port taken by an earlier one, which ran on.",
		run:  eachServer((*analysis).secondStarts),
	},
	{
		name: "generations",
		doc:  "A cluster was forced, or restored from a snapshot.",
		run:  (*analysis).generations,
	},
	{
		name: "endings",
		doc:  "A process was told to stop, ended with an error, or vanished.",
		run:  eachServer((*analysis).endings),
	},
	{
		name: "returns",
		doc:  "Other logs show a server back, although its own log has ended.",
		run:  eachServer((*analysis).returns),
	},
	{
		name: "suspensions",
		doc:  "A process ran while its Raft did not.",
		run:  eachServer((*analysis).suspensions),
	},
	{
		name: "accidents",
		doc:  "A server started with less data than it had.",
		run:  eachServer((*analysis).accidents),
	},
	{
		name: "new ids",
		doc:  "A server came back under another id, or in another cluster.",
		run:  eachServer((*analysis).newIDs),
	},
	{
		name: "rollbacks",
		doc:  "A server says that it undid writes of clients.",
		run:  eachServer((*analysis).rollbacks),
	},
	{
		name: "removals",
		doc:  "A server was taken out of the cluster.",
		run:  eachServer((*analysis).removals),
	},
	{
		name: "founders",
		doc:  "A server led a cluster of its own before it was added to this one.",
		run:  eachServer((*analysis).founder),
	},
	{
		name: "slow disks",
		doc:  "A server says that it waited for its disk.",
		run:  eachServer((*analysis).slowDisks),
	},
	{
		name: "relapses in a new group",
		doc:  "After a leader was wiped, servers with new ids won a term that was over.",
		run:  (*analysis).relapseInNewGroup,
	},
	{
		name: "wipes after a relapse",
		doc:  "A wiped server has no majority to catch up from, because the cluster began anew.",
		run:  (*analysis).afterRelapse,
	},
	{
		name: "emptied together",
		doc:  "Most servers were without their data at the same time.",
		run:  (*analysis).emptiedTogether,
	},
	{
		name: "replaced cluster",
		doc:  "Empty servers began a cluster in the place of the old one.",
		run:  (*analysis).replacedCluster,
	},
	{
		name: "merged clusters",
		doc:  "A server was added to one cluster while it led another.",
		run:  (*analysis).mergedClusters,
	},
	{
		name: "foreign logs",
		doc:  "A new member dropped entries that it had from another cluster.",
		run:  (*analysis).foreignLog,
	},
	{
		name:        "links",
		doc:         "One link or all links failed, while the servers ran.",
		run:         (*analysis).links,
		needsClocks: true,
	},
	{
		name:        "successions",
		doc:         "A leader was replaced without noticing it, which counts as a complaint for the next finders.",
		run:         (*analysis).successions,
		needsClocks: true,
	},
	{
		name:        "pauses",
		doc:         "A server stood still, and went on without a start.",
		run:         eachServer((*analysis).pauses),
		needsClocks: true,
	},
	{
		name:        "partitions",
		doc:         "A server kept running, and lost the others as they lost it.",
		run:         eachServer((*analysis).partitions),
		needsClocks: true,
	},
	{
		name:        "unreached",
		doc:         "Others could not reach a server, and no line says why.",
		run:         eachServer((*analysis).unreached),
		needsClocks: true,
	},
	{
		name:        "absent newcomers",
		doc:         "A member was added and never answered, and a leader then lost its majority.",
		run:         (*analysis).absentNewcomers,
		needsClocks: true,
	},
	{
		name: "settings",
		doc:  "An error of a server names one of its settings.",
		run:  eachServer((*analysis).settings),
	},
	{
		name: "tolls",
		doc:  "Committed entries were lost by an accident, or it has changed nothing for the other servers.",
		run:  (*analysis).findLostEntries,
	},
}

// eachServer makes a finder for the cluster out of one for a single server.
func eachServer(find func(*analysis, *server)) func(*analysis) {
	return func(q *analysis) {
		for _, s := range q.servers {
			find(q, s)
		}
	}
}
