// A node for Seedbed, in one file. Time is virtual, and a run repeats exactly with its seed.
//
//   const node = new Node();
//   node.on("echo", async (request, src) => {
//     await node.sleep(10);
//     return { echo: request.echo };   // the reply, of type echo_ok; undefined: no reply
//   });
//   node.run();
//
// A client takes turns, and records its operations:
//
//   node.onTurn(async (turn) => {
//     const op = node.invoke("echo", "hi");
//     const reply = await node.rpc("n1", { type: "echo", echo: "hi" }, 100);
//     if (reply.type === "error") return op.unknown(reply.text);
//     op.ok(reply.echo);
//     node.always(reply.echo === "hi", "the echo is the request", reply);
//   });
//
// Use no setTimeout, Date or Math.random. Print with console.error: stdout carries the messages.
//
// In a scenario with protocol "servers", a node sends no messages. Sockets, timers and clocks are
// simulated there, so a handler may await any client library:
//
//   node.onTurn(async (turn) => {
//     const op = node.invoke("read", null, "x");
//     await get(node.addresses("store")[0], "x").then(op.ok, op.unknown);
//   });
"use strict";

const fs = require("node:fs");
const path = require("node:path");
const readline = require("node:readline");

const Code = Object.freeze({
  TIMEOUT: 0, // the request may have taken effect, or not
  NOT_SUPPORTED: 10,
  UNAVAILABLE: 11, // it had no effect; the client tries another node
  KEY_DOES_NOT_EXIST: 20,
  PRECONDITION_FAILED: 22,
});

const error = (code, text = "") => ({ type: "error", code, text });

// JSON.stringify refuses a BigInt, and writes an Error, a Map and a Set as {}.
function recordable(key, value) {
  // A failed connection or fetch() has its reason only in the errors that it wraps.
  if (value instanceof Error && (value.cause || value.errors?.length)) {
    return `${value} (${[value.cause ?? value.errors].flat().map(String).join("; ")})`;
  }
  if (value instanceof Error || typeof value === "bigint") return String(value);
  if (value instanceof Map) return Object.fromEntries(value);
  return value instanceof Set ? [...value] : value;
}

// As recordable(), but bytes become text, because servers return bytes for text that was written.
function recordableWithText(key, value) {
  const original = this[key]; // before Buffer's toJSON()
  return original instanceof Uint8Array ? Buffer.from(original).toString() : recordable(key, value);
}

// The file and line, such as "bank.js:12", from which `method` was called. The file is relative to
// the working directory if it lies below that, and otherwise a base name.
function callerOf(method) {
  const trace = {};
  Error.captureStackTrace(trace, method);
  const frame = /^ +at (?:async )?(?:[^/\n]* \()?(.+):(\d+):\d+\)?$/m;
  const [, file, line] = frame.exec(trace.stack) ?? [];
  if (!file) return undefined;
  const absolute = file.startsWith("file:") ? require("node:url").fileURLToPath(file) : file;
  const relative = path.relative(".", absolute);
  return `${relative.startsWith("../") ? path.basename(relative) : relative}:${line}`;
}

// Ends the program. An exception could be caught, and the run would then pass.
function misuse(method, what) {
  console.error(`seedbed: ${callerOf(method)}: ${what}`);
  process.exit(2);
}

function checkName(method, name) {
  if (typeof name === "string" && name !== "") return;
  const shown = require("node:util").inspect(name, { depth: 0 }).slice(0, 60);
  misuse(method, `${method.name}() got ${shown} as the name, which is no text: ` +
    "check the order of the arguments");
}

// Refuses objects that are truthy whatever the program meant to test.
function checkCondition(method, condition) {
  const refuse = (kind, remedy) => misuse(method,
    `${method.name}() got a ${kind} as the condition, which is always true: ${remedy}`);
  if (typeof condition === "function") refuse("function", "call it");
  if (typeof condition?.then === "function") refuse("promise", "await it");
  if (typeof condition?.next === "function" &&
      (Symbol.iterator in condition || Symbol.asyncIterator in condition)) {
    refuse("generator or iterator", "use every() or some() on its items");
  }
  if (condition instanceof Boolean) refuse("Boolean object", "use its valueOf()");
  if (typeof condition === "string" && condition.trim().toLowerCase() === "false") {
    refuse("string", "it spells false, so compare it or parse it");
  }
  if (Array.isArray(condition) || condition instanceof Set) {
    // Only a list of conditions is refused. Any other may stand for "not null", as that of match().
    for (const item of condition) {
      if (item === false) refuse("list", "it holds a false, so use every() or some()");
      if (item !== true) break;
    }
  }
}

