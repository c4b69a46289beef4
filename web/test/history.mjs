// The pages of histories that other tools recorded.
import assert from "node:assert/strict";
import { test } from "node:test";
import { seedbed, textOf, visitViews, withPage, write } from "./harness.mjs";

/** Operations in Jepsen's EDN, one after the other: [process, function, request, result]. */
export function edn(operations) {
  const line = (i, type, process, f, value) =>
    `{:process ${process} :type :${type} :f :${f} :value ${value} :time ${i * 1e6}}\n`;
  return operations
    .map(
      ([process, f, request, result = request], i) =>
        line(2 * i, "invoke", process, f, request) + line(2 * i + 1, "ok", process, f, result),
    )
    .join("");
}

test("a stale read shows the operations that contradict each other", async () => {
  write(
    "stale.edn",
    edn([
      [1, "write", 1],
      [2, "write", '"Köln"'],
      [3, "read", "nil", 1],
    ]),
  );
  const { message } = JSON.parse(
    seedbed(1, "check", "stale.edn", "--json", "--html", "stale.html"),
  );
  await withPage("stale.html", "", async (page) => {
    assert.equal(await textOf(page, ".message"), message);
    assert.match(await textOf(page, ".bar.suspect"), /read.* by c3 returned "1"/);
    assert.match(await textOf(page, ".facts"), /write.*Köln/);
    await page.keyboard.press("ArrowLeft");
    assert.match(await textOf(page, "tr[aria-current=true]"), /Köln/);
    const views = await visitViews(page);
    assert.deepEqual(Object.keys(views), ["Verdict", "Operations", "Latency"]);
    assert.match(views.Verdict, /should be +read\(\) by c3 returned "Köln"/);
  });
});

test("write skew shows its levels, its cycle, and what would have been legal", async () => {
  write(
    "skew.edn",
    edn([
      [1, "txn", "[[:r :x nil] [:append :y 1]]", "[[:r :x []] [:append :y 1]]"],
      [2, "txn", "[[:r :y nil] [:append :x 1]]", "[[:r :y []] [:append :x 1]]"],
    ]),
  );
  seedbed(1, "check", "skew.edn", "--html", "skew-history.html");
  await withPage("skew-history.html", "", async (page) => {
    const text = await textOf(page, "main");
    assert.match(text, /levels kept.*snapshot-isolation.*levels broken.*serializable/);
    assert.match(text, /write skew.*did not find.*Legal: T\d could have/);
    assert.ok((await page.locator(".cycle .edge.anti").count()) >= 2);
  });
});

test("a history that passes, or has no operation, has a page", async () => {
  write(
    "good.edn",
    edn([
      [1, "write", 1],
      [2, "read", "nil", 1],
    ]),
  );
  seedbed(0, "check", "good.edn", "--consistency", "sequential", "--html", "good.html");
  await withPage("good.html", "", async (page) => {
    assert.match((await visitViews(page)).Operations, /2 operations/);
  });
  write("none.edn", "{:process :nemesis :type :info :f :start :value nil}\n");
  seedbed(2, "check", "none.edn", "--html", "none.html");
  await withPage("none.html", "", async (page) => {
    await page.keyboard.press("ArrowRight");
    assert.deepEqual(Object.keys(await visitViews(page)), ["Verdict"]);
  });
});
