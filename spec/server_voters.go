package spec

// This file has the configuration of a server, and the lines and entries that it comes from. Configuration 0 is unknown.

// voters holds the configurations by which a server counts majorities.
type voters struct {
	configs  [2]ConfigID // those that may be in force, at beforeLine and onLine
	shownAt  Ref         // the last line that showed configs[onLine]
	since    Mark        // the first line that showed it
	previous ConfigID    // the configuration before it

	// index is the entry that brought configs[onLine], or the end of the log when a line showed that configuration.
	// With ConfigOnApply it is a lower bound. It is 0 if unknown.
	index uint64
	run   RunID // the term of that entry, as a [Run]; 0 if unknown

	lastChange    configEntry // the last entry that it wrote and that changes the voters
	appliedAt     Ref         // the line where it applied a configuration that is not shown yet; otherwise 0
	base          founding    // its configuration before the known entries; see config_from_log.go
	unexplained   Mark        // the line that showed configs[onLine] while its log was uncertain; see [Machine.claimDeferredConfig]
	observerSince Ref         // the line that made it an observer; 0 for a voter
	observerEnd   uint64      // where its log ends on that line
}

// The indexes of voters.configs. The two differ only while a line that changes the configuration is replayed.
const (
	beforeLine = iota
	onLine
)

// countBy sets the configurations of which a majority is enough on this line.
func (v *voters) countBy(before, after ConfigID) { v.configs = [2]ConfigID{before, after} }

// switchTo puts a configuration in force. The one before it still counts until endStep.
func (v *voters) switchTo(c ConfigID) { v.configs[onLine] = c }
func (v *voters) endStep()            { v.configs[beforeLine] = v.configs[onLine] }

// leave records the line that replaces the configuration.
func (v *voters) leave(by Mark) { v.since, v.previous = by, v.configs[onLine] }

// show takes a configuration that a line shows in force.
func (v *voters) show(c ConfigID, at Ref) { v.configs[onLine], v.shownAt, v.appliedAt = c, at, 0 }

// write takes the configuration of an entry that a line shows being written.
func (v *voters) write(c ConfigID, entry Tip, at Ref) {
	v.configs[onLine], v.shownAt = c, at
	v.placeAt(entry)
}

// follow takes the configuration of a known entry that is now the last one in the log.
func (v *voters) follow(e *configEntry) {
	v.configs[onLine], v.since = e.config, Mark{e.ref, deedOf(&Action{Server: e.by})}
	v.placeAt(e.tip)
}

// placeAt and placeAtIndex record where in the log the configuration comes from.
func (v *voters) placeAt(entry Tip)         { v.index, v.run = entry.Index, entry.Run }
func (v *voters) placeAtIndex(index uint64) { v.index = index }

func (v *voters) noteChange(e configEntry) { v.lastChange = e }

// apply takes a line that applies a configuration, which only the next line shows.
func (v *voters) apply(at Ref) { v.appliedAt = at }

// loseTrack notes that the log has changed, and may now have any configuration.
func (v *voters) loseTrack() { v.configs[onLine], v.index = 0, 0 }

// restart leaves the configuration to what the server reads back.
func (v *voters) restart() { v.configs, v.index = [2]ConfigID{}, 0 }

// forget is for missing lines.
func (v *voters) forget() {
	v.restart()
	v.dropBase()
	v.stopWaiting()
}

// restOn lets the present configuration stand for a log up to an entry. It runs for nearly every line of etcd's raft, where copying a
// whole struct would stall the processor.
func (v *voters) restOn(prefix Tip, by Mark) {
	v.base.tip, v.base.config, v.base.by = prefix, v.configs[onLine], by
}

// dropBase takes that back.
func (v *voters) dropBase() { v.base = founding{} }

// waitForLog keeps the line of a configuration that can be checked only once a line shows the log.
func (v *voters) waitForLog(by Mark) { v.unexplained = by }
func (v *voters) stopWaiting()       { v.unexplained = Mark{} }

// changeSuffrage makes the server an observer or a voter.
func (v *voters) changeSuffrage(change Suffrage, at Ref, logEnd uint64) {
	v.observerSince, v.observerEnd = 0, logEnd
	if change == BecomesObserver {
		v.observerSince = at
	}
}

// votersInUse is the configuration in the last recorded state of a server; see states_config.go.
type votersInUse struct {
	config     ConfigID // 0 if unknown
	upTo       uint64   // see [Machine.inUseUpTo]
	lasting    Tip      // see [Machine.lastingLog]
	hasChanged bool     // it has had other voters since its last start
	wereTold   bool     // these have come from the group, and not from whoever started the server
	isJoining  bool     // it was started with other voters than the group, and has not shown the voters of its log since
	lags       bool     // its log has a later configuration
}

func (u *votersInUse) forget() { *u = votersInUse{isJoining: u.isJoining, lags: u.lags} }

// start begins a process. isJoining says that its voters come from whoever has started it.
func (u *votersInUse) start(isJoining bool) { u.hasChanged, u.upTo, u.isJoining = false, 0, isJoining }

// change notes new voters. At a start they count as told only if the group has committed them.
func (u *votersInUse) change(atStart, areCommitted bool) {
	u.hasChanged, u.wereTold = !atStart, !atStart || areCommitted
}

// compareWithLog takes whether the voters are those that the log gives the server. It has joined once they are.
func (u *votersInUse) compareWithLog(areDue Truth, lags bool) {
	u.isJoining, u.lags = u.isJoining && areDue != Holds, lags
}

// keep remembers a state for the comparison with the next one.
func (u *votersInUse) keep(c ConfigID, upTo uint64, lasting Tip) {
	u.config, u.upTo, u.lasting = c, upTo, lasting
}
