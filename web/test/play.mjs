// The live page of `seedbed play`.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import {
  context,
  folder,
  root,
  seedbed,
  selectedEvent,
  testInFull,
  textOf,
  visitViews,
  withPage,
  write,
} from "./harness.mjs";
import { driveItYourself } from "./guide_clicks.mjs";
import { MARKUP } from "./markup.mjs";
import {
  button,
  click,
  countOf,
  goToTime,
  leaderOf,
  perform,
  selectNode,
  settle,
  solve,
  startServer,
  statusOf,
} from "./play_driver.mjs";
import { writeWrongEcho } from "./programs.mjs";
import { followSentence, followTour, sentenceOf } from "./tour_driver.mjs";

const SECOND = 1_000_000;
const PUZZLES = [
  "raft-lost-entry",
  "commit-blocked",
  "calvin-lost-transaction",
  "saga-late-step",
  "crdt-counted-twice",
];
const SHORT_RAFT = ["raft/calm", "--set", "workload.operations=40", "--set", "faults.end_ms=3000"];

/** Gives `use` the open page and its server. Fails on an error, or on a request to elsewhere. */
async function withPlay(words, use) {
  const page = await context.newPage();
  const server = await startServer(process.env.SEEDBED, words, folder);
  const problems = [];
  page.on(
    "request",
    (request) => request.url().startsWith(server.address) || problems.push(request.url()),
  );
  page.on("pageerror", (error) => problems.push(error.stack));
  try {
    await page.goto(server.address);
    await settle(page);
    await use(page, server);
    assert.deepEqual(problems, []);
  } finally {
    await page.close();
    await server.stop();
  }
}

const viewOf = (page) => textOf(page, "nav [aria-current=true]");
const timeOf = (page) => textOf(page, "[role=timer]");

async function press(page, ...keys) {
  for (const key of keys) {
    await page.keyboard.press(key);
    await settle(page);
  }
}

/** Returns the name of the saved file. */
async function save(page, label) {
  const [download] = await Promise.all([page.waitForEvent("download"), click(page, label)]);
  await download.saveAs(join(folder, download.suggestedFilename()));
  return download.suggestedFilename();
}

async function expectSameHashOnReplay(page) {
  await click(page, "Skip to result");
  const [hash] = (await textOf(page, "main pre")).match(/hash \w+/);
  assert.ok(seedbed(0, "replay", await save(page, "Save reproducer")).includes(hash));
}

test("a crashed leader is replaced, and the saved run equals the played one", () =>
  withPlay(SHORT_RAFT, async (page) => {
    await goToTime(page, 2 * SECOND);
    await goToTime(page, SECOND);
    const leader = await leaderOf(page);
    await perform(page, { kind: "crash", node: leader });
    assert.equal(await statusOf(page, leader), "down");
    await goToTime(page, 2 * SECOND);
    assert.notEqual(await leaderOf(page), leader);
    await click(page, "Restart", ".actions");
    assert.equal(await statusOf(page, leader), "up");
    const event = await selectedEvent(page);
    await expectSameHashOnReplay(page);

    const place = `#view=state&event=${event}&detail=activity`;
    await page.evaluate((hash) => (location.hash = hash), place);
    await page.waitForSelector(".tables");
    const played = await visitViews(page);
    await withPage(await save(page, "Save page"), place, async (offline) => {
      const saved = await visitViews(offline);
      for (const view of ["Diagram", "State", "Operations"])
        assert.equal(played[view], saved[view]);
    });
  }));

testInFull("faults of nodes and links are added, ended, removed and undone", () =>
  withPlay(SHORT_RAFT, async (page) => {
    await goToTime(page, SECOND);
    await perform(page, { kind: "pause", node: "n1" });
    assert.equal(await statusOf(page, "n1"), "paused");
    await click(page, "Resume", ".actions");
    assert.equal(await statusOf(page, "n1"), "up");
    await perform(page, { kind: "undo" });
    assert.equal(await statusOf(page, "n1"), "paused");
    await perform(page, { kind: "remove", fault: 0 });
    assert.equal(await statusOf(page, "n1"), "up");

    await click(page, "Isolate");
    assert.equal(await countOf(page, ".stage .cut"), 4);
    await perform(page, { kind: "end", fault: 0 });
    await page.click('[data-link="n1 n2"]');
    await click(page, "Cut");
    assert.equal(await countOf(page, ".stage .cut"), 1);
    await click(page, "Heal", ".actions");
    await perform(page, { kind: "cut", nodes: ["n1", "n2"], others: ["n3", "n4", "c6"] });
    assert.equal(await countOf(page, ".stage .cut"), 6);

    await perform(page, { kind: "skew", node: "n2", ms: -20 });
    assert.match(await textOf(page, ".fault-list"), /clock jump n2, -20/);
    await perform(page, { kind: "crash", node: "n5", permanent: true });
    await expectSameHashOnReplay(page);
    await click(page, "Play");
    assert.equal(await statusOf(page, "n5"), "down");
  }));

