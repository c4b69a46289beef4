// The static site, in the folder $SEEDBED_SITE. tests/commands/page/with_packages runs this.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { context, folder, read, root, seedbed, selectedEvent, textOf } from "./harness.mjs";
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
  statusOf,
} from "./play_driver.mjs";
import { driveItYourself } from "./guide_clicks.mjs";
import { serveSite } from "./site_driver.mjs";
import { CLAIMS } from "./tour_claims.mjs";
import { followSentence, followTour, sentenceOf } from "./tour_driver.mjs";

const SECOND = 1_000_000;
const MAX_DOWNLOAD_BYTES = 3_000_000;
const MARKUP = "<img src=x onerror=alert(1)><u>";
const WINDOWS = [
  { width: 1366, height: 680 },
  { width: 1024, height: 768 },
  { width: 390, height: 844 },
];
const site = await serveSite(process.env.SEEDBED_SITE);
after(site.stop);

/** Gives `use` the open page. Fails on an error, or on a request to another place than the site. */
async function withSite(query, use, prepare = () => {}) {
  const page = await context.newPage();
  const problems = [];
  page.on(
    "request",
    (request) => request.url().startsWith(site.address) || problems.push(request.url()),
  );
  page.on("pageerror", (error) => problems.push(error.stack));
  try {
    await prepare(page);
    await page.goto(site.address + query);
    await settle(page);
    const result = await use(page);
    assert.deepEqual(problems, []);
    return result;
  } finally {
    await page.close();
  }
}

const alertAt = (query) => withSite(query, (page) => textOf(page, "[role=alert]"));
const momentOf = async (page) => ({
  event: await selectedEvent(page),
  time: await textOf(page, "[role=timer]"),
  picture: await textOf(page, ".play-picture"),
  faults: await textOf(page, ".fault-list"),
});

const textsOf = (page, selector) => page.locator(selector).allTextContents();
const withoutMotion = (page) => page.emulateMedia({ reducedMotion: "reduce" });

/** True if the picture needs no scrolling, and the page none to the side. */
const fits = (page) =>
  page.evaluate(
    () =>
      document.documentElement.scrollWidth <= innerWidth &&
      [...document.querySelectorAll(".play-picture, .picture-body")].every(
        (box) => box.scrollWidth <= box.clientWidth + 1 && box.scrollHeight <= box.clientHeight + 1,
      ),
  );

async function resize(page, size) {
  await page.setViewportSize(size);
  for (let frame = 0; frame < 2; frame++)
    await page.evaluate(() => new Promise(requestAnimationFrame));
}

test("the first picture needs few downloads, and the start page has five pictures", async () => {
  for (const query of ["?scenario=raft/calm", "?tour=raft", ""]) {
    site.sent.length = 0;
    await withSite(query, async (page) => {
      assert.equal(await countOf(page, ".stage svg, .tour-card svg"), query ? 1 : 5);
      assert.ok((await countOf(page, "a:visible")) < 10);
      const bytes = site.sent.reduce((sum, file) => sum + file.length, 0);
      console.log(`# the first picture of "${query}" needs ${bytes} bytes`);
      assert.ok(bytes <= MAX_DOWNLOAD_BYTES, `${bytes} bytes`);
    });
  }
});

test("a crash of the leader is in the address, and its reproducer replays natively", () =>
  withSite("", async (page) => {
    await page.getByText("all puzzles").click();
    await page.getByLabel("Raft").getByText("Send your own requests").click();
    await page.waitForSelector(".stage");
    await goToTime(page, SECOND);
    const leader = await leaderOf(page);
    await perform(page, { kind: "request", node: leader, function: "put", subject: "k1" });
    await perform(page, { kind: "pause", node: leader });
    await perform(page, { kind: "undo" });
    await goToTime(page, 1.2 * SECOND);
    await perform(page, { kind: "crash", node: leader });
    await goToTime(page, 1_654_321);
    assert.equal(await statusOf(page, leader), "down");
    await page.waitForURL(/at=1.654321/);
    const copied = await page.getByRole("button", { name: "Copy link" }).getAttribute("title");
    for (const address of [page.url(), copied])
      assert.deepEqual(
        await withSite(address.slice(site.address.length), momentOf),
        await momentOf(page),
      );

    const [download] = await Promise.all([
      page.waitForEvent("download"),
      click(page, "Save reproducer"),
    ]);
    await download.saveAs(join(folder, "site.repro"));
    const { trace_hash } = JSON.parse(seedbed(0, "replay", "site.repro", "--json"));
    assert.ok(read("site.repro").includes(`trace_hash: "0x${trace_hash}"`));
  }));

