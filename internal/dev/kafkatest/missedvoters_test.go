package kafkatest

import (
	"errors"
	"regexp"
	"strconv"
	"time"
)

// This file plays the fault that internal/dev/bugs.md describes under "A follower of Kafka misses changes of the voters".

var ofMissedVoters = []expectation{
	{"check --fail-on hazard end/*/server.log", violation, "server 1 has truncated its log, and then missed the change of voters"},
}

// twoVoters is the line of a controller that reads the record which leaves 1 and 2.
var twoVoters = regexp.MustCompile(`Latest set of voters is VoterSet\(voters=\{1=[^{]*\{[^}]*\}[^{]*2=[^{]*\{[^}]*\}[^{]*\}\)`)

// missedVoters has controller 1 truncate a long tail, and then fetch the record that removes 3. With 2 down it must not be able
// to lead. But it has not read the record, and wins with the vote of 3.
func missedVoters(s *scene) error {
	first, second, third := s.Controllers[0], s.Controllers[1], s.Controllers[2]
	const idle, fetchTimeout = "metadata.max.idle.interval.ms", "controller.quorum.fetch.timeout.ms"
	first.settings[idle], second.settings[idle], third.settings[idle] = "20", "0", "0" // only the first leader writes without need
	var returned int64
	return steps(
		startWithTimeout(second, never), startWithTimeout(third, never), startWithTimeout(first, "6000"),
		func() error { return second.AwaitLog(0, "High watermark set to") },
		func() error { return third.AwaitLog(0, "High watermark set to") },
		do(third.Kill), do(second.Kill), writesAlone(first), do(first.Kill), // so 2 has all that 3 has

		do(func() {
			first.settings[idle], first.settings[fetchTimeout], second.settings[fetchTimeout] = "0", "15000", "15000"
		}),
		third.Start, startWithTimeout(second, "6000"),
		func() error { return second.AwaitLog(0, "Completed transition to Leader") },
		func() error {
			return s.beginToRemove(second, third, func() bool { return twoVoters.MatchString(second.Log()) })
		},

		do(func() { returned = size(first.file("server.log")) }), startWithTimeout(first, "6000"),
		func() error { return first.AwaitLog(returned, "Truncated to offset") },
		func() error { return first.AwaitLog(returned, "High watermark set to") },
		do(func() { time.Sleep(3 * time.Second) }), // the commit of the record reaches it

		do(second.Kill), do(third.Kill), third.Start, // a follower that has fetched gives no pre-vote
		do(func() { returned = size(first.file("server.log")) }),
		func() error { return first.AwaitLog(returned, "Completed transition to Leader") },
		func() error {
			if twoVoters.MatchString(first.Log()) {
				return errors.New("node 1 has read the record of voters")
			}
			return nil
		},
	)
}

// writesAlone returns a step that waits until a leader has about 200 records more.
func writesAlone(leader *Node) func() error {
	return func() error {
		grown := leader.logBytes() + 15000
		return Await("a leader that writes alone", func() bool { return leader.logBytes() > grown })
	}
}

// beginToRemove asks a leader to remove a voter, until the record is written. Nobody can commit it yet, so the tool gets no answer.
func (s *scene) beginToRemove(leader, voter *Node, isWritten func() bool) error {
	return Await("the record that removes a voter", func() bool {
		_, _ = s.commands.Run(quorumCommand, "--bootstrap-controller", leader.address(), "--command-config", s.clientConfig(),
			"remove-controller", "--controller-id", strconv.Itoa(voter.ID), "--controller-directory-id", voter.Directory)
		return isWritten()
	})
}
