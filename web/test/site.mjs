// The static site, in the folder $SEEDBED_SITE. tests/commands/page/with_packages runs this.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { context, folder, read, root, seedbed, selectedEvent, textOf } from "./harness.mjs";
import {
  click,
  countOf,
  goToTime,
  leaderOf,
  perform,
  settle,
  solve,
  statusOf,
} from "./play_driver.mjs";
import { serveSite } from "./site_driver.mjs";

const SECOND = 1_000_000;
const MAX_DOWNLOAD_BYTES = 3_000_000;
const MARKUP = "<img src=x onerror=alert(1)><u>";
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

test("the first picture needs few downloads", () =>
  withSite("?scenario=raft/calm", async (page) => {
    assert.equal(await countOf(page, ".stage-node"), 8);
    const bytes = site.sent.reduce((sum, file) => sum + file.length, 0);
    console.log(`# the first picture needs ${bytes} bytes`);
    assert.ok(bytes <= MAX_DOWNLOAD_BYTES, `${bytes} bytes`);
  }));

test("a crash of the leader is in the address, and its reproducer replays natively", () =>
  withSite("", async (page) => {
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

const solutions = JSON.parse(readFileSync(`${root}/tests/commands/play/solutions.json`));
for (const [name, steps] of Object.entries(solutions)) {
  test(`clicks solve the puzzle ${name}`, () =>
    withSite(`?puzzle=${name}`, async (page) => {
      await solve(page, steps);
      assert.equal(await textOf(page, ".puzzle .badge"), "SOLVED");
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
  for (const start of ["?bug=", `${raft}&mutant=`, `${raft}&version=`, `${raft}&set=`]) {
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
