package metadatalog

import (
	"encoding/binary"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/ingest/message"
)

// The types of the control records that begin an epoch, and that list the voters.
const (
	typeLeaderChange = 2
	typeVoters       = 6
)

// votersRecord is the message definition of the record that lists the voters (KIP-853), in the form of records.txt.
var votersRecord = message.MustParse(`
0 VotersRecord 0
	Version int16 0+
	Voters []struct 0+
		VoterId int32 0+
		VoterDirectoryId uuid 0+
		Endpoints []struct 0+
			Name string 0+
			Host string 0+
			Port uint16 0+
		KRaftVersionFeature struct 0+
			MinSupportedVersion int16 0+
			MaxSupportedVersion int16 0+
`)[0]

// appendVoterSet prints a voters record as kafka-dump-log does. If it is unreadable, only its type is printed.
// For any other control record it prints nothing, and known is false.
func appendVoterSet(line, key, value []byte) (_ []byte, known bool) {
	if len(key) < 4 || binary.BigEndian.Uint16(key[2:]) != typeVoters {
		return line, false
	}
	line = append(line, " KRaftVoters"...)
	end := len(line)
	c := message.Cursor{B: value}
	line = votersRecord.Append(append(line, ' '), &c, 0)
	if c.Failed || c.Left() > 0 {
		return line[:end], true
	}
	return line, true
}

// leaderChangeMessage is the message definition of the record that begins an epoch.
var leaderChangeMessage = message.MustParse(`
0 LeaderChangeMessage 0-1
	Version int16 0+
	LeaderId int32 0+
	Voters []struct 0+
		VoterId int32 0+
		VoterDirectoryId uuid 1+
	GrantingVoters []struct 0+
		VoterId int32 0+
		VoterDirectoryId uuid 1+
`)[0]

// leaderChange returns the first record of a control batch if it is a readable LeaderChange, as kafka-dump-log prints it from version 4.1 on.
func leaderChange(b *Batch) (change []byte, ok bool) {
	if !b.Control {
		return nil, false
	}
	records := b.All()
	_, key, value, _, _ := records.Next() // a record that cannot be read has no key
	if len(key) < 4 || binary.BigEndian.Uint16(key[2:]) != typeLeaderChange || len(value) < 2 {
		return nil, false
	}
	c := message.Cursor{B: value}
	change = leaderChangeMessage.Append(nil, &c, int64(binary.BigEndian.Uint16(value)))
	return change, !c.Failed
}

// votersIn returns the ids of the voters that a LeaderChange lists.
func votersIn(change []byte) (ids []string) {
	for _, id := range gjson.GetBytes(change, "voters.#.voterId").Array() {
		ids = append(ids, id.Raw)
	}
	return ids
}
