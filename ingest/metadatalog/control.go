package metadatalog

import (
	"encoding/binary"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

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

// leaderChange decodes the first record of a control batch, if it is a readable LeaderChange.
func leaderChange(b *Batch) (change kmsg.LeaderChangeMessage, ok bool) {
	if !b.Control || b.Codec != 0 || b.Count < 1 {
		return change, false
	}
	length, n := binary.Varint(b.Records)
	if n <= 0 || length < 0 || length > int64(len(b.Records)-n) {
		return change, false
	}
	var record kmsg.Record
	if record.ReadFrom(b.Records[:n+int(length)]) != nil || len(record.Key) < 4 || binary.BigEndian.Uint16(record.Key[2:]) != typeLeaderChange {
		return change, false
	}
	return change, change.ReadFrom(record.Value) == nil
}

// appendChange writes a LeaderChange as kafka-dump-log does from version 4.1 on.
func appendChange(line []byte, c *kmsg.LeaderChangeMessage) []byte {
	line = append(line, ` LeaderChange: {"version":`...)
	line = strconv.AppendInt(line, int64(c.Version), 10)
	line = append(line, `,"leaderId":`...)
	line = strconv.AppendInt(line, int64(c.LeaderID), 10)
	line = appendVoters(append(line, `,"voters":[`...), c.Voters)
	line = appendVoters(append(line, `],"grantingVoters":[`...), c.GrantingVoters)
	return append(line, "]}"...)
}

func appendVoters(line []byte, voters []kmsg.LeaderChangeMessageVoter) []byte {
	for i, v := range voters {
		if i > 0 {
			line = append(line, ',')
		}
		line = append(line, `{"voterId":`...)
		line = strconv.AppendInt(line, int64(v.VoterID), 10)
		line = append(line, '}')
	}
	return line
}
