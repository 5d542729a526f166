package kafkatest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// An accident is a mistake of an operator, or a fault of Kafka, that costs a quorum its safety or its majority.
type accident struct {
	name         string
	options      Options
	happens      func(*scene) error
	expectations []expectation
	inKafka3     []expectation // if Kafka 3 behaves differently
}

var authorizing = map[string]string{
	"authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
	"super.users":           "User:ANONYMOUS",
}

var accidents = []accident{
	{name: "old-disk", options: Options{Settings: authorizing}, happens: oldDisk, expectations: ofLoss},
	{name: "wiped-voter", options: Options{Settings: authorizing, Static: true}, happens: wipedVoter, expectations: ofLoss},
	{name: "several-standalone", options: Options{Standalone: []int{1, 2, 3}}, happens: separateQuorums, expectations: ofSplit},
	{name: "founder-formatted", options: Options{Standalone: []int{1}}, happens: founderFormatted, expectations: ofFounder},
	{name: "KAFKA-19489", options: Options{Standalone: []int{1}, Static: true}, happens: standaloneBesideStatic, expectations: ofSplit},
	{name: "no-majority", happens: noMajority, expectations: ofNoMajority},
	{name: "replaced-disk", happens: replacedDisk, expectations: ofReplacedDisk},
	{name: "candidate-again", options: onCue, happens: candidateAgain, expectations: ofTwoLeaders, inKafka3: ofHandover},
	{name: "follower-again", options: onCue, happens: followerAgain, expectations: ofHandover},
	{name: "missed-voters", options: onCue, happens: missedVoters, expectations: ofMissedVoters},
}

// A scene is a cluster in an accident, and the folder of its recording.
type scene struct {
	*Cluster
	t        *testing.T
	folder   string
	binary   string
	follower *process
}

func (a accident) test(t *testing.T, r Release, c *checker) {
	folder := play(t, func(folder string) error {
		cluster, err := NewCluster(r, filepath.Join(folder, "run"), a.options)
		if err != nil {
			return err
		}
		defer os.RemoveAll(cluster.Folder)
		defer cluster.Close()
		s := &scene{Cluster: cluster, t: t, folder: folder, binary: c.binary}
		defer func() { s.follower.end(syscall.SIGKILL) }()
		return steps(func() error { return a.happens(s) }, s.record("end"))
	})
	if r.reload4j() && a.inKafka3 != nil {
		a.expectations = a.inKafka3
	}
	for _, v := range a.expectations {
		v.test(t, c.binary, folder)
	}
	c.holdDumpsToDisks(t, filepath.Join(folder, "end"))
}

// follow starts tracecheck on the running quorum.
func (s *scene) follow() error {
	out, err := os.Create(filepath.Join(s.folder, "followed.txt"))
	if err != nil {
		return err
	}
	defer out.Close()
	cmd := exec.Command(s.binary, "check", "--follow", s.url(s.Addresses()...)+"&keep="+filepath.Join(s.folder, "live"))
	cmd.Stdout, cmd.Stderr = out, out
	if s.follower, err = start(cmd); err != nil {
		return err
	}
	return s.prints("is (elected|already) leader")()
}

// prints returns a step that waits until the follower has said something.
func (s *scene) prints(pattern string) func() error {
	return func() error {
		file := filepath.Join(s.folder, "followed.txt")
		if Await(pattern, func() bool { return says(read(file), pattern) || !s.follower.running() }) != nil || !s.follower.running() {
			return fmt.Errorf("%w: want /%s/ while it runs, got\n%s", errNotRead, pattern, read(file))
		}
		return nil
	}
}

// asked returns a step that asks some addresses once.
func (s *scene) asked(exit int, pattern string, addresses ...string) func() error {
	return do(func() {
		expectation{"check " + s.url(addresses...), []int{exit}, pattern}.test(s.t, s.binary, s.folder)
	})
}

