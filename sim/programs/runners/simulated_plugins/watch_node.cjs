// Loaded into each process of a user's own command inside the simulation. It gives a test runner
// the option with which that reports its results. It is also the reporter of `node --test`.
"use strict";

const { existsSync, realpathSync } = require("node:fs");
const { sendResult } = require("./node_gate.cjs");

const program = existsSync(process.argv[1] ?? "") ? realpathSync(process.argv[1]) : "";
const runners = JSON.parse(process.env.SEEDBED_NODE_RUNNERS ?? "{}");
const [, name] = program.match(/^.*\/node_modules\/([^/]+)\//) ?? [];
if (!process.env.SEEDBED_NODE_PROGRAM && Object.hasOwn(runners, name ?? "")) {
  process.env.SEEDBED_NODE_PROGRAM = program;
  process.argv.push(runners[name]);
  sendResult({});
}

module.exports = async function* reporter(events) {
  sendResult({});
  for await (const { type, data } of events) {
    if ((type !== "test:pass" && type !== "test:fail") || data.details.type === "suite") continue;
    const isSkipped = [data.skip, data.todo].some((reason) => (reason ?? false) !== false);
    const outcome = type === "test:pass" ? "passed" : "failed";
    sendResult({ id: data.name, outcome: isSkipped ? "skipped" : outcome });
    yield `${data.name}\n`;
  }
};
