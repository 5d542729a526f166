package kafkatest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

// A reader is a tracecheck that follows a topic.
type reader struct {
	*process
	out, errs string // files
}

func follow(t *testing.T, c *checker, url string) *reader {
	folder := t.TempDir()
	r := &reader{out: filepath.Join(folder, "out"), errs: filepath.Join(folder, "errs")}
	errs, err := os.Create(r.errs)
	must(t, err)
	defer errs.Close()
	cmd := exec.Command(c.binary, "check", "--metrics", "127.0.0.1:0", "-o", "ndjson="+r.out, url+"&follow=true")
	cmd.Stderr = errs
	r.process, err = start(cmd)
	must(t, err)
	t.Cleanup(func() {
		r.end(syscall.SIGKILL)
		t.Logf("%s said:\n%s", url, regexp.MustCompile(`(?m)^.*(leader of|its leader).*\n`).ReplaceAllString(read(r.errs), ""))
	})
	return r
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(file string) string {
	text, _ := os.ReadFile(file)
	return string(text)
}

var (
	metricsAt    = regexp.MustCompile(`metrics at (\S+)`)
	linesChecked = regexp.MustCompile(`(?m)^tracecheck_lines_total\{.*verdict="checked"\} (\d+)`)
)

// checked returns how many records of its partitions are checked.
func (r *reader) checked() (sum int) {
	at := metricsAt.FindStringSubmatch(read(r.errs))
	if at == nil {
		return 0
	}
	answer, err := http.Get(at[1])
	if err != nil {
		return 0
	}
	defer answer.Body.Close()
	text, _ := io.ReadAll(answer.Body)
	for _, m := range linesChecked.FindAllSubmatch(text, -1) {
		n, _ := strconv.Atoi(string(m[1]))
		sum += n
	}
	return sum
}

// awaitChecked waits until some readers have checked so many records together, and no more.
func awaitChecked(t *testing.T, records int, readers ...*reader) {
	t.Helper()
	must(t, Await(fmt.Sprint(records, " checked records"), func() bool {
		sum := 0
		for _, r := range readers {
			if !r.running() {
				t.Fatal("a reader has ended")
			}
			sum += r.checked()
		}
		return sum == records
	}))
}

func sampleLines(t *testing.T, sample string) [][]byte {
	text, err := os.ReadFile(filepath.Join("../../../samples/etcd-raft", sample, "trace.ndjson"))
	must(t, err)
	return bytes.Split(bytes.TrimSpace(text), []byte("\n"))
}

// producers has an idempotent producer for each server.
type producers struct {
	t       *testing.T
	brokers []string
	of      map[string]*kgo.Client
	busy    sync.WaitGroup
}

// send writes the lines of one server at a pace of its own, without waiting for them.
func (p *producers) send(server, topic, key string, lines [][]byte, pause time.Duration) {
	if p.of[server] == nil {
		client, err := kgo.NewClient(kgo.SeedBrokers(p.brokers...), kgo.MetadataMinAge(time.Second))
		must(p.t, err)
		p.t.Cleanup(client.Close)
		p.of[server] = client
	}
	client := p.of[server]
	p.busy.Go(func() {
		for some := range slices.Chunk(lines, 10) {
			var records []*kgo.Record
			for _, line := range some {
				records = append(records, &kgo.Record{Topic: topic, Key: []byte(key), Value: line})
			}
			if err := client.ProduceSync(context.Background(), records...).FirstErr(); err != nil {
				p.t.Error(err)
			}
			time.Sleep(pause)
		}
	})
}

var serverOfLine = regexp.MustCompile(`"nid":"(\d+)"`)

// sendCluster writes a sample under one key, and returns the number of its lines.
func (p *producers) sendCluster(key, sample string) int {
	lines, byServer := sampleLines(p.t, sample), map[string][][]byte{}
	for _, line := range lines {
		server := string(serverOfLine.Find(line))
		byServer[server] = append(byServer[server], line)
	}
	for i, server := range slices.Sorted(maps.Keys(byServer)) {
		p.send(server, "raft", key, byServer[server], time.Duration(i)*50*time.Millisecond)
	}
	return len(lines)
}

// leaderOf returns the broker that leads the first partition of a topic.
func (p *Pair) leaderOf(topic string) (leader *Node, err error) {
	err = ask(p.Two, "the leader of "+topic, func(c *kafka.Client) bool {
		m, err := c.Metadata(context.Background(), &kafka.MetadataRequest{Topics: []string{topic}})
		if err == nil && len(m.Topics) == 1 && len(m.Topics[0].Partitions) > 0 {
			leader = map[int]*Node{2: p.Two, 3: p.Three}[m.Topics[0].Partitions[0].Leader.ID]
		}
		return leader != nil
	})
	return leader, err
}

// brokerCrashes kills the leading broker ten times, while one reader follows a partition, and two members of a consumer
// group check clusters whose servers each have a producer. Each round has a healthy cluster, and one with a double vote.
func brokerCrashes(t *testing.T, r Release, c *checker) {
	const kills = 10
	o := Options{Settings: map[string]string{"default.replication.factor": "2"}}
	folder := t.TempDir()
	must(t, PlayPair(r, folder, o, func(p *Pair) error {
		must(t, steps(p.create("raft", 4), p.create("plain", 1), inSync(p.Two, 2)))
		group := "kafka://" + p.Brokers() + "/raft?group=g&state=topic:raft-state&save=2s"
		members := []*reader{follow(t, c, group), follow(t, c, group)}
		alone := follow(t, c, "kafka://"+p.Two.address()+"/plain?partition=0") // it must learn of the other broker
		all := &producers{t: t, brokers: strings.Split(p.Brokers(), ","), of: map[string]*kgo.Client{}}
		long := slices.Collect(slices.Chunk(sampleLines(t, "prevote"), 100))
		written := all.sendCluster("first", "replication")
		all.send("plain", "plain", "", long[0], 0)
		awaitChecked(t, written, members...)
		awaitChecked(t, 100, alone)
		for round := 1; round <= kills; round++ {
			must(t, inSync(p.Two, 2)())
			victim, err := p.leaderOf("plain")
			must(t, err)
			written += all.sendCluster(fmt.Sprint("healthy-", round), "restarts") + all.sendCluster(fmt.Sprint("faulty-", round), "mutant-double-vote")
			all.send("plain", "plain", "", long[round], 100*time.Millisecond)
			time.Sleep(300 * time.Millisecond)
			victim.Kill()
			all.busy.Wait()
			awaitChecked(t, written, members...)
			awaitChecked(t, 100*(round+1), alone)
			t.Logf("round %d: broker %d is dead, and all %d records are checked", round, victim.ID, written+100*(round+1))
			must(t, up(victim)())
		}
		found := ""
		for _, r := range append(members, alone) {
			r.end(syscall.SIGTERM)
			found += read(r.out)
		}
		expectEachOnce(t, found, kills)
		return nil
	}))
	c.holdNodesToDisks(t, r, folder)
}

// expectEachOnce holds that each faulty cluster has one V01, and no other cluster any finding.
func expectEachOnce(t *testing.T, found string, faulty int) {
	told := map[string]int{}
	for line := range strings.Lines(found) {
		key := regexp.MustCompile(`faulty-\d+`).FindString(line)
		switch {
		case !strings.Contains(line, `"type":"finding"`):
		case key == "":
			t.Errorf("a false alarm: %s", line)
		case strings.Contains(line, `"rule":{"id":"V01"`) && strings.Contains(line, `"class":"violation"`):
			told[key]++
		}
	}
	if len(told) != faulty || slices.Max(slices.Collect(maps.Values(told))) != 1 {
		t.Errorf("want V01 once for each of %d clusters, got %v", faulty, told)
	}
}

// guardedListener has a member read through a listener that wants a new login every few seconds, as a user who may create
// nothing. Then the topic is deleted, and must stay so although the broker creates topics on demand.
func guardedListener(t *testing.T, r Release, c *checker) {
	cluster, err := newStandalone(r, t.TempDir())
	must(t, err)
	defer cluster.Close()
	n, open, guarded := cluster.Broker, fmt.Sprint("127.0.0.1:", freePort()), fmt.Sprint("127.0.0.1:", freePort())
	maps.Copy(n.settings, map[string]string{
		"listeners":                      fmt.Sprintf("CONTROLLER://%s,BROKER://%s,GUARDED://%s", n.address(), open, guarded),
		"listener.security.protocol.map": "CONTROLLER:PLAINTEXT,BROKER:PLAINTEXT,GUARDED:SASL_PLAINTEXT",
		"sasl.enabled.mechanisms":        "PLAIN",
		"connections.max.reauth.ms":      "4000",
		"authorizer.class.name":          "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
		"super.users":                    "User:ANONYMOUS;User:admin",

		"listener.name.guarded.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required user_reader="s3cret" user_admin="s3cret";`,
	})
	must(t, steps(n.configure, up(n)))
	tool := func(class string, args ...string) string {
		out, err := cluster.commands.Run("org.apache.kafka.tools."+class, append(args, "--bootstrap-server", open)...)
		must(t, err)
		return out
	}
	tool("TopicCommand", "--create", "--topic", "raft", "--partitions", "1")
	tool("TopicCommand", "--create", "--topic", "states", "--partitions", "1", "--config", "cleanup.policy=compact")
	tool("AclCommand", "--add", "--allow-principal", "User:reader", "--operation", "Read", "--topic", "raft", "--topic", "states", "--group", "reader")
	tool("AclCommand", "--add", "--allow-principal", "User:reader", "--operation", "Write", "--operation", "DescribeConfigs", "--topic", "states")
	as := func(user, options string) *reader {
		file := filepath.Join(t.TempDir(), "client.properties")
		must(t, os.WriteFile(file, []byte("security.protocol=sasl_plaintext\nsasl.mechanisms=PLAIN\nsasl.password=s3cret\nsasl.username="+user), 0o600))
		return follow(t, c, "kafka://"+guarded+"/raft?properties="+file+options)
	}
	member := as("reader", "&group=reader&save=1s&state=topic:states")
	readers := []*reader{member, as("reader", ""), as("admin", "&group=admin&state="+t.TempDir())}
	all := &producers{t: t, brokers: []string{open}, of: map[string]*kgo.Client{}}
	lines := sampleLines(t, "prevote")
	all.send("all", "raft", "a", lines, 200*time.Millisecond) // for half a minute
	all.busy.Wait()
	for _, r := range readers {
		awaitChecked(t, len(lines), r)
	}
	all.of["all"].Close()
	tool("TopicCommand", "--delete", "--topic", "raft")
	for _, r := range readers {
		must(t, Await("the end of a reader", func() bool { return !r.running() }))
		if said := read(r.errs); !strings.Contains(said, "knows no topic raft") || strings.Contains(said, "s3cret") {
			t.Error("a reader does not say that the topic is gone, or shows its password")
		}
	}
	if topics := tool("TopicCommand", "--list"); strings.Contains(topics, "raft") {
		t.Errorf("the topic is back:\n%s", topics)
	}
	c.holdClusterToDisks(t, cluster)
}