test("the start page opens each system, and a planted bug of each", async () => {
  const queries = await withSite("", (page) =>
    page.$$eval(".card", (cards) =>
      cards.map((card) =>
        [".ways a", "a[href^='?bug=']"].map((link) => card.querySelector(link).search),
      ),
    ),
  );
  assert.equal(queries.length, 5);
  for (const [quiet, bug] of queries) {
    for (const query of [quiet, bug]) {
      await withSite(query, async (page) => {
        await click(page, "Skip to result");
        // Without requests, a check may have nothing to judge.
        const isBlameless = /^(PASS|INCONCLUSIVE)$/.test(await textOf(page, "header .badge"));
        assert.equal(isBlameless, query === quiet, query);
      });
    }
  }
});

for (const [name, claims] of Object.entries(CLAIMS)) {
  const follow = async (page) => {
    const unchecked = new Map(claims);
    await followTour(page, async (sentence) => {
      assert.ok((await countOf(page, "main :is(button, input, select)")) <= 2, sentence);
      for (const [words, texts] of claims.filter(([words]) => sentence.includes(words))) {
        unchecked.delete(words);
        for (const [selector, text] of Object.entries(texts))
          assert.equal((await textsOf(page, selector)).join(" | "), text, sentence);
      }
    });
    assert.deepEqual([...unchecked.keys()], []);
    for (const size of WINDOWS) {
      await resize(page, size);
      assert.ok(await fits(page), `${size.width}`);
    }
    await page.locator(".puzzle-link").first().click();
    await page.waitForSelector(".puzzle");
  };
  test(`the sentences of the tour ${name} are true, and lead to its puzzles`, () =>
    withSite(`?tour=${name}`, follow, withoutMotion));
}

test("a tour shows the same step after hasty and wrong clicks, Back and a reload", async () => {
  const stepOf = async (page) => ({
    sentence: await sentenceOf(page),
    shown: await textsOf(page, ".stage-node, .stage-message, .play-picture, [role=timer]"),
  });
  const expected = await withSite("?tour=two_phase_commit&step=4", stepOf);
  await withSite("?tour=two_phase_commit", async (page) => {
    await followSentence(page, await sentenceOf(page));
    await sentenceOf(page);
    await selectNode(page, "n2");
    assert.equal(await button(page, "Request").count(), 0);
    await followSentence(page, await sentenceOf(page));
    await page.waitForSelector(".stage-message");
    await selectNode(page, "n1");
    await page.keyboard.press("x");
    await button(page, "Back").click();
    await followSentence(page, await sentenceOf(page));
    await button(page, "Skip ahead").click();
    await followSentence(page, await sentenceOf(page));
    assert.deepEqual(await stepOf(page), expected);
    await page.waitForURL(/step=4/);
    await page.reload();
    assert.deepEqual(await stepOf(page), expected);
  });
});

test("a teacher's tour is one file, its text stays text, and a mistake has a line", async () => {
  const head = `title: "${MARKUP}"\nscenario: "raft/calm"\nquiet_start: true\n`;
  const serve = (body) =>
    context.route("**/tours/mine.textproto*", (route) => route.fulfill({ body }));
  await serve(`${head}step { say: "${MARKUP}" }`);
  await withSite("?tour=mine", async (page) => {
    assert.equal(await sentenceOf(page), MARKUP);
    assert.equal(await countOf(page, "img, u"), 0);
  });
  await serve(`${head}step { say: "A" press: "Heal" node: "n1" }\nstep { say: "B" }`);
  assert.match(await alertAt("?tour=mine"), /^tours.mine.textproto:4: no partition of n1/);
  await serve(`${head.replace("raft/calm", "../index")}step { say: "A" }`);
  assert.match(await alertAt("?tour=mine"), /:2: this site has no scenario/);
  await context.unrouteAll();
});

test("the clicks of the guide's section Drive it yourself have their effects", () =>
  withSite("?scenario=raft/calm&quiet=1", driveItYourself));

