package health

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file adds Kafka's partitions to the health of the quorum that manages them. Package census says how they stand.

// Census returns how the partitions stand, or nil if the evidence does not show any. h may be nil.
func (h *Health) Census() *census.Census {
	if h == nil {
		return nil
	}
	return h.Groups[0].Census
}

// judgePartitions lowers the word of a quorum to that of its partitions. It changes no count of voters.
func (a *Assessment) judgePartitions() {
	if !a.takesChanges() {
		a.Census = census.WithoutQuorum(a.Census)
	}
	switch {
	case a.Guesses != nil:
	case a.Census.IsDown():
		a.Word = Down
	case a.Census.IsImpaired() && a.takesChanges():
		a.Word = Degraded
	}
}

// takesChanges reports whether the quorum has a leader, without which no broker is unfenced and no partition gets a leader.
func (a *Assessment) takesChanges() bool { return a.Word != Down && a.Leader.Leader != "" }

// partitionClauses returns what is wrong with the partitions and brokers, the worst first.
func (a *Assessment) partitionClauses() []string {
	return slices.Concat(a.Census.Counts(), lists.Map(a.Census.Causes(), census.Capitalised))
}

// withPartitionSteps joins the next step for the quorum, which may be empty, and those for the partitions.
func (a *Assessment) withPartitionSteps(forQuorum string) string {
	var own []string
	if forQuorum != "" {
		own = []string{forQuorum}
	}
	switch {
	case a.Census == nil && a.mayNeedStarts() && a.System.HasPartitions():
		return census.Text(slices.Concat([]string{census.OnlyDisksTell}, own))
	case a.Census == nil:
		return forQuorum
	}
	return census.Text(slices.Concat(a.Census.Steps, own))
}

// mayNeedStarts reports whether the quorum may be out of service.
func (a *Assessment) mayNeedStarts() bool {
	if !a.takesChanges() && a.voters(Absent) != nil { // the logs of the others would show no crash
		return true
	}
	return a.Word == Down || a.Outage != nil || a.hasNoLeader()
}

// writesResume returns a sentence about whose return ends an outage, to follow another. For Kafka, that return may truncate records.
func (a *Assessment) writesResume(once string) string {
	if a.System.HasPartitions() {
		return ""
	}
	return ". Writes resume once " + once
}

// subject returns what the word of the health is about. A quorum that works says nothing of the partitions that it manages.
func (h *Health) subject() string {
	if a := h.Weakest(); a.Census == nil && a.System.HasPartitions() {
		return "The quorum"
	}
	return "The cluster"
}
