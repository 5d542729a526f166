// Records a Raft for tracecheck. It needs Node.js.
//
//     const hook = new Hook("trace.ndjson", ["a", "b", "c"]);           // once for each test, with the voters
//     const hook = Hook.forServer("traces", me, voters);                // or at each start, if a server is a process
//     hook.state(me, { role: "leader", term: 2, votedFor: "a", commitIndex: 1, log: entries });
//     const returned = hook.call(me, peer, "RequestVote", request);     // before a call
//     returned(reply);                                                  // after it, with null if it has failed
//
// Write the state after every step, before the next await and before the step's messages can arrive. Never write it on a timer.
// Record nothing of an instance that the test has killed. See tracecheck help recorders.
import { Buffer } from "node:buffer";
import { appendFileSync, closeSync, mkdirSync, openSync, readSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";

type Server = string | number;

function plain(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key]; // a Buffer has already been through its toJSON
  if (ArrayBuffer.isView(original)) return Buffer.from(original.buffer, original.byteOffset, original.byteLength).toString("hex");
  if (value instanceof Map) return Object.fromEntries(value);
  if (value instanceof Object && Symbol.iterator in value) return Array.from(value as Iterable<unknown>);
  return typeof value === "bigint" ? Number(value) : (value ?? null);
}

function json(value: unknown): string {
  return JSON.stringify(value, plain);
}

/** Turns a map from indexes to entries into a list. */
function listEntries(log: Map<unknown, object>): object[] {
  return Array.from(log, ([index, entry]) => ({ ...entry, index: Number(index) })).sort((a, b) => a.index - b.index);
}

function message(from: Server, to: Server, call: string, body: object): object {
  return { from, to, call, request: JSON.parse(json(body)) as unknown };
}

/** Reports whether a process was killed while it wrote the last line. */
function isTorn(path: string): boolean {
  const size = statSync(path, { throwIfNoEntry: false })?.size;
  if (!size) return false;
  const file = openSync(path, "r");
  const last = new Uint8Array(1);
  readSync(file, last, 0, 1, size - 1);
  closeSync(file);
  return last[0] !== "\n".charCodeAt(0);
}

export class Hook {
  private readonly path: string;
  private readonly last = new Map<Server, string>(); // the last state of each server

  /** Begins a trace, whose header may have further keys, such as profile. Without voters, it adds to one that another process has begun. */
  constructor(path: string, voters: Iterable<Server> = [], header: object = {}) {
    this.path = path;
    const list = Array.from(voters);
    if (list.length > 0) writeFileSync(path, json({ tracecheck: 1, voters: list, wholeRun: true, ...header }) + "\n");
    else if (isTorn(path)) appendFileSync(path, "\n");
  }

  /** Opens the file of one server, and records a restart if that has lines. Each run needs an empty folder, and one machine's clock. */
  static forServer(folder: string, server: Server, voters: Iterable<Server>, header: object = {}): Hook {
    mkdirSync(folder, { recursive: true });
    const path = join(folder, String(server).replace(/[^\p{L}\d.-]/gu, "_") + ".ndjson");
    if (!statSync(path, { throwIfNoEntry: false })?.size) return new Hook(path, voters, { conventions: { inOrder: true }, ...header });
    const hook = new Hook(path);
    hook.restart(server);
    return hook;
  }

  /** Records the state of a server, unless it is unchanged. */
  state(server: Server, state: object): void {
    const values: Record<string, unknown> = { server, ...state };
    if ("role" in values && typeof values["role"] !== "string") {
      throw new TypeError(`tracecheck: the role ${json(values["role"])} has no name; pass "follower", "candidate" or "leader", or Role[role] for an enum`);
    }
    if (values["log"] instanceof Map) values["log"] = listEntries(values["log"]);
    const line = json(values);
    if (this.last.get(server) !== line) this.write(JSON.parse(line) as object);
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
    const time = Math.round((performance.timeOrigin + performance.now()) * 1000); // in microseconds; Date is too coarse
    appendFileSync(this.path, json({ time, ...line }) + "\n");
  }
}
