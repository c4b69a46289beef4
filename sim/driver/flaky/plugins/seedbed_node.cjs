// The plugin of `seedbed exec --suite` for node:test. It runs inside the simulation, both as a
// preloaded module and as the reporter of one file of tests.
//
// --test-name-pattern has selected the test, and perhaps others of the same name. The reporter says
// how the chosen one ended. If Seedbed names none, it reports the list of the tests that have run.
"use strict";

const { createHook } = require("node:async_hooks");
const { existsSync, readFileSync, writeFileSync } = require("node:fs");
const { basename } = require("node:path");
const { inspect } = require("node:util");

const CHOICE_FILE = "/proc/seedbed/test";
const REPORT_FILE = "/proc/seedbed/report";

/** @returns {string} */
function askForTest() {
  while (!existsSync(CHOICE_FILE)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3);
  return readFileSync(CHOICE_FILE, "utf8");
}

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

/** @param {Error} error */
function describeError(error) {
  const cause = error.cause instanceof Error ? error.cause : error;
  const frames = [...String(cause.stack).matchAll(/^ +at .*?(\/[^()\n]*):(\d+):\d+\)?$/gm)];
  const [, file, line] = frames.find(([text]) => !/node:|node_modules/.test(text)) ?? [];
  if (!file) return { exception: error.failureType };
  const path = file.replace(/^\/+/, "/");
  const statement = existsSync(path) ? readFileSync(path, "utf8").split("\n")[line - 1] : "";
  return {
    exception: cause.name,
    site: `${basename(path)}: ${statement?.trim().slice(0, 200)}`,
    place: `${basename(path)}:${line}`,
  };
}

/** @param {string} id */
function reportOf(id) {
  const counts = new Map();
  const tests = testsIn(ended[0]).map((test) => {
    counts.set(test.name, (counts.get(test.name) ?? 0) + 1);
    const name = counts.get(test.name) > 1 ? `${test.name} #${counts.get(test.name)}` : test.name;
    return { ...test, name, id: JSON.stringify(name).slice(1, -1) };
  });
  if (!id) {
    const escaped = (text) => text.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&").replace(/\p{Cc}/gu, "[^]");
    return { tests: tests.map(({ result, name, id }) => (
      { name, id, skipped: result.isSkipped, pattern: `^${escaped(result.name)}$` })) };
  }
  const test = tests.find((one) => one.id === id);
  if (!test) return { outcome: "absent" };
  const error = test.suites.map(ownError).find(Boolean) ?? firstError(test.result);
  if (error) {
    writeFileSync(1, `${test.name}\n${inspect(error.cause ?? error)}\n`);
    return { outcome: "failed", test: test.name, activity, ...describeError(error) };
  }
  // A namesake has failed.
  if (tests.some((other) => other.result.error && other.result.name === test.result.name)) {
    process.exitCode = 0;
  }
  return { outcome: test.result.isSkipped ? "skipped" : "passed", activity };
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
    askForTest();
    resourceWatch.enable();
  });
  // At that event, node:test sets a timer of its own.
  process.prependListener("beforeExit", () => resourceWatch.disable());
  process.on("exit", () => {
    if (hasSummary) writeFileSync(REPORT_FILE, JSON.stringify(reportOf(askForTest())));
  });
}
