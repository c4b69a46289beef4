// The plugin of `seedbed exec --suite` for Jest. It runs inside the simulation, as the `testRunner`
// of each file, and lets jest-circus do the work. When the file has defined its tests, the plugin
// asks Seedbed which of them to run, and skips the others.
"use strict";

const { realpathSync, writeFileSync } = require("node:fs");
const { createRequire } = require("node:module");
const { relative } = require("node:path");
const gate = require("./node_gate.cjs");

// Each package depends on the next, which matters if they are not installed side by side.
const circus = ["jest-cli", "jest-config", "jest-circus/runner"].reduce(
  (file, name) => createRequire(file).resolve(name),
  realpathSync(process.env.SEEDBED_NODE_PROGRAM));

const listing = { tests: [], varies: false };
let hasReported = false;

/** @typedef {{name: string, type: string, mode?: string, children?: Entry[]}} Entry */

/** @param {Entry} block
 * @param {string[]} names of the enclosing blocks
 * @returns {{entry: Entry, name: string}[]} */
function testsIn(block, names = []) {
  return block.children.flatMap((entry) => entry.type === "test"
    ? [{ entry, name: [...names, entry.name].join(" > ") }]
    : testsIn(entry, [...names, entry.name]));
}

/** A skipped block runs no hooks either.
 * @param {Entry} entry
 * @param {Map<Entry, object>} chosen
 * @returns {boolean} whether it has a chosen test */
function skipOthers(entry, chosen) {
  const isNeeded = chosen.has(entry)
    || (entry.children ?? []).filter((child) => skipOthers(child, chosen)).length > 0;
  if (!isNeeded) entry.mode = "skip";
  return isNeeded;
}

/** One file of tests, in one project. */
class TestFile {
  constructor(config, path) {
    this.file = relative(process.cwd(), path);
    this.group = this.file + (config.displayName ? ` (${config.displayName.name})` : "");
    this.chosen = new Map();
    this.results = new Map();
  }

  choose(root) {
    const ids = new Set(gate.askForTests());
    const tests = gate.withIds(testsIn(root), `${this.group} > `);
    for (const test of tests) {
      if (ids.has(test.id) || (gate.isTogether && ids.size === 0))
        this.chosen.set(test.entry, test);
    }
    if (!gate.isTogether && ids.size === 0) {
      listing.varies ||= listing.tests.length > 0 || tests.some(({ entry }) => entry.concurrent);
      for (const { name, id } of tests)
        listing.tests.push({ file: this.file, group: this.group, name, id });
    }
    skipOthers(root, this.chosen);
  }

  /** The first attempt of a test counts. */
  note({ id }, outcome, errors = []) {
    const known = this.results.get(id)?.outcome;
    if (known === "failed" || (known && outcome !== "failed")) return;
    // Jest pairs what was thrown with an error from the definition of the test.
    const site = [errors[0]].flat().map(gate.describeError).find((fields) => fields.site);
    this.results.set(id, { id, outcome, ...(outcome === "failed" && { test: id, ...site }) });
    if (gate.isTogether) gate.sendResult(this.results.get(id));
  }

  handle({ name, test }, state) {
    if (name === "run_start") this.choose(state.rootDescribeBlock);
    // These come from an afterAll, or from no test at all.
    if (name === "run_finish" && state.unhandledErrors.length > 0 && this.chosen.size > 0) {
      this.note([...this.chosen.values()].at(-1), "failed", state.unhandledErrors);
    }
    if (!this.chosen.has(test)) return;
    if (name === "test_skip" || name === "test_todo") this.note(this.chosen.get(test), "skipped");
    if (name === "test_done") {
      this.note(this.chosen.get(test), test.errors.length > 0 ? "failed" : "passed", test.errors);
    }
  }

  /** Ends the run of a test alone. What Jest does afterwards is about the whole suite. */
  leave(fileResult) {
    const [result] = this.results.values();
    gate.sendReport(result);
    hasReported = true;
    writeFileSync(1, fileResult.failureMessage ?? "");
    process.reallyExit(result.outcome === "failed" ? 1 : 0);
  }
}

module.exports = async (globalConfig, config, environment, runtime, path, ...others) => {
  const file = new TestFile(config, path);
  listing.varies ||= Boolean(globalConfig.randomize);
  const ownHandler = environment.handleTestEvent?.bind(environment);
  environment.handleTestEvent = (event, state) => {
    file.handle(event, state);
    return ownHandler?.(event, state);
  };
  const runner = require(circus);
  try {
    const result =
      await (runner.default ?? runner)(globalConfig, config, environment, runtime, path, ...others);
    if (!gate.isTogether && file.results.size > 0) file.leave(result);
    return result;
  } catch (error) {
    listing.tests.push({
      file: file.file,
      group: file.group,
      name: "(all tests)",
      error: String(error?.stack ?? error)
    });
    throw error;
  }
};

process.on("exit", () => {
  if (gate.isTogether || hasReported) return;
  gate.sendReport(gate.askForTests().length === 0 ? listing : { outcome: "absent" });
});