testInFull("dropping or delaying a message rewinds to its sending", () =>
  withPlay(SHORT_RAFT, async (page) => {
    await goToTime(page, SECOND);
    const event = await page.getAttribute("[data-send]:has-text('arrived')", "data-send");
    await perform(page, { kind: "delay", event, ms: 500 });
    assert.match(await timeOf(page), /^0\./);
    await goToTime(page, 1.2 * SECOND);
    assert.match(await textOf(page, `[data-send="${event}"]`), /in flight$/);
    await page.locator(".stage-message path").last().click();
    await click(page, "Drop");
    assert.match(await textOf(page, `[data-send="${event}"]`), /lost$/);
    await expectSameHashOnReplay(page);
  }));

testInFull("the keyboard alone moves through a run and injects faults", () =>
  withPlay(SHORT_RAFT, async (page) => {
    await press(page, "2");
    assert.match(await textOf(page, "main"), /No check has failed so far/);
    await press(page, "1", "Space");
    await page.waitForSelector("[data-send]");
    await press(page, "k", "g", "1", "Enter");
    assert.equal(await timeOf(page), "1.000000 s");
    await press(page, "ArrowRight");
    const event = await selectedEvent(page);
    await press(page, "ArrowRight");
    assert.ok((await selectedEvent(page)) > event);
    await press(page, "ArrowLeft");
    assert.equal(await selectedEvent(page), event);

    await press(page, "m", "ArrowDown", "x");
    assert.match(await textOf(page, ".fault-list"), /message loss/);
    await press(page, "n", "x", "Tab", "Enter", "z", "n", "i");
    assert.deepEqual([await statusOf(page, "n1"), await statusOf(page, "n2")], ["down", "paused"]);
    assert.equal(await countOf(page, ".stage .cut"), 4);
    const tabs = (count) => Array(count).fill("Tab");
    await press(page, "u", "p", "Space", ...tabs(9), "Space", ...tabs(7), "Enter");
    assert.equal(await page.getAttribute(".stage .cut", "data-link"), "n1 n2");
    await press(page, "End");
    assert.equal(await viewOf(page), "Verdict");
    await press(page, "1", "Home");
    assert.match(await timeOf(page), /^0\.000/);
  }));

test("a failure stops the run and opens its report, unless the planted bug is off", () =>
  withPlay(["raft.b01-commit-old-term"], async (page) => {
    const name = await page.getByLabel("Planted bug").inputValue();
    await page.getByLabel("Speed").selectOption("Real time");
    await click(page, "Run");
    await page.waitForSelector(".document .facts");
    assert.match(await textOf(page, "header .badge"), /VIOLATION/);
    await click(page, "Play");
    assert.ok(await button(page, "Run").isVisible());
    await perform(page, { kind: "mutant", name: "" });
    assert.equal(await textOf(page, "header .badge"), "NO FAILURE SO FAR");
    await perform(page, { kind: "mutant", name });
    assert.equal(await viewOf(page), "Verdict");
  }));

testInFull("a stall, a refusal, a slow request and a lost server are explained", () =>
  withPlay(SHORT_RAFT, async (page, server) => {
    await goToTime(page, SECOND / 2);
    for (const node of ["n1", "n2", "n3"]) await perform(page, { kind: "crash", node });
    await page.getByRole("slider").fill("2800");
    await settle(page);
    assert.match(await textOf(page, ".play-notes"), /no violation/);
    await perform(page, { kind: "pause", node: "n1" });
    assert.match(await textOf(page, "[role=alert]"), /n1 is down/);

    let release;
    const released = new Promise((resolve) => (release = resolve));
    await page.route("**/act", (route) => released.then(() => route.continue()));
    await button(page, "Undo").click();
    assert.equal(await textOf(page, "[role=status]"), "Working…");
    release();
    await settle(page);
    assert.equal(await countOf(page, "[role=alert]"), 0);

    await server.stop();
    await click(page, "Undo");
    assert.match(await textOf(page, "[role=alert]"), /server does not answer/);
    await click(page, "Rewind");
    assert.equal(await statusOf(page, "n1"), "up");
  }));

