package kafkatest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/segmentio/kafka-go"
)

// consumerGroup has the traces of some Raft groups checked by the members of a consumer
// group of a real broker, one after the other and two at the same time, who keep their
// states in a topic. A second vote in a term is told once, whoever finds it.
func consumerGroup(t *testing.T, r Release, checker *checker) {
	c, err := NewCluster(r, t.TempDir(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	if err := c.CreateTopic("raft", 4); err != nil {
		t.Fatal(err)
	}
	records := keyed(t, map[string]string{
		"a": "replication", "b": "prevote", "c": "mutant-double-vote", "d": "split-vote", "e": "replication", "f": "membership",
	})
	client := &kafka.Client{Addr: kafka.TCP(c.Broker.address())}
	if err := Await("the topic", func() bool {
		m, err := client.Metadata(context.Background(), &kafka.MetadataRequest{Topics: []string{"raft"}})
		return err == nil && len(m.Topics) == 1 && len(m.Topics[0].Partitions) == 4
	}); err != nil {
		t.Fatal(err)
	}
	w := &kafka.Writer{Addr: kafka.TCP(c.Broker.address()), Topic: "raft", Balancer: kafka.CRC32Balancer{}, BatchTimeout: 1, RequiredAcks: kafka.RequireAll}
	defer w.Close()
	url := "kafka://" + c.Broker.address() + "/raft?group=g&session=6s&state=topic:raft-state"
	told := 0
	for part := range slices.Chunk(records, len(records)/3+1) {
		if err := w.WriteMessages(context.Background(), part...); err != nil {
			t.Fatal(err)
		}
		told += checker.members(t, 2, url)
	}
	out, err := exec.Command(checker.binary, "check", "-o", "ndjson", url).CombinedOutput()
	if code := exitCode(err); code != 1 || !strings.Contains(string(out), "6 keys of 4 partitions: 5 conforms, 1 violation") {
		t.Errorf("exit status %d:\n%s", code, out)
	}
	if told != 1 {
		t.Errorf("V01 was told %d times", told)
	}
	killedBeforeRecognition(t, w, client, checker, url)
	checker.holdClusterToDisks(t, c)
}

// killedBeforeRecognition ships a trace in the envelopes of Fluent Bit. A member saves the banner before it, and is killed. The
// next one starts after those records, and must still count them, and find the fault.
func killedBeforeRecognition(t *testing.T, w *kafka.Writer, client *kafka.Client, checker *checker, url string) {
	shipped := 0
	ship := func(key string, records ...kafka.Message) {
		for i, r := range records {
			value, err := json.Marshal(map[string]any{"@timestamp": 1700000000.5, "stream": "stderr", "log": string(r.Value)})
			if err != nil {
				t.Fatal(err)
			}
			records[i] = kafka.Message{Key: []byte(key), Value: value}
		}
		if err := w.WriteMessages(t.Context(), records...); err != nil {
			t.Fatal(err)
		}
		shipped += len(records)
	}
	before := committed(t, client)
	ship("wrapped", kafka.Message{Value: []byte("starting up")}, kafka.Message{Value: []byte("listening on port 7000")})
	ship("web", kafka.Message{Value: []byte("GET / HTTP/1.1")})
	first := exec.CommandContext(t.Context(), checker.binary, "check", url+"&follow=true&save=1s")
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	err := Await("the first member's save", func() bool { return committed(t, client) == before+shipped })
	if err := errors.Join(err, first.Process.Kill()); err != nil {
		t.Fatal(err)
	}
	_ = first.Wait() // it says that the process was killed

	ship("wrapped", keyed(t, map[string]string{"wrapped": "mutant-double-vote"})...)
	out, _ := exec.Command(checker.binary, "check", url).CombinedOutput()
	for _, want := range []string{
		"8 keys of 4 partitions: 5 conforms, 2 violation, 1 inconclusive", fmt.Sprintf("records %d read", before+shipped),
		"violation V01", `violation .* key "wrapped"`, `inconclusive .* key "web"`,
	} {
		if !regexp.MustCompile(want).Match(out) {
			t.Errorf("%s is missing from:\n%s", want, out)
		}
	}
}

// committed returns how many records the saved states of the consumer group cover.
func committed(t *testing.T, client *kafka.Client) (records int) {
	answer, err := client.OffsetFetch(t.Context(), &kafka.OffsetFetchRequest{GroupID: "g", Topics: map[string][]int{"raft": {0, 1, 2, 3}}})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range answer.Topics["raft"] {
		records += int(max(0, p.CommittedOffset))
	}
	return records
}

// keyed returns the lines of samples, in turn, with keys.
func keyed(t *testing.T, sampleOf map[string]string) (records []kafka.Message) {
	left := map[string][][]byte{}
	for key, sample := range sampleOf {
		text, err := os.ReadFile(filepath.Join("../../../samples/etcd-raft", sample, "trace.ndjson"))
		if err != nil {
			t.Fatal(err)
		}
		left[key] = bytes.Split(bytes.TrimSpace(text), []byte("\n"))
	}
	for len(left) > 0 {
		for key, lines := range left {
			records = append(records, kafka.Message{Key: []byte(key), Value: lines[0]})
			if left[key] = lines[1:]; len(left[key]) == 0 {
				delete(left, key)
			}
		}
	}
	return records
}

// members runs some members until what is there has been checked, and counts how often V01 is told.
func (c *checker) members(t *testing.T, n int, url string) (told int) {
	var running []*exec.Cmd
	var outs, errs []*bytes.Buffer
	for range n {
		m := exec.Command(c.binary, "check", "-o", "ndjson", url)
		outs, errs = append(outs, &bytes.Buffer{}), append(errs, &bytes.Buffer{})
		m.Stdout, m.Stderr = outs[len(outs)-1], errs[len(errs)-1]
		if err := m.Start(); err != nil {
			t.Fatal(err)
		}
		running = append(running, m)
	}
	for i, m := range running {
		if code := exitCode(m.Wait()); code != 0 && code != 1 && code != 4 {
			t.Errorf("exit status %d: %s", code, errs[i])
		}
		for line := range strings.Lines(outs[i].String()) {
			if strings.Contains(line, `"type":"finding"`) && strings.Contains(line, `"rule":{"id":"V01"`) {
				told++
			}
		}
	}
	return told
}
