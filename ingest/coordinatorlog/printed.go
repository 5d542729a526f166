package coordinatorlog

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
)

// tombstone is how kafka-dump-log prints a null value.
const tombstone = "<DELETE>"

// printed reads a record that kafka-dump-log has decoded to JSON:
//
//	key: {"type":"2","data":{…}} payload: {"version":"3","data":{…}}
func (k kinds) printed(rawKey, rawValue []byte) (r Record, ok bool) {
	var key, value struct {
		Type json.Number
		Data json.RawMessage
	}
	if json.Unmarshal(rawKey, &key) != nil {
		return r, false
	}
	kind, err := key.Type.Int64()
	r.Name, r.Key = k[uint16(kind)], key.Data
	if err != nil || string(rawValue) == tombstone {
		return r, err == nil
	}
	err = json.Unmarshal(rawValue, &value)
	r.Value = value.Data
	return r, err == nil && bytes.HasPrefix(r.Value, []byte("{"))
}

// Up to version 4.0, kafka-dump-log prints the records of transactions in a form of their own.
const olderKey = "transaction_metadata::transactionalId="

var olderValue = regexp.MustCompile(`^producerId:(\d+),producerEpoch:(\d+),state=(\w+),partitions=\[(.*)\],txnLastUpdateTimestamp=(\d+),`)

// older turns that form into today's JSON. It has no start time, so the time of the record is used.
func older(id, text string) (r Record, ok bool) {
	r.Name = "TransactionLog"
	r.Key, _ = json.Marshal(map[string]string{"transactionalId": id})
	m := olderValue.FindStringSubmatch(text)
	if m == nil {
		return r, text == tombstone
	}
	var partitions []any
	for name := range strings.SplitSeq(m[4], ",") {
		if i := strings.LastIndexByte(name, '-'); i > 0 {
			partitions = append(partitions, map[string]any{"topic": name[:i], "partitionIds": []json.Number{json.Number(name[i+1:])}})
		}
	}
	var err error
	r.Value, err = json.Marshal(map[string]any{
		"producerId": json.Number(m[1]), "producerEpoch": json.Number(m[2]), "transactionStatus": m[3], "transactionPartitions": partitions,
		"transactionLastUpdateTimestampMs": json.Number(m[5]), "transactionStartTimestampMs": json.Number(m[5]),
	})
	return r, err == nil
}
