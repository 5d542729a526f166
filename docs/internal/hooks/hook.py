"""Records a Raft for tracecheck. It needs only the standard library.

    hook = Hook("trace.ndjson", ["a", "b", "c"])  # once for each test, with the voters
    hook.state(me, role="leader", term=2, votedFor="a", commitIndex=1, log=entries)
    returned = hook.call(me, peer, request)       # before a call
    returned(reply)                               # after it, with None if it has failed

Write the state after every step, under the server's lock and before the step's messages can arrive. Never write it on a timer.
Record nothing of an instance that the test has killed. See tracecheck help recorders.
"""

import dataclasses
import enum
import json
import os
from collections.abc import Callable, Sequence


def plain(value: object) -> object:
    if isinstance(value, enum.Enum):
        return value.name
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    return value.hex() if isinstance(value, bytes) else vars(value)


def message(sender: object, to: object, body: object) -> dict[str, object]:
    fields = body._asdict() if hasattr(body, "_asdict") else body
    return {"from": sender, "to": to, "call": type(body).__name__, "request": json.loads(json.dumps(fields, default=plain))}


class Hook:
    def __init__(self, path: str, voters: Sequence[object] = ()) -> None:
        """Begins a trace. Without voters, it adds to one that another process has begun."""
        self.file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND | (os.O_TRUNC if voters else 0), 0o644)
        self.last: dict[object, str] = {}  # the last state of each server
        if voters:
            self.write({"tracecheck": 1, "voters": list(voters), "wholeRun": True})

    def state(self, server: object, **state: object) -> None:
        """Records the state of a server, unless it is unchanged."""
        line = json.dumps({"server": server, **state}, default=plain)
        if self.last.get(server) != line:
            self.last[server] = line
            os.write(self.file, f"{line}\n".encode())

    def restart(self, server: object) -> None:
        """Records that a server has started again. Its next state is the one that it has loaded from its disk."""
        self.last.pop(server, None)
        self.write({"restart": server})

    def call(self, sender: object, to: object, request: object) -> Callable[[object], None]:
        """Takes a request before it is sent. Give the reply to the result, before the caller acts on it."""
        line = message(sender, to, request)
        return lambda reply: self.write(line | {"reply": reply})

    def send(self, sender: object, to: object, body: object) -> None:
        """Records a request or a reply that is a message of its own, when it is sent."""
        self.write(message(sender, to, body))

    def applied(self, server: object, index: int, command: object) -> None:
        self.write({"server": server, "applied": {"index": index, "entry": command}})

    def write(self, line: dict[str, object]) -> None:
        os.write(self.file, f"{json.dumps(line, default=plain)}\n".encode())
