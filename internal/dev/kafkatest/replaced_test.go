package kafkatest

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
)

var ofReplacedDisk = []expectation{
	{"check end/*/server.log", []int{0}, `has no vote: it has a new directory id`},
}

// replacedDisk gives a follower an empty disk, and follows the steps that its log gets. Then the quorum must survive the loss of its leader.
func replacedDisk(s *scene) error {
	if err := s.Start(); err != nil {
		return err
	}
	leader, err := s.Leader(nil)
	if err != nil {
		return err
	}
	n := s.Followers(leader)[0]
	return steps(
		do(n.Kill), n.Wipe, func() error { return s.Format(n, true) }, n.Start,
		func() error { return n.AwaitLog(0, "that doesn't match the local key") },
		func() error { return s.renewsVoteAsPrinted(n, leader) },
		do(leader.Kill), func() error { _, err := s.Leader(leader); return err },
	)
}

var (
	oldDirectory   = regexp.MustCompile(`still list its old one, ([\w-]+)`)
	changeOfVoters = regexp.MustCompile(`kafka-metadata-quorum\.sh ((?:--\S+ \S+ )+(?:add-controller|remove-controller(?: --\S+ \S+)+))`)
)

func (s *scene) renewsVoteAsPrinted(n, leader *Node) error {
	report := (&checker{binary: s.binary}).line(n.file("server.log"))
	old, commands := oldDirectory.FindStringSubmatch(report), changeOfVoters.FindAllStringSubmatch(report, -1)
	if old == nil || len(commands) != 2 {
		return fmt.Errorf("%w: want the old directory id and two commands in %s", errNotRead, report)
	}
	properties := n.file("add.properties")
	if err := os.WriteFile(properties, []byte(read(n.file("server.properties"))), 0o644); err != nil {
		return err
	}
	filledIn := strings.NewReplacer("CONTROLLER", leader.address(), "ITS-ID", strconv.Itoa(n.ID), "ITS-OLD-DIRECTORY-ID", old[1], "ITS-PROPERTIES", properties)
	for _, command := range commands {
		var last error
		succeeds := func() bool { // a change is refused until the one before it is committed
			_, last = s.commands.Run(quorumCommand, strings.Fields(filledIn.Replace(command[1]))...)
			return last == nil
		}
		if err := Await(command[0], succeeds); err != nil {
			return fmt.Errorf("%w: %w", err, last)
		}
	}
	return nil
}
