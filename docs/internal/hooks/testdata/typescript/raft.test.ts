import { throws } from "node:assert";
import { test } from "node:test";
import { Hook } from "./hook.js";

enum Role { Follower, Candidate, Leader }

test("faults", () => {
  const hook = new Hook("faults.ndjson", ["a", "b", "c"]);
  const ask = { term: 1, lastLogIndex: 0, lastLogTerm: 0 };
  hook.state("a", { role: "candidate", term: 1, votedFor: "a" });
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
