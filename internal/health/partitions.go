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

// withPartitionSteps joins the next step for the quorum, which may be empty, and the plan for the partitions.
func (a *Assessment) withPartitionSteps(forQuorum string) string {
	switch {
	case a.Census == nil:
		return forQuorum
	case forQuorum == "":
		return census.Text(a.Census.Steps)
	case a.Leader.Leader == "" || a.Spare < 0:
		return census.Text(slices.Concat([]string{forQuorum}, a.Census.Steps))
	}
	return census.Text(slices.Concat(a.Census.Steps, []string{forQuorum}))
}

// subject returns what the word of the health is about. A quorum that works says nothing of the partitions that it manages.
func (h *Health) subject() string {
	if a := h.Weakest(); a.Census == nil && a.System.HasPartitions() {
		return "The quorum"
	}
	return "The cluster"
}
