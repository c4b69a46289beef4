const assert = require("node:assert");
const { spawnSync } = require("node:child_process");
const { test } = require("node:test");

const SEEDS = process.env.SEEDBED_SEEDS ?? "20";
const SHRINK_TIME = process.env.SEEDBED_SHRINK_TIME ?? "20s";

test("the bank keeps its invariant under faults", () => {
  const options = ["--explorer", "auto", "--seeds", SEEDS, "--shrink-time", SHRINK_TIME];
  const words = ["test", "bank.textproto", ...options];
  const result = spawnSync("seedbed", words, { cwd: __dirname, encoding: "utf8" });
  assert.ok(!result.error, `${result.error}: install Seedbed, and put \`seedbed\` on the PATH`);
  const report = result.stdout + result.stderr;
  if (result.status !== 0) assert.fail(report);
  console.log(report); // it may have warnings
});
