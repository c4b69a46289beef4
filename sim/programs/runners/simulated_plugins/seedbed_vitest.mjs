// The plugin of `seedbed exec --suite` for Vitest: a reporter that runs inside the simulation. It
// selects the files, gives each project the runner of vitest_runner.mjs, and reports the results.
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { gate, namesOf, testsOf } from "./vitest_tasks.mjs";

const FOLDER = process.cwd();
const MINUTE_MS = 60_000;

/** A test has failed if its first attempt has, or a hook of one of its suites.
 * @param {{id: string, task: object, suites: object[]}} test */
function resultOf({ id, task, suites }) {
  const own = task.result?.state === "fail" || task.result?.retryCount > 0 ? [task] : [];
  const failed = [...own, ...suites].find((one) => one === task || one.result?.errors?.length > 0);
  if (!failed) return { id, outcome: task.result?.state === "pass" ? "passed" : "skipped" };
  const error = failed.result.errors?.[0];
  writeFileSync(1, `FAILED ${id}\n${error?.stack ?? ""}\n${error?.diff ?? ""}\n`);
  return { id, outcome: "failed", test: id, ...gate.describeError(error) };
}

function entriesOf(file) {
  const { path, group } = namesOf(file, FOLDER);
  const common = { file: [file.projectName ?? "", path], group };
  const error = file.result?.errors?.[0];
  if (error) return [{ ...common, name: "(all tests)", error: error.stack ?? error.message }];
  return testsOf(file, FOLDER).map(({ name, id }) => ({ ...common, name, id }));
}

export default class {
  onInit(vitest) {
    this.vitest = vitest;
    process.env.SEEDBED_NODE_FOLDER = FOLDER;
    const named = JSON.parse(process.env.SEEDBED_TEST_FILES ?? "null");
    for (const { config } of vitest.projects) {
      config.runner = "/proc/seedbed/vitest_runner.mjs";
      if (!named) continue;
      config.includeSource = [];
      config.include = named.filter(([project]) => project === (config.name ?? ""))
        .map(([, path]) => resolve(path).replace(/[\\*?()[\]{}!+@|]/g, "\\$&"));
    }
    // The default seed of a shuffle is the time, which each run has anew.
    for (const { sequence } of [vitest, ...vitest.projects].map(({ config }) => config)) {
      if (Math.abs(sequence.seed - Date.now()) < MINUTE_MS)
        sequence.seed = Math.floor(Math.random() * 2 ** 31);
    }
  }

  onTestRunEnd(_modules, errors) {
    this.report(errors);
  }

  // Before Vitest 3.
  onFinished(_files, errors) {
    this.report(errors);
  }

  /** @param {object[]} errors that no test has handled */
  report(errors = []) {
    if (this.hasReported) return;
    this.hasReported = true;
    for (const error of errors) writeFileSync(1, `Unhandled: ${error?.stack ?? error}\n`);
    const ids = new Set(gate.askForTests());
    const files = this.vitest.state.getFiles();
    const tests = files.flatMap((file) => testsOf(file, FOLDER));
    const chosen = tests.filter(({ id }) => ids.size === 0 || ids.has(id));
    if (gate.isTogether) {
      for (const test of chosen) gate.sendResult(resultOf(test));
    } else if (ids.size > 0) {
      for (const { result } of files) writeFileSync(1, result?.errors?.[0]?.stack ?? "");
      gate.sendReport(chosen.map(resultOf)[0] ?? { outcome: "absent" });
    } else {
      const varies = files.length > 1 || Boolean(this.vitest.config.sequence.shuffle)
        || tests.some(({ task }) => task.concurrent);
      gate.sendReport({ tests: files.flatMap(entriesOf), varies });
    }
  }
}
