package kafkatest

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"regexp"
	"strconv"
)

// This file plays the fault of Kafka 4 that internal/dev/bugs.md describes under "Two leaders in one epoch".

// onCue keeps a controller from campaigning or resigning by itself.
var onCue = Options{Settings: map[string]string{
	"controller.quorum.election.timeout.ms": never,
	"controller.quorum.fetch.timeout.ms":    never,
	"controller.quorum.request.timeout.ms":  "15000",
}}

const never = "900000"

var ofTwoLeaders = []expectation{
	{"check end/*/server.log", violation, "violation I01 .*restarted as a candidate of epoch 1"},
	{"check end/node1/server.log", violation, "violation I01 .*restarted as a candidate of epoch 1"},
	{"check end/*/__cluster_metadata-0", violation, "I01 .*restarts as a candidate"},
}

var ofHandover = []expectation{
	{"check end/*/server.log", []int{0}, "^conforms"},
	{"check end/*/__cluster_metadata-0", []int{0}, "^conforms"},
}

// candidateAgain leaves the loser of an election as the only voter, and restarts it. Kafka 3 drops the loser's vote when it
// follows the winner, so there it goes on to the next epoch.
func candidateAgain(s *scene) error {
	if s.release.reload4j() {
		return s.leaveAlone(s.loseFirstEpoch, 2)
	}
	return s.leaveAlone(s.loseFirstEpoch, 1)
}

// followerAgain is the control: the same, with a voter that has not campaigned.
func followerAgain(s *scene) error { return s.leaveAlone(func() error { return nil }, 2) }

// leaveAlone lets 2 win epoch 1, and remove 3 and itself. Then 1 restarts, and must lead the given epoch.
func (s *scene) leaveAlone(before func() error, epoch int) error {
	first, second, third := s.Controllers[0], s.Controllers[1], s.Controllers[2]
	r, err := newRelay(s.Controllers, func(c call) bool { return c.to == first.ID || c.from == first.ID && !c.isPreVote() })
	if err != nil {
		return err
	}
	defer r.close()
	return steps(
		startWithTimeout(third, never), before,
		startWithTimeout(first, never), startWithTimeout(second, "6000"), leads(second, 1),
		do(func() { r.locked(func() { r.drops = func(call) bool { return false } }) }),
		func() error { return first.AwaitLog(0, "High watermark set to") },
		func() error { return s.RemoveController(third.ID, third.Directory) },
		func() error { return s.removeUncommitted(r, second, first) },
		do(first.Kill), first.Start, leads(first, epoch),
		func() error { return first.AwaitLog(0, "for the first time for epoch") },
	)
}

// loseFirstEpoch makes 1 a candidate whose requests for votes are dropped. It is killed, since Kafka 3 would try the next epoch.
func (s *scene) loseFirstEpoch() error {
	first := s.Controllers[0]
	return steps(
		startWithTimeout(first, "6000"),
		func() error { return first.AwaitLog(0, "Completed transition to CandidateState") },
		do(first.Kill),
	)
}

// removeUncommitted has a leader remove itself, and cuts off the last voter as soon as that has fetched the record. So the
// leader never learns of the commit, and does not resign.
func (s *scene) removeUncommitted(r *relay, leader, last *Node) error {
	lists := func(answer []byte, n *Node) bool {
		directory, _ := base64.RawURLEncoding.DecodeString(n.Directory)
		return bytes.Contains(answer, directory)
	}
	r.locked(func() {
		r.answered = func(c call, answer []byte) {
			isFetchOfLast := c.api == apiFetch && c.from == last.ID
			if isFetchOfLast && lists(answer, last) && !lists(answer, leader) {
				r.drops = func(c call) bool { return c.from == last.ID || c.to == last.ID }
			}
		}
	})
	isAlone := regexp.MustCompile(`Latest set of voters is VoterSet\(voters=\{1=[^{]*\{[^}]*\}[^{]*\}\)`)
	return s.beginToRemove(leader, leader, func() bool { return isAlone.MatchString(last.Log()) })
}

// startWithTimeout returns a step that starts a controller with an election timeout in milliseconds.
func startWithTimeout(n *Node, timeout string) func() error {
	return func() error {
		n.settings["controller.quorum.election.timeout.ms"] = timeout
		return steps(n.configure, n.Start)
	}
}

var electedLine = regexp.MustCompile(`Completed transition to Leader\(.*?, epoch=(\d+),`)

// leads returns a step that waits for a controller's first win, and compares its epoch.
func leads(n *Node, epoch int) func() error {
	return func() error {
		if err := n.AwaitLog(0, "Completed transition to Leader"); err != nil {
			return err
		}
		if won := electedLine.FindStringSubmatch(n.Log()); won == nil || won[1] != strconv.Itoa(epoch) {
			return fmt.Errorf("want node %d to lead epoch %d, got %q", n.ID, epoch, won)
		}
		return nil
	}
}
