// Server b votes twice in term 1, and forgets that term.
import { Hook } from "./hooks/hook.js";

const hook = new Hook("trace.ndjson", ["a", "b", "c"]);
const ask = { term: 1, lastLogIndex: 0, lastLogTerm: 0 };
hook.state("a", { role: "candidate", term: 1, votedFor: "a" });
hook.state("b", { role: "follower", term: 1, votedFor: "a" });
hook.call("a", "c", "RequestVote", ask)(null);
hook.call("a", "b", "RequestVote", ask)({ term: 1, voteGranted: true });
hook.restart("b");
hook.state("b", { role: "follower", term: 0, votedFor: undefined });
hook.call("c", "b", "RequestVote", ask)({ term: 1, voteGranted: true });
