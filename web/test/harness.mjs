// Makes pages with the program, and opens them from disk in headless Chromium.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { gunzipSync, gzipSync } from "node:zlib";
import { chromium } from "playwright-core";

export const root = process.env.SEEDBED_ROOT;
export const folder = mkdtempSync(join(tmpdir(), "seedbed-page-"));
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: ["--disable-gpu", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
  timeout: 300_000,
});
export const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
context.setDefaultTimeout(120_000);

after(async () => {
  await browser.close();
  rmSync(folder, { recursive: true });
});

/** Declares a test that only --full has. Other modes neither run it nor count it as skipped. */
export const testInFull = process.env.SEEDBED_FULL ? test : () => {};

export const read = (name) => readFileSync(join(folder, name), "utf8");
export const write = (name, text) => writeFileSync(join(folder, name), text, { mode: 0o755 });

/** Runs the program, expects the exit code, and returns its output. */
export function seedbed(code, ...words) {
  const options = { cwd: folder, encoding: "utf8", maxBuffer: 1 << 28 };
  const { status, stdout, stderr } = spawnSync(process.env.SEEDBED, words, options);
  assert.equal(status, code, `seedbed ${words.join(" ")}\n${stdout}${stderr}`);
  return stdout;
}

/** Calls `make` at most once. */
export function once(make) {
  let made;
  return () => (made ??= make());
}

/** A run of Raft that fails, as b01.html and b01.trace. Returns its result. */
export const failingRun = once(() =>
  JSON.parse(
    seedbed(
      1,
      "replay",
      "raft.b01-commit-old-term",
      "--json",
      "--html",
      "b01.html",
      "--trace",
      "b01.trace",
    ),
  ),
);

const DATA = /(?<=id="data">)[^<]*/;
export const dataOf = (name) =>
  JSON.parse(gunzipSync(Buffer.from(read(name).match(DATA)[0], "base64")));

/** Writes a copy of the page `from` that has other data. */
export function repack(from, to, data) {
  const packed = gzipSync(JSON.stringify(data), { level: 1 }).toString("base64");
  write(to, read(from).replace(DATA, packed));
}

/** Gives `use` the open page. Fails if the page made a request or reported an error. */
export async function withPage(name, hash, use) {
  const address = pathToFileURL(join(folder, name)).href;
  const page = await context.newPage();
  const problems = [];
  page.on("request", (request) => {
    if (request.url().split("#")[0] !== address) problems.push(`request: ${request.url()}`);
  });
  page.on("console", (message) => message.type() === "error" && problems.push(message.text()));
  page.on("pageerror", (error) => problems.push(error.stack));
  try {
    await page.goto(address + hash);
    await page.waitForSelector("#app:not(:empty)");
    await use(page);
    assert.deepEqual(problems, []);
  } finally {
    await page.close();
  }
}

export const textOf = (page, selector) => page.textContent(selector);

export const selectedEvent = async (page) =>
  Number(await page.getAttribute("[data-event]", "data-event"));

/** Opens each view by its key. Returns their texts by name. */
export async function visitViews(page) {
  const texts = {};
  for (const [i, name] of (await page.locator("nav button").allTextContents()).entries()) {
    await page.keyboard.press(`${i + 1}`);
    assert.equal(await textOf(page, "nav [aria-current=true]"), name);
    texts[name] = await textOf(page, "main");
  }
  return texts;
}