// record returns a step that copies the logs and the disks as they are now.
func (s *scene) record(name string) func() error {
	return func() error {
		time.Sleep(3 * time.Second)
		for _, n := range s.Nodes() {
			if n.Running() {
				n.Pause()
				defer n.Resume()
			}
		}
		return s.Record(filepath.Join(s.folder, name))
	}
}

// tool returns a step that runs one of Kafka's tools until it succeeds, and adds its output to a file of the recording.
func (s *scene) tool(file, class string, args ...string) func() error {
	return func() error {
		return Await(class, func() bool {
			text, err := s.commands.Run(class, append([]string{"--command-config", s.clientConfig()}, args...)...)
			if err == nil {
				appendTo(filepath.Join(s.folder, file), text)
			}
			return err == nil
		})
	}
}

func (s *scene) listTopics(file string) func() error {
	return s.tool(file, "org.apache.kafka.tools.TopicCommand", "--bootstrap-server", s.Broker.address(), "--list")
}

func (s *scene) status(n *Node) func() error {
	return s.tool("status.txt", quorumCommand, "--bootstrap-controller", n.address(), "describe", "--status")
}

// secretValue is the value of a lost configuration. No report may have it.
const secretValue = "86400777"

// writeLedger commits an ACL, and a topic with a configuration.
func (s *scene) writeLedger() error {
	aclTool := "org.apache.kafka.tools.AclCommand"
	if s.release.reload4j() {
		aclTool = "kafka.admin.AclCommand"
	}
	return steps(
		s.tool("acls.txt", aclTool, "--bootstrap-server", s.Broker.address(), "--add", "--allow-principal", "User:billing", "--operation", "Read", "--topic", "ledger"),
		func() error {
			return s.topicCommand("--create", "--if-not-exists", "--topic", "ledger", "--partitions", "2", "--config", "retention.ms="+secretValue)
		},
		func() error { return s.Broker.AwaitLog(0, "Created log for partition ledger-0") },
		s.listTopics("topics-before.txt"),
	)
}

func restoreBackup(n *Node) error { return os.Rename(n.file("backup"), n.file("data")) }

func oldDisk(s *scene) error {
	return steps(s.Start, func() error { return s.loseLedger(restoreBackup) })
}

func wipedVoter(s *scene) error {
	format := func(n *Node) error { return s.Format(n, false) }
	return steps(s.Start, func() error { return s.loseLedger(format) })
}

// loseLedger commits a topic on two voters. One of them dies, and the other gets another disk from replace.
func (s *scene) loseLedger(replace func(*Node) error) error {
	if err := steps(s.follow, func() error { return s.CreateTopic("orders", 1) }); err != nil {
		return err
	}
	leader, err := s.Leader(nil)
	if err != nil {
		return err
	}
	behind, forgetful := s.Followers(leader)[0], s.Followers(leader)[1]
	return steps(
		do(forgetful.Pause), func() error { return forgetful.copyData(forgetful.file("backup")) }, do(forgetful.Resume),
		do(behind.Stop), s.writeLedger, s.status(leader), do(func() { time.Sleep(2 * time.Second) }),
		do(s.Broker.Kill), do(leader.Kill), do(forgetful.Kill),
		forgetful.Wipe, func() error { return replace(forgetful) }, behind.Start, forgetful.Start,
		func() error { _, err := s.highWatermark(); return err }, s.status(behind),
		s.prints("violation I04 .*"+wholeLoss), s.record("before-restarts"),
		func() error { return s.back(leader) }, up(s.Broker), s.listTopics("topics-after.txt"),
		func() error {
			before, after := read(filepath.Join(s.folder, "topics-before.txt")), read(filepath.Join(s.folder, "topics-after.txt"))
			if !strings.HasPrefix(before, "ledger\n") || before != "ledger\n"+after {
				return fmt.Errorf("kafka-topics shows no loss of ledger: first %q, then %q", before, after)
			}
			return nil
		},
	)
}