// console.assert() only prints, so in a client its failure would go unnoticed.
function assertOrExit(condition, ...words) {
  if (!condition) misuse(assertOrExit, `console.assert() failed: ${words.join(" ")}`);
}

// The keys, values and operations that `workload { vary: true }` has drawn for this run. `keys`
// lists all keys, for final reads. The methods use node.random(), so call them within a turn.
class Workload {
  #node;
  #omitted;
  #reported = new Set();

  constructor(node, { keys = 5, max_value_bytes = 0, omitted_operations = 0 } = {}) {
    this.keys = Array.from({ length: keys }, (_, number) => `k${number}`);
    this.maxValueBytes = max_value_bytes;
    this.#node = node;
    this.#omitted = omitted_operations;
  }

  key() {
    return this.keys[this.#node.random(this.keys.length)];
  }

  // One of the names; repeat a name to raise its odds. A run may leave out any but the first.
  choose(...names) {
    if (names.length === 0 || names.some((name) => typeof name !== "string")) {
      misuse(Workload.prototype.choose, 'choose() needs names, as in choose("put", "put", "get")');
    }
    const isOmitted = (_, position) => position > 0 && (this.#omitted >>> position) & 1;
    const omitted = [...new Set(names)].filter(isOmitted);
    for (const name of omitted) {
      if (!this.#reported.has(name)) this.#node.observe("omitted operation", name);
      this.#reported.add(name);
    }
    const kept = names.filter((name) => !omitted.includes(name));
    return kept[this.#node.random(kept.length)];
  }

  // `text`, padded with letters to a drawn size. With `mayBeEmpty`, one value in 16 is "".
  value(text, mayBeEmpty = true) {
    const size = this.#node.random(this.maxValueBytes + 1) >> this.#node.random(8);
    let dice = this.#node.random(2 ** 32); // later draws do not depend on the size
    if (dice % 16 === 0 && mayBeEmpty && this.maxValueBytes > 0) return "";
    const padding = Buffer.alloc(Math.max(size - String(text).length, 0));
    for (let i = 0; i < padding.length; i++) {
      dice = Math.imul(dice, 1664525) + 1013904223;
      padding[i] = 97 + ((dice >>> 16) % 26);
    }
    return text + padding.toString();
  }

  // What a history holds of a text or of bytes. Past 64 bytes, that is "PREFIX#LENGTH#CRC32".
  digest(value) {
    if (value === null || value === undefined) return null;
    const bytes = Buffer.from(value);
    if (bytes.length <= 64) return bytes.toString();
    let crc = -1;
    for (const byte of bytes) {
      crc ^= byte;
      for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (-(crc & 1) & 0xedb88320);
    }
    const prefix = bytes.toString("latin1", 0, 12).replace(/[\x80-\xff]/g, "?");
    return `${prefix}#${bytes.length}#${(~crc >>> 0).toString(16).padStart(8, "0")}`;
  }
}

// From `setup` on it has: id, ids, peers, workload; nowMs, which never goes back; and wallMs, which
// may jump.
// In a scenario with roles it also has its `role`, and in `roles` the ids of each role's nodes.
// With real servers it has all of those from the start, and records without run().
class Node {
  #handlers = new Map();
  #calls = new Map();
  #nextId;
  #state;
  #showsState = false;
  #describeState = null;
  static #operations = 0;
  #earlyRecords = []; // those made before `init`; null afterwards
  #servers = null; // in a scenario with protocol "servers": { records, roles, firstId, onTurn }

  constructor() {
    if (process.env.SEEDBED_RECORDS) this.#joinRealServers();
  }

  // With real servers: the IP addresses of a role's nodes. `roles` has their host names.
  addresses(role) {
    const refuse = (why) => misuse(Node.prototype.addresses, why);
    if (!this.#servers) {
      refuse('addresses() needs a scenario with protocol "servers": use roles and rpc()');
    }
    const { roles } = this.#servers;
    if (!Object.hasOwn(roles, role)) refuse(`there is no role ${role}, only ${Object.keys(roles)}`);
    return roles[role].map((member) => member.address);
  }

  on(type, handler) {
    this.#requireMessages(Node.prototype.on);
    this.#handlers.set(type, handler);
  }

  // Wants no reply. It may be lost, delayed or duplicated.
  send(dest, body, envelope = {}) {
    this.#requireMessages(Node.prototype.send);
    process.stdout.write(JSON.stringify({ src: this.id, dest, body, ...envelope }) + "\n");
  }

  // A promise of the reply, which after `timeoutMs` is the error TIMEOUT. It is never rejected.
  rpc(dest, body, timeoutMs) {
    this.#requireMessages(Node.prototype.rpc);
    const id = this.#nextId++;
    this.send(dest, { ...body, msg_id: id }, { timeout_ms: timeoutMs });
    return new Promise((resolve) => this.#calls.set(id, resolve));
  }

  sleep(ms) {
    if (this.#servers) return new Promise((wake) => setTimeout(wake, ms, { type: "sleep_ok" }));
    return this.rpc("sim", { type: "sleep", ms });
  }

  // A whole number below `bound`, by the seed of the run.
  random(bound) {
    this.#state = BigInt.asUintN(64, this.#state * 6364136223846793005n + 1n);
    return Number(this.#state >> 11n) % bound;
  }

  // What a client does in a turn, which ends when the handler returns or its promise is fulfilled.
  // random() is seeded anew for each turn, so that the shrinker can remove the other turns.
  onTurn(handler) {
    if (/GeneratorFunction/.test(handler[Symbol.toStringTag])) {
      misuse(Node.prototype.onTurn, "the turn handler is a generator, so its code never runs");
    }
    console.assert = assertOrExit;
    if (this.#servers) {
      this.#servers.onTurn = handler;
      return;
    }
    this.on("turn", async ({ number, final, seed, burst = 1, operator = false }) => {
      this.#state = BigInt(seed);
      await handler({ number, final, burst, forOperator: operator });
      return {};
    });
  }

  // Records that the operation `f` begins. End it once; one that never ends counts as unknown.
  invoke(f, value, key) {
    checkName(Node.prototype.invoke, f);
    // With real servers, the processes and threads of a node share the file of records.
    const id = ++Node.#operations + (this.#servers?.firstId ?? 0);
    this.#record({ type: "invoke", id, f, value, key });
    const ok = (...result) => {
      if (typeof result[0]?.then === "function") misuse(ok, "ok() got a promise: await it first");
      this.#record({ type: "ok", id, ...(result.length > 0 && { value: result[0] ?? null }) });
    };
    return {
      // It happened. Without an argument its result is `value`; undefined counts as null.
      ok,
      // It did not happen, and never will.
      fail: (error) => this.#record({ type: "fail", id, error }),
      // It may have happened, or may still happen, as after a timeout.
      unknown: (error) => this.#record({ type: "unknown", id, error }),
    };
  }

  // The run fails if `condition` is falsy, and the report shows `details`. The node goes on.
  // Keep `name` constant, and put what varies into `details`.
  always(condition, name, details) {
    checkName(Node.prototype.always, name);
    checkCondition(Node.prototype.always, condition);
    const violation = condition ? {} : { details, place: callerOf(Node.prototype.always) };
    this.#record({ type: "assert", kind: "always", name, holds: !!condition, ...violation });
  }

  // A hunt has a gap in its coverage unless `condition` is truthy at least once.
  sometimes(condition, name) {
    checkName(Node.prototype.sometimes, name);
    checkCondition(Node.prototype.sometimes, condition);
    this.#record({ type: "assert", kind: "sometimes", name, holds: !!condition });
  }

  // Hunts count the runs that get here. After declare(name), one of them must.
  reachable(name) {
    checkName(Node.prototype.reachable, name);
    this.#record({ type: "assert", kind: "reachable", name });
  }

  // The run fails if it gets here. The node goes on.
  unreachable(name, details) {
    checkName(Node.prototype.unreachable, name);
    const place = callerOf(Node.prototype.unreachable);
    this.#record({ type: "assert", kind: "unreachable", name, details, place });
  }

  // Announces an assertion, so that a hunt that never reaches it has a gap.
  declare(name, kind = "reachable") {
    if (!["always", "sometimes", "reachable", "unreachable"].includes(kind)) {
      misuse(Node.prototype.declare, `"${kind}" is no kind of assertion: call ` +
        "declare(name, kind), where the kind is always, sometimes, reachable or unreachable");
    }
    checkName(Node.prototype.declare, name);
    this.#record({ type: "declare", kind, name });
  }

  // Records a fact for the scenario's checker.
  observe(name, value) {
    checkName(Node.prototype.observe, name);
    this.#record({ type: "observe", name, value });
  }

  // Shows the object that `describe` returns in `seedbed play`, after each step of the node.
  // `describe` must change nothing. It is called only if the scenario sets show_state.
  showState(describe) {
    const refuse = (why) => misuse(Node.prototype.showState, why);
    if (typeof describe !== "function") refuse("showState() takes a function: () => ({ term })");
    if (this.#servers) refuse('with protocol "servers", use observe("state", ...)');
    this.#describeState = describe;
  }

  // Tells guided hunts how far the node is from something rare: smaller is nearer.
  nearMiss(name, distance) {
    checkName(Node.prototype.nearMiss, name);
    this.#record({ type: "near_miss", name, distance });
  }

  // Serves for good. Requests wait until `setup`, which may be async, has returned.
  // With real servers, the program ends as any other does, once it has nothing left to wait for.
  run(setup = () => {}) {
    if (this.#servers) {
      this.#takeTurns(setup).catch((failure) => {
        console.error(failure); // a listener for unhandled rejections could swallow it
        process.exit(1);
      });
      return;
    }
    this.on("init", async (init) => {
      this.id = init.node_id;
      this.ids = init.node_ids;
      this.peers = this.ids.filter((other) => other !== this.id);
      // Without roles these names stay free: many programs keep a state of their own in `role`.
      if (init.role) Object.assign(this, { role: init.role, roles: init.roles });
      this.workload ??= new Workload(this, init.workload);
      this.#nextId = init.sim.first_msg_id;
      this.#state = BigInt(init.sim.seed);
      this.#showsState = init.sim.show_state === true;
      this.send("sim", { type: "hello", sim: { v: 1 } });
      for (const record of this.#earlyRecords) this.send("sim", record);
      this.#earlyRecords = null;
      await setup();
      return {};
    });
    readline.createInterface({ input: process.stdin }).on("line", (line) => {
      this.#handle(JSON.parse(line));
      // By then every promise has gone as far as it can.
      setImmediate(() => this.#endStep());
    });
  }

  #endStep() {
    if (this.#showsState && this.#describeState) {
      const value = this.#describeState();
      this.#record({ type: "observe", name: "state", value, page_only: true });
    }
    this.send("sim", { type: "done" });
  }

  #joinRealServers() {
    const description = fs.readFileSync("/proc/seedbed/node.json", "utf8");
    const { name, role, roles, workload } = JSON.parse(description);
    this.workload ??= new Workload(this, workload);
    const firstId = process.pid * 1e9 + require("node:worker_threads").threadId * 1e6;
    this.#servers = { records: fs.openSync(process.env.SEEDBED_RECORDS, "a"), roles, firstId };
    this.#state = BigInt(Math.floor(Math.random() * 2 ** 53)); // which follows the run's seed
    this.id = name;
    this.role = role;
    const namesOf = ([ofRole, members]) => [ofRole, members.map((member) => member.name)];
    this.roles = Object.fromEntries(Object.entries(roles).map(namesOf));
    this.ids = Object.values(this.roles).flat().filter((id) => id[0] === "n");
    this.ids.sort((a, b) => a.slice(1) - b.slice(1));
    this.peers = this.ids.filter((other) => other !== name);
    Object.defineProperties(this, {
      nowMs: { get: () => Math.floor(process.uptime() * 1000) },
      wallMs: { get: Date.now },
    });
  }

  async #takeTurns(setup) {
    await setup();
    if (!this.#servers.onTurn) return;
    this.#record({ type: "turn", kinds: true });
    for await (const line of readline.createInterface({ input: process.stdin })) {
      const [number, phase, seed, kind = ""] = line.split(" ");
      this.#state = BigInt(seed);
      await this.#servers.onTurn({
        number: Number(number),
        final: phase === "final",
        burst: Number(kind.match(/^burst=(\d+)$/)?.[1] ?? 1),
        forOperator: kind === "operator",
      });
      this.#record({ type: "turn", kinds: true });
    }
  }

  #requireMessages(method) {
    if (!this.#servers) return;
    misuse(method, 'a scenario with protocol "servers" has no messages between nodes: instead of ' +
      "on(), send() and rpc(), use files, and sockets to addresses(role)");
  }

  #record(fields) {
    if (this.#servers) {
      fs.writeSync(this.#servers.records, JSON.stringify(fields, recordableWithText) + "\n");
      return;
    }
    const record = JSON.parse(JSON.stringify(fields, recordable));
    if (this.#earlyRecords) this.#earlyRecords.push(record);
    else this.send("sim", record);
  }

  async #handle({ src, body, now_ms, wall_ms }) {
    this.nowMs = now_ms;
    this.wallMs = wall_ms;
    if ("in_reply_to" in body) {
      this.#calls.get(body.in_reply_to)?.(body);
      this.#calls.delete(body.in_reply_to);
      return;
    }
    const handler = this.#handlers.get(body.type);
    const reply = handler ? await handler(body, src) : error(Code.NOT_SUPPORTED, "no handler");
    if (reply && "msg_id" in body) {
      this.send(src, { type: `${body.type}_ok`, ...reply, in_reply_to: body.msg_id });
    }
  }
}

module.exports = { Code, Node, error };