testInFull("an action shows before the run is judged, and is taken back if it is refused", () =>
  withPlay(SHORT_RAFT, async (page) => {
    await goToTime(page, SECOND);
    let release;
    const released = new Promise((resolve) => (release = resolve));
    await page.route("**/act", (route) => released.then(() => route.continue()));
    await selectNode(page, "n1");
    await button(page, "Crash").click();
    await page.waitForSelector('.stage [data-node="n1"][data-status=down]');
    await button(page, "Restart", ".actions").click();
    release();
    await settle(page);
    assert.equal(await statusOf(page, "n1"), "up");

    await page.route("**/act", (route) => route.fulfill({ status: 409, json: { reason: "No." } }));
    await perform(page, { kind: "crash", node: "n2" });
    assert.match(await textOf(page, "[role=alert]"), /No\./);
    assert.equal(await statusOf(page, "n2"), "up");
    await expectSameHashOnReplay(page);
  }));

testInFull("after a quiet start, the user fires a timer, sends a request and sees its answer", () =>
  withPlay([...SHORT_RAFT, "--quiet-start"], async (page) => {
    await goToTime(page, SECOND / 20);
    const share = async () =>
      parseFloat(await page.getAttribute("[data-timer=n4]", "stroke-dasharray"));
    const before = await share();
    await goToTime(page, SECOND / 10);
    assert.ok((await share()) < before);
    await perform(page, { kind: "timeout", node: "n4" });
    await goToTime(page, SECOND);
    assert.equal(await leaderOf(page), "n4");

    await perform(page, { kind: "request", node: "n2", function: "put", subject: "k2" });
    assert.match(await textOf(page, "[data-request]"), /n2 put\(k2,.*waits for the answer/);
    await goToTime(page, 1.5 * SECOND);
    assert.equal(await countOf(page, "[data-request] .good"), 1);
    assert.match(await textOf(page, ".play-picture"), /k2/);
    await expectSameHashOnReplay(page);
  }));

testInFull("the clicks of the guide's section Drive it yourself have their effects", () =>
  withPlay(["raft/calm", "--quiet-start"], driveItYourself));

test("a tour keeps its step over a reload, and goes on with a puzzle", () =>
  withPlay(["--tour", "crdt"], async (page) => {
    await page.emulateMedia({ reducedMotion: "reduce" });
    for (let step = 0; step < 2; step++) await followSentence(page, await sentenceOf(page));
    const sentence = await sentenceOf(page);
    await page.reload();
    assert.equal(await sentenceOf(page), sentence);
    await followTour(page);
    await button(page, "Bring a removed article back").click();
    await page.waitForSelector(".puzzle");
    assert.equal(await textOf(page, "h1"), "Bring a removed article back");
  }));

for (const name of PUZZLES) {
  const declare = name === PUZZLES[0] ? test : testInFull;
  declare(`clicks solve the puzzle ${name}`, async () => {
    const solutions = JSON.parse(readFileSync(`${root}/tests/commands/play/solutions.json`));
    await withPlay(["--puzzle", name], async (page) => {
      assert.match(await textOf(page, ".puzzle .badge"), /^(PUZZLE|WARM-UP)$/);
      await click(page, /^Hint 1 of/);
      assert.equal(await countOf(page, ".hint"), 1);
      await click(page, "Skip to result");
      assert.match(await textOf(page, ".puzzle .missing"), /^Still missing: \w/);
      assert.equal(await textOf(page, "header .badge"), "");
      await click(page, "Try again");
      await solve(page, solutions[name]);
      assert.equal(await textOf(page, ".puzzle .badge"), "SOLVED");
      assert.notEqual(await textOf(page, ".puzzle .explanation"), "");
      assert.equal(await viewOf(page), "Play");
    });
  });
}

testInFull("the Python solution of the Raft exercise replaces a crashed leader", async () => {
  seedbed(0, "learn", "start", "raft", "--lang", "python");
  write("raft/node.py", readFileSync(`${root}/tests/commands/learn/solutions/raft.py`));
  await withPlay(["raft", "--stage", "replication"], async (page) => {
    await goToTime(page, SECOND);
    const leader = await leaderOf(page);
    await perform(page, { kind: "crash", node: leader });
    assert.equal(await statusOf(page, leader), "down");
    await goToTime(page, 2.8 * SECOND);
    assert.notEqual(await leaderOf(page), leader);
    await expectSameHashOnReplay(page);
  });
});

test("markup in the messages of a played program stays text", async () => {
  writeWrongEcho(MARKUP);
  await withPlay(["maelstrom/echo", "--command", "./node.py"], async (page) => {
    await click(page, "Skip to result");
    await click(page, "Play");
    await page.click("[data-send]:has-text('echo_ok')");
    assert.ok((await textOf(page, ".actions")).includes(MARKUP));
    assert.equal(await countOf(page, "img, u"), 0);
  });
});
