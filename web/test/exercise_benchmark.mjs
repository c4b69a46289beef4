// Measures the processor time to grade Raft's stage `election`, natively and on the static site.
// It is no test.
//
//   cd web && npm ci && node test/exercise_benchmark.mjs ../build/release/bin/seedbed ../build/play
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { chromium } from "playwright-core";
import { grade, solutionOf, typeProgram } from "./exercise_driver.mjs";
import { serveSite } from "./site_driver.mjs";

const root = resolve(import.meta.dirname, "../..");
const [seedbed, siteFolder] = process.argv.slice(2).map((path) => resolve(path));
const solution = solutionOf(root, "raft");

// The command grades all parts, so it gets a copy of the exercise that has only the first.
function nativeSeconds() {
  const cwd = mkdtempSync(join(tmpdir(), "seedbed-benchmark-"));
  cpSync(join(root, "exercises/raft"), join(cwd, "first"), { recursive: true });
  const file = join(cwd, "first/exercise.textproto");
  writeFileSync(file, readFileSync(file, "utf8").match(/^.*?^part .*?\n/ms)[0]);
  execFileSync(seedbed, ["learn", "start", "./first", "--dir", "work"], { cwd });
  writeFileSync(join(cwd, "work/node.py"), solution);
  const script = 'TIMEFORMAT="%U %S"; { time "$0" learn grade work >/dev/null; } 2>&1';
  const times = execFileSync("bash", ["-c", script, seedbed], { cwd, encoding: "utf8" });
  rmSync(cwd, { recursive: true });
  return times.split(" ").reduce((sum, seconds) => sum + Number(seconds), 0);
}

const site = await serveSite(siteFolder);
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium" });
const devtools = await browser.newBrowserCDPSession();
const page = await browser.newPage();

/** The processor time of all of the browser's processes during `work`. */
async function browserSeconds(work) {
  const total = async () =>
    (await devtools.send("SystemInfo.getProcessInfo")).processInfo.reduce(
      (sum, { cpuTime }) => sum + cpuTime,
      0,
    );
  const before = await total();
  await work();
  return (await total()) - before;
}

const gradeElection = async () => assert.equal((await grade(page, "election")).election, 20);
const seconds = {
  native: nativeSeconds(),
  "browser, with loading the page and Python": await browserSeconds(async () => {
    await page.goto(`${site.address}exercise.html?exercise=raft`);
    await typeProgram(page, solution);
    await gradeElection();
  }),
  "browser, a second time": await browserSeconds(gradeElection),
};
for (const [name, time] of Object.entries(seconds))
  console.log(`${name}: ${time.toFixed(1)} core-seconds, ${(time / seconds.native).toFixed(1)}x`);
console.log(`downloads: ${site.sent.reduce((sum, file) => sum + file.length, 0)} bytes`);
await browser.close();
site.stop();
