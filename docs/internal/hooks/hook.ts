// Records a Raft for tracecheck. It needs Node.js.
//
//     const hook = new Hook("trace.ndjson", ["a", "b", "c"]);           // once for each test, with the voters
//     hook.state(me, { role: "leader", term: 2, votedFor: "a", commitIndex: 1, log: entries });
//     const returned = hook.call(me, peer, "RequestVote", request);     // before a call
//     returned(reply);                                                  // after it, with null if it has failed
//
// Write the state after every step, before the next await and before the step's messages can arrive. Never write it on a timer.
// Record nothing of an instance that the test has killed. See tracecheck help recorders.
import { appendFileSync, writeFileSync } from "node:fs";

type Server = string | number;

function json(value: unknown): string {
  return JSON.stringify(value, (_, v: unknown) => (typeof v === "bigint" ? Number(v) : (v ?? null)));
}

function message(from: Server, to: Server, call: string, body: object): object {
  return { from, to, call, request: JSON.parse(json(body)) as unknown };
}

export class Hook {
  private readonly path: string;
  private readonly last = new Map<Server, string>(); // the last state of each server

  /** Begins a trace. Without voters, it adds to one that another process has begun. */
  constructor(path: string, voters: Server[] = []) {
    this.path = path;
    if (voters.length > 0) writeFileSync(path, json({ tracecheck: 1, voters, wholeRun: true }) + "\n");
  }

  /** Records the state of a server, unless it is unchanged. */
  state(server: Server, state: object): void {
    const line = json({ server, ...state });
    if (this.last.get(server) !== line) appendFileSync(this.path, line + "\n");
    this.last.set(server, line);
  }

  /** Records that a server has started again. Its next state is the one that it has loaded from its disk. */
  restart(server: Server): void {
    this.last.delete(server);
    this.write({ restart: server });
  }

  /** Takes a request before it is sent. Give the reply to the result, before the caller acts on it. */
  call(from: Server, to: Server, name: string, request: object): (reply: object | null) => void {
    const line = message(from, to, name, request);
    return (reply) => this.write({ ...line, reply });
  }

  /** Records a request or a reply that is a message of its own, when it is sent. */
  send(from: Server, to: Server, name: string, body: object): void {
    this.write(message(from, to, name, body));
  }

  applied(server: Server, index: number, command: unknown): void {
    this.write({ server, applied: { index, entry: command } });
  }

  private write(line: object): void {
    appendFileSync(this.path, json(line) + "\n");
  }
}
