// A node for Seedbed, in one file. Time is virtual, and a run repeats exactly with its seed.
//
//   const node = new Node();
//   node.on("echo", async (request, src) => {
//     await node.sleep(10);
//     return { echo: request.echo };   // the reply, of type echo_ok; undefined: no reply
//   });
//   node.run();
//
// Use no setTimeout, Date or Math.random. Print with console.error: stdout carries the messages.
"use strict";

const readline = require("node:readline");

const Code = Object.freeze({
  TIMEOUT: 0, // the request may have taken effect, or not
  NOT_SUPPORTED: 10,
  UNAVAILABLE: 11, // it had no effect; the client tries another node
  KEY_DOES_NOT_EXIST: 20,
  PRECONDITION_FAILED: 22,
});

const error = (code, text = "") => ({ type: "error", code, text });

// From `setup` on it has: id, ids, peers; nowMs, which never goes back; and wallMs, which may jump.
class Node {
  #handlers = new Map();
  #calls = new Map();
  #nextId;
  #state;

  on(type, handler) {
    this.#handlers.set(type, handler);
  }

  // Wants no reply. It may be lost, delayed or duplicated.
  send(dest, body, envelope = {}) {
    process.stdout.write(JSON.stringify({ src: this.id, dest, body, ...envelope }) + "\n");
  }

  // A promise of the reply, which after `timeoutMs` is the error TIMEOUT. It is never rejected.
  rpc(dest, body, timeoutMs) {
    const id = this.#nextId++;
    this.send(dest, { ...body, msg_id: id }, { timeout_ms: timeoutMs });
    return new Promise((resolve) => this.#calls.set(id, resolve));
  }

  sleep(ms) {
    return this.rpc("sim", { type: "sleep", ms });
  }

  // A whole number below `bound`, by the seed of the run.
  random(bound) {
    this.#state = BigInt.asUintN(64, this.#state * 6364136223846793005n + 1n);
    return Number(this.#state >> 11n) % bound;
  }

  // Serves for good. Requests wait until `setup`, which may be async, has returned.
  run(setup = () => {}) {
    this.on("init", async (init) => {
      this.id = init.node_id;
      this.ids = init.node_ids;
      this.peers = this.ids.filter((other) => other !== this.id);
      this.#nextId = init.sim.first_msg_id;
      this.#state = BigInt(init.sim.seed);
      this.send("sim", { type: "hello", sim: { v: 1 } });
      await setup();
      return {};
    });
    readline.createInterface({ input: process.stdin }).on("line", (line) => {
      this.#handle(JSON.parse(line));
      // By then every promise has gone as far as it can.
      setImmediate(() => this.send("sim", { type: "done" }));
    });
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
