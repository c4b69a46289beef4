// What the plugins for Node.js share: the files through which they speak with Seedbed.
"use strict";

const { existsSync, readFileSync, writeFileSync } = require("node:fs");
const { basename } = require("node:path");

const CHOICE_FILE = "/proc/seedbed/test";

/** Whether this run has several tests, each of which gets a line among the results. */
exports.isTogether = process.env.SEEDBED_TEST_ORDER !== undefined;

/** The ids of the tests to run. Without any, a plugin lists the tests, or runs all together.
 * @returns {string[]} */
exports.askForTests = () => {
  while (!existsSync(CHOICE_FILE)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3);
  return readFileSync(CHOICE_FILE, "utf8").split("\n").filter(Boolean);
};

/** @param {object} report */
exports.sendReport = (report) => writeFileSync("/proc/seedbed/report", JSON.stringify(report));

/** @param {object} result */
exports.sendResult = (result) =>
  writeFileSync("/proc/seedbed/results", `${JSON.stringify(result)}\n`);

/** Numbers the tests that have the same name, and gives each an id without control characters.
 * @template {{name: string}} Test
 * @param {Test[]} tests
 * @param {string} prefix of the ids
 * @returns {(Test & {id: string})[]} */
exports.withIds = (tests, prefix = "") => {
  const counts = new Map();
  return tests.map((test) => {
    counts.set(test.name, (counts.get(test.name) ?? 0) + 1);
    const name = counts.get(test.name) > 1 ? `${test.name} #${counts.get(test.name)}` : test.name;
    return { ...test, name, id: JSON.stringify(prefix + name).slice(1, -1) };
  });
};

/** The site is the innermost frame in the project's own code.
 * @param {{name?: string, stack?: string}} error
 * @returns {{exception?: string, site?: string, place?: string}} empty if there is none */
exports.describeError = (error) => {
  const frames = [...String(error?.stack).matchAll(/^ +at .*?(\/[^()\n]*):(\d+):\d+\)?$/gm)];
  const [, file, line] = frames.find(([text]) => !/node:|node_modules/.test(text)) ?? [];
  if (!file) return {};
  const path = file.replace(/^\/+/, "/");
  const statement = existsSync(path) ? readFileSync(path, "utf8").split("\n")[line - 1] : "";
  return {
    exception: error.name,
    site: `${basename(path)}: ${statement?.trim().slice(0, 200)}`,
    place: `${basename(path)}:${line}`,
  };
};
