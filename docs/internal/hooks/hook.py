"""Records a Raft for tracecheck. It needs only the standard library.

    hook = Hook("trace.ndjson", ["a", "b", "c"])  # once for each test, with the voters
    hook = Hook.for_server("traces", me, voters)  # or at each start, if a server is a process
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
import re
import threading
import time
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any


def plain(value: Any) -> Any:
    """Returns a copy of a value that has only the types of JSON."""
    if value is None or isinstance(value, (str, int, float)):
        return value
    if isinstance(value, enum.Enum):
        return value.name
    if isinstance(value, (bytes, bytearray, memoryview)):
        return value.hex()
    if dataclasses.is_dataclass(value):
        return {field.name: plain(getattr(value, field.name)) for field in dataclasses.fields(value)}
    if hasattr(value, "_asdict"):
        return plain(value._asdict())
    if isinstance(value, Mapping):
        return {str(plain(key)): plain(item) for key, item in value.items()}
    if isinstance(value, (set, frozenset)):
        return sorted(map(plain, value), key=repr)
    if isinstance(value, Collection):
        return [plain(item) for item in value]
    if hasattr(value, "__dict__"):
        return plain(vars(value))
    if type(value).__module__.split(".")[0] in ("datetime", "decimal", "pathlib", "uuid"):
        return str(value)
    if hasattr(value, "__slots__"):
        return {name: plain(getattr(value, name, None)) for base in type(value).__mro__ for name in getattr(base, "__slots__", ())}
    raise TypeError(f"tracecheck: cannot record a {type(value).__name__}; pass a list, a dict or a string")


def role_name(role: object) -> str:
    if isinstance(role, enum.Enum):
        return role.name
    if isinstance(role, str):
        return role
    raise TypeError(f'tracecheck: the role {role!r} has no name; pass "follower", "candidate" or "leader", or an Enum')


def message(sender: object, to: object, body: object, name: str = "") -> dict[str, object]:
    return {"from": sender, "to": to, "call": name or type(body).__name__, "request": plain(body)}


def is_torn(path: str | os.PathLike[str]) -> bool:
    """Reports whether a process was killed while it wrote the last line."""
    if not os.path.isfile(path) or os.path.getsize(path) == 0:
        return False
    with open(path, "rb") as file:
        file.seek(-1, os.SEEK_END)
        return file.read(1) != b"\n"


class Hook:
    def __init__(self, path: str | os.PathLike[str], voters: Iterable[object] = (), **header: object) -> None:
        """Begins a trace, whose header may have further keys, such as profile. Without voters, it adds to one that another process has begun."""
        voters = list(voters)
        self.file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND | (os.O_TRUNC if voters else 0), 0o644)
        self.lock = threading.Lock()  # keeps the lines in the order of their times
        self.last: dict[object, object] = {}  # the last state of each server
        if voters:
            self.write({"tracecheck": 1, "voters": voters, "wholeRun": True, **header})
        elif is_torn(path):
            os.write(self.file, b"\n")

    @classmethod
    def for_server(cls, folder: str | os.PathLike[str], server: object, voters: Iterable[object], **header: object) -> Hook:
        """Opens the file of one server, and records a restart if that has lines. Each run needs an empty folder, and one machine's clock."""
        os.makedirs(folder, exist_ok=True)
        hook = cls(os.path.join(folder, re.sub(r"[^\w.-]", "_", str(server)) + ".ndjson"))
        if os.fstat(hook.file).st_size > 0:
            hook.restart(server)
        else:
            hook.write({"tracecheck": 1, "voters": list(voters), "wholeRun": True, "conventions": {"inOrder": True}, **header})
        return hook

    def state(self, server: object, **state: Any) -> None:
        """Records the state of a server, unless it is unchanged."""
        if "role" in state:
            state["role"] = role_name(state["role"])
        if isinstance(state.get("log"), Mapping):
            state["log"] = [{"index": index, **plain(entry)} for index, entry in sorted(state["log"].items())]
        line = plain({"server": server, **state})
        if self.last.get(server) != line:
            self.last[server] = line
            self.write(line)

    def restart(self, server: object) -> None:
        """Records that a server has started again. Its next state is the one that it has loaded from its disk."""
        self.last.pop(server, None)
        self.write({"restart": server})

    def call(self, sender: object, to: object, request: object, name: str = "") -> Callable[[object], None]:
        """Takes a request before it is sent. Give the reply to the result, before the caller acts on it.

        Pass a name, such as "PreVote", if the type of the request does not say what it is.
        """
        line = message(sender, to, request, name)
        return lambda reply: self.write(line | {"reply": reply})

    def send(self, sender: object, to: object, body: object, name: str = "") -> None:
        """Records a request or a reply that is a message of its own, when it is sent."""
        self.write(message(sender, to, body, name))

    def applied(self, server: object, index: int, command: object) -> None:
        self.write({"server": server, "applied": {"index": index, "entry": command}})

    def write(self, line: dict[str, object]) -> None:
        with self.lock:
            if "tracecheck" not in line:
                line = {"time": time.time_ns(), **line}
            os.write(self.file, f"{json.dumps(plain(line))}\n".encode())
