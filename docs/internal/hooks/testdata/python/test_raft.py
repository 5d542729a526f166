import os
import unittest
from collections import deque
from dataclasses import dataclass
from enum import IntEnum
from pathlib import Path
from typing import NamedTuple

from hook import Hook

Role = IntEnum("Role", "Follower Candidate Leader")


class Entry(NamedTuple):
    term: int
    command: dict[str, int]


@dataclass
class Ask:
    term: int
    last_log_index: int = 0
    last_log_term: int = 0


class Vote:
    __slots__ = ("term", "vote_granted")

    def __init__(self, term: int) -> None:
        self.term, self.vote_granted = term, True


class RaftTest(unittest.TestCase):
    def test_faults(self) -> None:
        hook = Hook("faults.ndjson", ["a", "b", "c"])
        hook.state("a", role=Role.Candidate, term=1, votedFor="a")
        hook.state("c", role=Role.Candidate, term=1, votedFor="c")
        hook.state("b", role=Role.Follower, term=1, votedFor="a")
        hook.call("a", "c", Ask(1))(None)
        hook.call("a", "b", Ask(1))(Vote(1))
        hook.restart("b")
        hook.state("b", role="follower", term=0, votedFor=None)
        hook.send("c", "b", Ask(1))
        hook.send("b", "c", Vote(1))

    def test_values(self) -> None:
        entry = Entry(1, {"x": 1})
        hook = Hook(Path("values.ndjson"), {"a"}, profile={"configOnApply": True})
        for _ in range(2):
            hook.state("a", role=Role.Leader, votedFor="a", log=deque([entry]), config={"voters": {"a"}})
        hook.state("a", votedFor=None, log={10: entry, 9: entry})
        Hook("values.ndjson").applied("a", 1, "x")
        with self.assertRaisesRegex(TypeError, "the role 2 has no name"):
            hook.state("a", role=2)

    def test_process(self) -> None:
        Hook.for_server(".", "torn", ["torn"])
        Hook.for_server("process", "a:1", ["a:1", "b"]).call("a:1", "b", {"term": 1}, "PreVote")(None)
        Hook.for_server("process", "a:1", ["a:1", "b"]).send("a:1", "b", {"term": 1}, "PreVote")

    def test_long_run(self) -> None:
        hook = Hook("long.ndjson", ["a", "b", "c"])

        def state(server: str, role: str, commit: int, *log: object) -> None:
            hook.state(server, role=role, term=1, votedFor="a", commitIndex=commit, log=log)

        state("a", "candidate", 0)
        state("b", "follower", 0)
        for i in range(1, int(os.environ["ENTRIES"]) + 1):
            entry = {"index": i, "term": 1, "command": f"x{i}"}
            state("a", "leader", i - 1, entry)
            for peer in "bc":
                state(peer, "follower", i - 1, entry)
                request = {"term": 1, "prevLogIndex": i - 1, "prevLogTerm": min(i - 1, 1), "entries": [entry], "leaderCommit": i - 1}
                hook.call("a", peer, request, "AppendEntries")({"term": 1, "success": True})
            state("a", "leader", i, entry)
            hook.applied("a", i, entry["command"])
