package bugs

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	natsgo "github.com/nats-io/nats.go"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

// nats is a client of JetStream. Its set is the messages of the stream ORDERS, which has a replica on each server.
type nats struct {
	*run
	subject string
}

// startNATS starts all servers, and creates the stream with some settings.
func (r *run) startNATS(stream object) nats {
	r.Start(r.Members()...)
	s := nats{r, "orders.new"}
	maps.Copy(stream, object{"name": "ORDERS", "subjects": []string{"orders.>"}, "num_replicas": r.Servers})
	s.do("STREAM.CREATE.ORDERS", stream)
	return s
}

// Dial is how the client reaches the cluster's network.
func (s nats) Dial(network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return s.DialContext(ctx, network, address)
}

func (s nats) request(n int, subject string, body any) (gjson.Result, error) {
	text, err := json.Marshal(body)
	if err != nil {
		return gjson.Result{}, err
	}
	conn, err := natsgo.Connect("nats://"+address(n, 4222), natsgo.SetCustomDialer(s), natsgo.NoReconnect(), natsgo.Timeout(timeout))
	if err != nil {
		return gjson.Result{}, err
	}
	defer conn.Close()
	reply, err := conn.Request(subject, text, 3*time.Second)
	if err != nil {
		return gjson.Result{}, err
	}
	answer := gjson.ParseBytes(reply.Data)
	if refusal := answer.Get("error.description"); refusal.Exists() {
		return answer, errors.New(refusal.Str)
	}
	return answer, nil
}

// do repeats a call of the JetStream API until it succeeds.
func (s nats) do(call string, body object) (answer gjson.Result) {
	s.t.Helper()
	s.until(call, func() (err error) {
		answer, err = s.request(s.Up()[0], "$JS.API."+call, body)
		return err
	})
	return answer
}

func (s nats) add(n, element int) error { return errorOf(s.request(n, s.subject, element)) }

// lead makes server n the leader of the stream, which is the one that answers reads.
func (s nats) lead(n int) {
	s.t.Helper()
	s.until("handing the stream to "+lab.Name(n), func() error {
		leader := s.do("STREAM.INFO.ORDERS", object{}).Get("cluster.leader").Str
		if leader == lab.Name(n) {
			return nil
		}
		s.Truth.Did("ask the stream's leader to step down for n%d", n)
		_, err := s.request(n, "$JS.API.STREAM.LEADER.STEPDOWN.ORDERS", object{"placement": object{"preferred": lab.Name(n)}})
		time.Sleep(time.Second)
		return errors.Join(err, fmt.Errorf("%q leads", leader))
	})
}

func (s nats) read(n int) ([]int, error) {
	s.lead(n)
	var messages [][]byte
	last := s.do("STREAM.INFO.ORDERS", object{}).Get("state.last_seq").Int()
	for sequence := int64(1); sequence <= last; sequence++ {
		answer, err := s.request(n, "$JS.API.STREAM.MSG.GET.ORDERS", object{"seq": sequence})
		const noMessageFound = 10037
		if answer.Get("error.err_code").Int() == noMessageFound {
			continue
		}
		if err != nil {
			return nil, err
		}
		message, err := base64.StdEncoding.DecodeString(answer.Get("message.data").Str)
		if err != nil {
			return nil, err
		}
		messages = append(messages, message)
	}
	return numbers(messages)
}

// awaitSequence waits until the replica on server n has come to a sequence.
func (s nats) awaitSequence(n, sequence int) {
	s.t.Helper()
	s.until(lab.Name(n)+" catching up", func() error {
		answer, err := request{method: "GET", address: address(n, 8222), path: "/jsz?streams=true"}.send(s.Cluster)
		if last := answer.Get("account_details.0.stream_detail.0.state.last_seq").Int(); last < int64(sequence) {
			return errors.Join(err, fmt.Errorf("it is at sequence %d", last))
		}
		return nil
	})
}

// examine keeps two samples of each server's /jsz and what tracecheck asks, and then reads from each server. Reading changes the leader.
func (s nats) examine() {
	for sample, pause := range []time.Duration{5 * time.Second, 30 * time.Second} {
		time.Sleep(pause)
		for _, n := range s.Members() {
			answer, err := request{method: "GET", address: address(n, 8222), path: "/jsz?streams=true&consumers=true&config=true&raft=true"}.send(s.Cluster)
			s.must(err)
			s.save(status, fmt.Sprintf("jsz-%s-%d.json", lab.Name(n), sample+1), strings.ReplaceAll(answer.Raw, s.Folder, ""))
		}
	}
	s.keepAnswers()
	s.compare(s, s.Members()...)
}

// nats7760: after a change of a consumer's filters, only its leader knows of the new ones. On an interest stream, the other
// servers drop the messages that match them.
func nats7760(r *run) {
	s := r.startNATS(object{"retention": "interest"})
	filter := func(subjects ...string) {
		r.Truth.Did("set the filters of the consumer to %v", subjects)
		s.do("CONSUMER.CREATE.ORDERS.shipping", object{"stream_name": "ORDERS",
			"config": object{"durable_name": "shipping", "ack_policy": "explicit", "filter_subjects": subjects}})
		time.Sleep(2 * time.Second) // each server learns of it in its own time
	}
	filter("orders.new", "orders.paid")
	r.add(s, 1, 10)
	filter("orders.new", "orders.paid", "orders.returned")
	s.subject = "orders.returned"
	r.add(s, 1, 10)
	r.Truth.Did("ask the consumer's leader to step down")
	s.do("CONSUMER.LEADER.STEPDOWN.ORDERS.shipping", object{})
	s.do("CONSUMER.INFO.ORDERS.shipping", object{})
	r.add(s, 1, 10)
	s.examine()
}

// nats7567: servers acknowledge writes that they sync only every two minutes. One that loses power forms a majority with two
// that were away, and none of the three has those writes.
func nats7567(r *run) {
	s := r.startNATS(object{})
	s.lead(5)
	r.add(s, 5, 10)
	time.Sleep(time.Second)
	r.Cut(1, 2)
	synced := r.fileSizes(3, ".blk")
	r.add(s, 5, 10)
	r.losePower(3, synced)
	r.CutInstead(4, 5)
	r.Start(3)
	r.add(s, 1, 20)
	r.Heal()
	r.add(s, 1, 5)
	s.examine()
}

// nats7549: a server drops the messages of a block in which a bit has flipped, and does not fetch them from the others.
func nats7549(r *run) {
	// A small stream has blocks of 32 kB, and long subjects fill them soon. The messages stay well below the limit.
	s := r.startNATS(object{"max_bytes": 120_000})
	s.subject = "orders." + strings.Repeat("x", 1000)
	s.lead(1)
	r.add(s, 1, 70)
	const victim = 3
	time.Sleep(time.Second)
	r.Kill(victim)
	r.Truth.Accident("flip a bit in the stream's first block file of n%d", victim)
	block := filepath.Join(r.Data(victim), "jetstream/$G/streams/ORDERS/msgs/1.blk")
	data, err := os.ReadFile(block)
	r.must(err)
	middle := len(data) / 2
	data[middle+bytes.Index(data[middle:], []byte(s.subject))] ^= 1
	r.must(os.WriteFile(block, data, 0o600))
	r.Start(victim)
	r.add(s, victim, 10)
	s.awaitSequence(victim, len(r.client.acknowledged)) // a replica that still catches up is not at rest, and proves no difference
	s.examine()
}
