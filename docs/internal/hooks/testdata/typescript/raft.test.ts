import { throws } from "node:assert";
import { test } from "node:test";
import { Hook } from "./hook.js";

enum Role { Follower, Candidate, Leader }

test("faults", () => {
  const hook = new Hook("faults.ndjson", ["a", "b", "c"]);
  const ask = { term: 1, lastLogIndex: 0, lastLogTerm: 0 };
  hook.state("a", { role: "candidate", term: 1, votedFor: "a" });
  hook.state("c", { role: "candidate", term: 1, votedFor: "c" });
  hook.state("b", { role: "follower", term: 1, votedFor: "a" });
  hook.call("a", "c", "RequestVote", ask)(null);
  hook.call("a", "b", "RequestVote", ask)({ term: 1, voteGranted: true });
  hook.restart("b");
  hook.state("b", { role: "follower", term: 0, votedFor: undefined });
  hook.call("c", "b", "RequestVote", ask)({ term: 1, voteGranted: true });
});

test("values", () => {
  const voters = new Set(["a"]);
  const entry = { term: 1n, command: new Map([["x", 1]]) };
  const hook = new Hook("values.ndjson", voters, { profile: { configOnApply: true } });
  for (let i = 0; i < 2; i++) hook.state("a", { role: Role[Role.Leader], votedFor: "a", log: [entry], config: { voters } });
  hook.state("a", { votedFor: undefined, log: new Map([[10, entry], [9, entry]]) });
  new Hook("values.ndjson").applied("a", 1, "x");
  throws(() => hook.state("a", { role: Role.Leader }), /the role 2 has no name/);
});

test("process", () => {
  Hook.forServer(".", "torn", ["torn"]);
  Hook.forServer("process", "a:1", ["a:1", "b"]).call("a:1", "b", "PreVote", { term: 1 })(null);
  Hook.forServer("process", "a:1", ["a:1", "b"]).send("a:1", "b", "PreVote", { term: 1 });
});

test("long run", () => {
  const hook = new Hook("long.ndjson", ["a", "b", "c"]);
  const state = (server: string, role: string, commitIndex: number, ...log: object[]) =>
    hook.state(server, { role, term: 1, votedFor: "a", commitIndex, log });
  state("a", "candidate", 0);
  state("b", "follower", 0);
  for (let i = 1; i <= Number(process.env["ENTRIES"]); i++) {
    const entry = { index: i, term: 1, command: `x${i}` };
    state("a", "leader", i - 1, entry);
    for (const peer of ["b", "c"]) {
      state(peer, "follower", i - 1, entry);
      const request = { term: 1, prevLogIndex: i - 1, prevLogTerm: Math.min(i - 1, 1), entries: [entry], leaderCommit: i - 1 };
      hook.call("a", peer, "AppendEntries", request)({ term: 1, success: true });
    }
    state("a", "leader", i, entry);
    hook.applied("a", i, entry.command);
  }
});
