package kafkatest

import (
	"bytes"
	"context"
	"encoding/binary"
	"hash/crc32"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/protocol"
)

// hanging makes a real transaction hang, as a late write did before KIP-890: its record reaches a partition that the
// coordinator does not know about. Checking the running cluster must find it.
func hanging(t *testing.T, r Release, c *checker) {
	unguarded := Options{Settings: map[string]string{"transaction.partition.verification.enable": "false"}}
	folder := c.playBrokers(t, r, func(folder string) error {
		return PlayPair(r, folder, unguarded, func(p *Pair) error {
			return steps(p.create("orders", 1), func() error { return ask(p.Two, "a late write", lateWrite) }, func() error {
				out, _ := exec.Command(c.binary, "check", "kafka://"+p.Brokers()).CombinedOutput()
				return os.WriteFile(p.file("report.txt"), out, 0o644)
			})
		})
	})
	if out, _ := os.ReadFile(folder + "/report.txt"); !slices.Equal(violated(out), []string{"X06"}) {
		t.Errorf("want X06, got\n%s", out)
	}
}

// lateWrite sends a transactional record without starting a transaction. It reports whether the broker took it.
func lateWrite(c *kafka.Client) bool {
	id, err := c.InitProducerID(context.Background(), &kafka.InitProducerIDRequest{TransactionalID: "late", TransactionTimeoutMs: 60_000, ProducerID: -1, ProducerEpoch: -1})
	if err != nil || id.Error != nil {
		return false
	}
	var set bytes.Buffer
	records := protocol.RecordSet{Version: 2, Attributes: protocol.Transactional, Records: kafka.NewRecordReader(kafka.Record{})}
	if _, err := records.WriteTo(&set); err != nil {
		panic(err)
	}
	batch := set.Bytes()[4:] // after its length. The library sets no producer, epoch and sequence
	binary.BigEndian.PutUint64(batch[43:], uint64(id.Producer.ProducerID))
	binary.BigEndian.PutUint16(batch[51:], uint16(id.Producer.ProducerEpoch))
	binary.BigEndian.PutUint32(batch[53:], 0)
	binary.BigEndian.PutUint32(batch[17:], crc32.Checksum(batch[21:], crc32.MakeTable(crc32.Castagnoli)))
	answer, err := c.RawProduce(context.Background(), &kafka.RawProduceRequest{
		Topic: "orders", RequiredAcks: kafka.RequireAll, TransactionalID: "late", RawRecords: protocol.RawRecordSet{Reader: &set},
	})
	return err == nil && answer.Error == nil
}
