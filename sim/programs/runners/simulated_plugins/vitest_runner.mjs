// The runner in each worker of Vitest. When a file has defined its tests, it asks Seedbed which of
// them to run, and skips the others. A skipped suite runs no hooks either.
import * as vitest from "vitest";
import { gate, testsOf } from "./vitest_tasks.mjs";

const OLDER_MODULE = "vitest/runners"; // before Vitest 4.1
const Runner = vitest.TestRunner ?? (await import(OLDER_MODULE)).VitestTestRunner;

export default class extends Runner {
  async onBeforeRunFiles(files) {
    await super.onBeforeRunFiles?.(files);
    const ids = new Set(gate.askForTests());
    if (gate.isTogether && ids.size === 0) return;
    for (const file of files) {
      const tests = testsOf(file, process.env.SEEDBED_NODE_FOLDER);
      const tasksOf = ({ task, suites }) => [task, ...suites];
      const needed = new Set(tests.filter(({ id }) => ids.has(id)).flatMap(tasksOf));
      for (const task of tests.flatMap(tasksOf)) {
        if (!needed.has(task)) task.mode = "skip";
      }
    }
  }
}
