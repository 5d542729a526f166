package find

import (
	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Step is what to do next. Of Repair, Stated and Task, the first that is set counts.
type Step struct {
	Repair spec.Repair // see [Step.Mend]
	Stated string      // the step that the message of a line brings with it
	Task   Task

	Voters uint64           // how many are left, after a removal
	About  []*record.Moment // the trouble of one server that calls for it; nil for an incident

	basis assume.Basis // of the repair
	proof []spec.Ref   // the lines that prove its fault; nil if that is only suspected
}

func (s Step) isSet() bool { return s.Repair != spec.NoRepair || s.Stated != "" || s.Task != NoTask }

// Mend looks up the advice for the repair of a step. server is what the advice is to call the server.
func (s Step) Mend(server string, system advice.System) advice.Step {
	if s.proof == nil {
		return advice.For(advice.Suspect(s.Repair, server), system)
	}
	return advice.For(advice.Confirm(s.Repair, server, s.basis, s.proof...), system)
}

// Task is a next step that only looks, or makes a copy.
type Task uint8

// The tasks.
const (
	NoTask Task = iota

	// After an accident.

	WhyDataWasGone
	WhyRepaired
	FindOldData
	CompareIDs
	CopyAllNow
	CheckWhatIsStored
	CopyBothClusters
	CopyOldMembers
	WhichCluster
	WhichServers
	CompareMembers
	AgeOfSnapshot
	WhyRestoredAlone
	KeepSnapshots
	KeepRolledBack
	WhyBootstrap
	FindFormerID

	// About a process.

	WhoStoppedIt
	WhyCrashed
	WhyKilled
	WhyEnded
	AskSupervisor
	GetEarlierLog
	MendError
	WhyPaused
	WhyPausedOrCutOff
	Unseal
	WhyNoRaft
	WhySuspended
	MeasureDisk

	// About members and settings.

	CountVoters
	WhyRemoved
	MindVoters
	CheckReturn
	CompareID
	RejoinEmpty
	FindNewcomer
	CheckName
	CheckCertificates
	FindListener
	CompareClusterIDs
	CheckVoters
	CompareSettings

	// About a server that others miss.

	CompareAddress
	WhyRefused
	WhyNoRoute
	WhyClosed
	FirewallOrFreeze
	GetItsLog
	PauseOrNetwork
	CheckNetwork
	CheckFirewall
	CheckLink
	CheckAllLinks

	// About trouble that no incident explains.

	CheckLostPeer
	WhyPeersRefused
	WhyNoRouteToPeers
	WhyPeersPaused
	WhetherPeersRan
	WhetherPeerRan
	WhyMajorityLost
	WhetherMajorityRan
	WhyLeaderUnheard
	WhyNoneElected
	WhyOverdue
	WhyBehind
	ReadBeforeTrouble
	ReadBeforeStorm

	Tasks // how many there are
)

// settingTasks has the task for each cause that names a setting.
var settingTasks = map[spec.Cause]Task{
	spec.UnknownHost: CheckName, spec.BadTLS: CheckCertificates, spec.PortInUse: FindListener,
	spec.OtherCluster: CompareClusterIDs, spec.WithoutVoters: CheckVoters,
}
