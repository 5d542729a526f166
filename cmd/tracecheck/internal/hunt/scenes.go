package hunt

// scenes are all that there are. Most follow the column "how to cause it" of docs/situations.md.
var scenes = []*scene{
	{"rivals", []string{"second-candidate", "rival-candidates", "candidate-after-leader", "candidate-meets-leader"}, nil, rivals},
	{"rivals-and-restart", []string{"second-candidate-after-restart", "restart-after-vote"}, durable, rivalsAndRestart},
	{"repeated-vote", []string{"repeated-vote"}, func(r *run) bool { return len(r.names) > 3 && !r.Ordered }, repeatedVote},
	{"outdated-candidate", []string{"outdated-candidate", "candidate-lacks-commit", "one-vote-short", "log-gap"}, nil, outdatedCandidate},
	{"longer-older-log", []string{"longer-older-log", "deposed-with-uncommitted"}, nil, longerOlderLog},

	{"stale-leader", []string{"stale-leader", "leader-steps-down", "overwritten-by-batch", "campaign-after-overwrite"}, nil, staleLeader},
	{"paused-leader", []string{"leader-brings-term"}, nil, pausedLeader},
	{"prev-conflict", []string{"prev-conflict", "conflict-overwritten"}, nil, prevConflict},
	{"figure-8", []string{"figure-8", "inherits-uncommitted"}, nil, figure8},
	{"commit-over-stale-entries", []string{"commit-over-stale-entries"}, nil, commitOverStaleEntries},
	{"acknowledged-stale-entries", nil, nil, acknowledgedStaleEntries},
	{"wake-to-heartbeat", nil, nil, wakeToHeartbeat},
	{"deposed-while-retrying", nil, nil, deposedWhileRetrying},
	{"read-at-new-leader", nil, nil, readAtNewLeader},

	{"restart-under-load", nil, durable, restartUnderLoad},
	{"restart-without-vote", nil, durable, restartWithoutVote},
	{"swift-successor", nil, durable, swiftSuccessor},
	{"restart-all", []string{"restart-with-entries", "restart-after-acknowledgement", "campaign-after-restart"}, durable, restartAll},

	{"snapshot", []string{"snapshot-overtakes-log", "campaign-from-snapshot"}, mayCompact, campaignFromSnapshot},
	{"snapshot-over-conflict", []string{"snapshot-over-conflict"}, compacts, snapshotOverConflict},

	{"late-to-candidate", []string{"late-vote", "second-campaign", "stale-vote-request"}, nil, lateToCandidate},
	{"late-to-loser", []string{"vote-after-step-down"}, nil, lateToLoser},
	{"late-to-leader", []string{"late-acknowledgement", "acknowledgements-out-of-order"}, nil, lateToLeader},
	{"late-to-reelected", nil, nil, lateToReelected},
	{"late-to-follower", []string{"late-request", "campaign-after-late-request", "older-commit"}, func(r *run) bool { return !r.Ordered }, lateToFollower},
	{"late-after-snapshot", []string{"stale-snapshot", "restart-from-snapshot"}, compacts, lateAfterSnapshot},
	{"late-from-old-leader", []string{"snapshot-of-old-leader"}, compacts, lateFromOldLeader},
}