// separateQuorums lets the other controllers elect a leader before the first one starts. The formatting has done the harm.
func separateQuorums(s *scene) error {
	first, second, third := s.Controllers[0], s.Controllers[1], s.Controllers[2]
	return steps(
		second.Start, third.Start, s.status(second), s.status(third), up(s.Broker), func() error { return s.CreateTopic("orders", 1) },
		s.follow, up(first), s.status(first), s.prints("violation .*--standalone"),
		s.asked(1, "--standalone", s.Addresses()...),
	)
}

// standaloneBesideStatic is [separateQuorums] where the other two count the first as their voter. The first dies of an
// IllegalStateException as soon as their leader reaches it, which may take less than a second. So they are paused until it has answered,
// and then it must die.
func standaloneBesideStatic(s *scene) error {
	first, second, third := s.Controllers[0], s.Controllers[1], s.Controllers[2]
	inFirstEpoch := func() error {
		if says(read(filepath.Join(s.folder, "followed.txt")), `leader of epoch ([2-9]|\d\d)`) { // then one answer of each proves nothing
			return errors.New("the static voters have needed several elections")
		}
		return nil
	}
	// The pause must cause no election, or the first would simply follow its winner. The leader announces itself twice in this time.
	for _, n := range []*Node{second, third} {
		n.settings["controller.quorum.fetch.timeout.ms"] = "120000"
	}
	return steps(
		second.configure, third.configure,
		second.Start, third.Start, s.status(second), s.status(third), up(s.Broker), func() error { return s.CreateTopic("orders", 1) },
		s.follow, do(second.Pause), do(third.Pause), inFirstEpoch,
		up(first), s.status(first), s.prints("violation .*--standalone"),
		do(second.Resume), do(third.Resume), diesOf(first, "which is inconsistent with current leader"),
	)
}

// diesOf returns a step that waits until a node has logged an exception, and its process has ended.
func diesOf(n *Node, exception string) func() error {
	return func() error {
		if err := n.AwaitLog(0, exception); err != nil {
			return err
		}
		return Await(fmt.Sprintf("the end of node %d", n.ID), func() bool { return !n.Running() })
	}
}

// founderFormatted grows a quorum from one voter, which then loses its disk and runs its start script again.
func founderFormatted(s *scene) error {
	founder := s.Controllers[0]
	var before int64
	return steps(
		s.Start, func() error { return errors.Join(s.AddController(s.Controllers[1]), s.AddController(s.Controllers[2])) },
		s.follow, func() error { return s.CreateTopic("orders", 1) }, s.status(founder),
		do(founder.Stop), func() error { _, err := s.Leader(founder); return err },
		do(func() { before = size(founder.file("server.log")) }),
		founder.Wipe, func() error { return s.Format(founder, false) }, founder.Start,
		func() error { return founder.AwaitLog(before, "Completed transition to Leader") },
		do(func() { time.Sleep(5 * time.Second) }),
		s.status(s.Controllers[1]), s.asked(0, "degraded: node 1 is away.*formatted again", s.Controllers[1].address()),
	)
}

// noMajority kills one follower, and then the other.
func noMajority(s *scene) error {
	if err := steps(s.Start, s.follow, s.settle); err != nil {
		return err
	}
	leader, err := s.Leader(nil)
	if err != nil {
		return err
	}
	lost := s.Followers(leader)
	return steps(
		s.asked(0, "The cluster works.* 1 may fail", lost[0].address()),
		s.asked(4, "tracecheck check kraft://.*"+leader.address()+".*The cluster works", s.Broker.address()),
		do(lost[0].Kill), s.asked(0, fmt.Sprintf("degraded: node %d is away", lost[0].ID), leader.address()), s.prints("degraded"), s.settle,
		do(lost[1].Kill), s.prints("The majority is gone"), s.prints("is no longer leader"),
		s.asked(4, "down: .*the majority is gone", leader.address()),
		s.asked(4, "is a broker", s.Broker.address()),
		func() error {
			if text, err := s.Describe("--status"); err == nil {
				return fmt.Errorf("kafka-metadata-quorum still gets an answer: %s", text)
			}
			return nil
		},
	)
}