test("the preselected transfer has two participants, whose balances change", () =>
  withSite("?scenario=two_phase_commit/calm&quiet=1&at=1", async (page) => {
    const before = await textsOf(page, ".of-accounts");
    await selectNode(page, "n1");
    assert.doesNotMatch(await textOf(page, ".actions select"), /joint/);
    await click(page, "Request");
    await goToTime(page, 1.1 * SECOND);
    assert.equal(await countOf(page, "[data-message$=' Decide']"), 2);
    const after = await textsOf(page, ".of-accounts");
    assert.equal(after.filter((text, i) => text !== before[i]).length, 2);
  }));

test("with busy clients, each picture fits each window", async () => {
  for (const name of [
    "raft/calm",
    "two_phase_commit/calm",
    "calvin/calm",
    "saga/calm",
    "crdt/cart",
  ]) {
    await withSite(`?scenario=${name}&set=workload.operations=40&at=1`, async (page) => {
      for (const size of WINDOWS) {
        await resize(page, size);
        assert.ok(await fits(page), `${name} ${size.width}`);
      }
    });
  }
});

const solutions = JSON.parse(readFileSync(`${root}/tests/commands/play/solutions.json`));
for (const [name, steps] of Object.entries(solutions)) {
  test(`clicks solve the puzzle ${name}`, () =>
    withSite(`?puzzle=${name}`, async (page) => {
      await solve(page, steps);
      assert.equal(await textOf(page, ".puzzle .badge"), "SOLVED");
      assert.equal(await countOf(page, ".play-picture"), 1);
      assert.equal(await countOf(page, ".puzzle-link"), name === "crdt-fast-clock" ? 0 : 1);
    }));
}

test("every experiment of the manual opens with all its actions", async () => {
  const pattern = String.raw`play\.md#in-a-browser "\?[^"]+`;
  const links = execFileSync("git", ["-C", root, "grep", "-ohE", pattern, "--", "*.md"], {
    encoding: "utf8",
  });
  for (const link of new Set(links.trim().split("\n"))) {
    await withSite(link.slice(link.indexOf("?")), async (page) => {
      assert.deepEqual(await page.locator("[role=alert]").allTextContents(), [], link);
      assert.equal(await countOf(page, ".stage"), 1, link);
    });
  }
});

test("a wrong address gets a message, and its text stays text", async () => {
  const raft = "?scenario=raft/calm";
  const expected = [
    ["?scenario=../../index", /has no scenario/],
    ["?tour=../index", /has no tour/],
    ["?tour=paxos", /has no tour/],
    ["?tour=raft&step=99", /no such step/],
    ["?puzzle=raft-lost-entry&seed=2", /is fixed/],
    [`${raft}&seed=-1`, /whole number/],
    [`${raft}&at=1e99`, /not a time/],
    [`${raft}&set=servers=50`, /can have 40 nodes/],
    [`${raft}&set=workload.operations=900000&set=faults.end_ms=900000`, /up to 500000 events/],
    [raft + "&do=1+pause+node:n1".repeat(101), /may have 100 actions/],
    [`${raft}&x=${"y".repeat(7000)}`, /too long/],
    [`${raft}&do=1+crash+__proto__:n1`, /no field/],
    [`${raft}&do=1+crash+node:n1&do=2+crash+node:n9`, /stops before action 2/],
    [`${raft}&version=0.0.1`, /made with Seedbed 0.0.1/],
  ];
  for (const [query, message] of expected) assert.match(await alertAt(query), message, query);
  for (const start of ["?bug=", "?tour=", `${raft}&mutant=`, `${raft}&version=`, `${raft}&set=`]) {
    await withSite(start + encodeURIComponent(MARKUP), async (page) => {
      assert.ok((await textOf(page, "[role=alert]")).includes("<img"), start);
      assert.equal(await countOf(page, "img, u"), 0);
    });
  }
});

test("a browser without JSPI, and a missing simulator, each get a plain message", async () => {
  const alert = (page) => textOf(page, "[role=alert]");
  const withoutJspi = (page) => page.addInitScript(() => delete WebAssembly.Suspending);
  assert.match(await withSite("?scenario=raft/calm", alert, withoutJspi), /needs WebAssembly with/);
  await context.route("**/simulator.wasm.gzip*", (route) => route.fulfill({ status: 404 }));
  assert.match(await alertAt("?scenario=raft/calm"), /simulator.wasm.gzip could not be loaded/);
  await context.unrouteAll();
});
