// The plugin of `seedbed exec --suite` for node:test. It runs inside the simulation, both as a
// preloaded module and as the reporter of one file of tests.
//
// --test-name-pattern has selected the tests, and perhaps others of the same name. The reporter
// says how the chosen ones ended. If Seedbed names none, it reports the list of the tests that have
// run.
"use strict";

const { createHook } = require("node:async_hooks");
const { writeFileSync } = require("node:fs");
const { inspect } = require("node:util");
const gate = require("./node_gate.cjs");

/** @typedef {{name: string, isSuite: boolean, isSkipped: boolean, error?: Error,
 *             children: Result[]}} Result */
/** @type {Result[][]} By depth: the results whose parents have yet to end. */
const ended = [[]];
let hasSummary = false;

/** The first resource of a test that waits for a timer, a thread or a socket. */
let activity = "none";
const OF_ONE_THREAD = ["Immediate", "Microtask", "PROMISE", "Test", "TickObject"];
const resourceWatch = createHook({
  init(_id, type) {
    if (activity === "none" && !OF_ONE_THREAD.includes(type)) activity = type;
  },
});

/** The tests among `results`. Subtests exist only while their test runs, and so are part of it.
 * @param {Result[]} results
 * @param {Result[]} suites that enclose them */
function testsIn(results, suites = []) {
  return results.flatMap((result) => {
    const path = [...suites, result];
    if (result.isSuite && result.children.length > 0) return testsIn(result.children, path);
    if (result.isSuite && !result.error && !result.isSkipped) return [];
    return [{ result, suites, name: path.map((one) => one.name).join(" > ") }];
  });
}

/** @param {Result} result */
function ownError(result) {
  return result.error?.failureType === "subtestsFailed" ? undefined : result.error;
}

/** @param {Result} result */
function firstError(result) {
  return ownError(result) ?? result.children.map(firstError).find(Boolean);
}

/** @param {{id: string, name: string, result: Result, suites: Result[]}} test */
function resultOf({ id, name, result, suites }) {
  const error = suites.map(ownError).find(Boolean) ?? firstError(result);
  if (!error) return { outcome: result.isSkipped ? "skipped" : "passed" };
  writeFileSync(1, `${name}\n${inspect(error.cause ?? error)}\n`);
  const site = gate.describeError(error.cause instanceof Error ? error.cause : error);
  return {
    outcome: "failed",
    test: gate.isTogether ? id : name,
    exception: error.failureType,
    ...site
  };
}

/** @param {string[]} ids */
function report(ids) {
  const tests = gate.withIds(testsIn(ended[0]));
  if (ids.length === 0 && !gate.isTogether) {
    const escaped = (text) => text.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&").replace(/\p{Cc}/gu, "[^]");
    return gate.sendReport({ tests: tests.map(({ result, name, id }) => (
      { name, id, skipped: result.isSkipped, pattern: `^${escaped(result.name)}$` })) });
  }
  const chosen = tests.filter(({ id }) => ids.length === 0 || ids.includes(id));
  const results = chosen.map(resultOf);
  // The status may be that of a namesake, or of another suite, which has a result of its own.
  const hasOtherFailure = tests.some((test) => !chosen.includes(test) && test.result.error);
  if (hasOtherFailure && results.every(({ outcome }) => outcome !== "failed")) process.exitCode = 0;
  if (!gate.isTogether) return gate.sendReport({ outcome: "absent", ...results[0], activity });
  chosen.forEach(({ id }, position) => gate.sendResult({ id, ...results[position] }));
}

module.exports = async function* reporter(events) {
  for await (const { type, data } of events) {
    hasSummary ||= type === "test:plan" && data.nesting === 0;
    // The others count the tests, most of which were not selected.
    if (type === "test:diagnostic" && !/^\w+ [\d.]+$/.test(data.message)) yield `${data.message}\n`;
    if (type !== "test:pass" && type !== "test:fail") continue;
    const isSkipped = [data.skip, data.todo].some((reason) => (reason ?? false) !== false);
    const error = isSkipped ? undefined : data.details.error;
    const children = ended.splice(data.nesting + 1)[0] ?? [];
    (ended[data.nesting] ??= []).push(
      { name: data.name, isSuite: data.details.type === "suite", isSkipped, error, children });
  }
};

if (require("node:worker_threads").isMainThread) {
  // A process that a test forks must not inherit this plugin.
  process.execArgv = process.execArgv.filter((word) => !word.endsWith(__filename));
  require("node:test").beforeEach(() => {
    gate.askForTests();
    resourceWatch.enable();
  });
  // At that event, node:test sets a timer of its own.
  process.prependListener("beforeExit", () => resourceWatch.disable());
  process.on("exit", () => {
    if (hasSummary) report(gate.askForTests());
  });
}
