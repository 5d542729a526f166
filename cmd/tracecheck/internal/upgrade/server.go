package upgrade

import "github.com/tracecheck/tracecheck/checkpoint/freeze"

// divideServer moves the fields of a server of 2195d052 into the parts that own them.
func divideServer(server *freeze.Node) {
	for _, part := range partsOfServer {
		fields := freeze.Fields{}
		for from, to := range part.fields {
			if value := server.Take(from); value != nil { // an earlier release lacks some
				fields[to] = value
			}
		}
		server.Fields[part.name] = freeze.Struct(part.typ, fields)
	}
}

// partsOfServer has the new name of each moved field, by its old one.
var partsOfServer = []struct {
	name, typ string
	fields    map[string]string
}{
	{"tally", "spec.tally", map[string]string{
		"answers": "answers", "laterAnswers": "later", "termlessVotes": "termless",
	}},
	{"led", "spec.leaderships", map[string]string{
		"appendedTerm": "appendedTerm", "chunksSentTerm": "chunksTerm", "leaderships": "latest",
		"ownCopy": "ownCopy", "resignedTerm": "resignedTerm", "unseenLeaderTerm": "unseenUpTo",
		"wrongEntriesTerm": "wrongEntriesTerm",
	}},
	{"campaigns", "spec.campaigns", map[string]string{
		"campaignTerms": "terms", "candidacies": "offers", "candidacy": "lastKnown",
		"lastOfferedLog": "lastOffer", "logsOfferedTo": "votedLogs", "timeoutTerm": "lastTerm",
	}},
	{"received", "spec.mailbox", map[string]string{
		"chunksReceivedTerm": "chunksTerm", "highestTermReceived": "highestTerm", "leaderRequests": "fromLeaders",
		"owesAnswer": "owesAnswer", "voteRequests": "fromCandidates",
	}},
	{"commit", "spec.commitIndex", map[string]string{
		"commit": "Range", "commitBeforeRestart": "beforeRestart", "commitFall": "fall",
		"commitFromVotes": "fromVotes", "commitLimit": "told", "commitLimitTerm": "toldInTerm",
		"commitTerm": "leaderTerm", "countedCommit": "counted", "formerCommitLimit": "toldEarlier",
		"matchedCommit": "matched",
	}},
	{"commits", "spec.commitHistory", map[string]string{
		"commitLacksTerm": "lacksTerm", "formerCommit": "former", "highestCommit": "highest",
		"leaderCommit": "asLeader", "shownCommit": "recorded",
	}},
	{"signatures", "spec.signatures", map[string]string{
		"committableIndex": "last", "nextSignatureIndex": "next",
	}},
	{"voters", "spec.voters", map[string]string{
		"configAppliedAt": "appliedAt", "configAt": "shownAt", "configIndex": "index",
		"configRun": "run", "configSince": "since", "configWas": "previous",
		"configs": "configs", "founding": "base", "lastConfigEntry": "lastChange",
		"observerSince": "observerSince", "unexplainedConfig": "unexplained",
	}},
	{"votersInUse", "spec.votersInUse", map[string]string{
		"configLags": "lags", "isJoining": "isJoining",
	}},
	{"lines", "spec.lines", map[string]string{
		"hasAnsweredAhead": "hasAnsweredAhead", "hasLines": "any", "lastLine": "last",
		"logEndTerm": "logTerm", "logShownAt": "log", "restartedAt": "assumedStart",
		"startedAt": "start", "truncation": "truncation",
	}},
	{"unseen", "spec.unseen", map[string]string{
		"hasUnseenAnswers": "answers", "hasUnseenRequests": "requests", "newerEntryIndex": "newerEntry",
	}},
	{"stored", "spec.shownDisk", map[string]string{
		"lastVote": "lastVote", "stored": "State", "storedBy": "by",
	}},
	{"role", "spec.role", map[string]string{
		"role": "shown", "roles": "possible", "rolesBy": "by",
	}},
	{"term", "spec.currentTerm", map[string]string{
		"storedTermUnknown": "isUnread", "term": "Range",
	}},
}
