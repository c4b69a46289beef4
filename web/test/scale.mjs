// Long runs.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  dataOf,
  failingRun,
  repack,
  seedbed,
  selectedEvent,
  testInFull,
  textOf,
  visitViews,
  withPage,
} from "./harness.mjs";

// Messages between five nodes, with up to eight in flight. One in fifty is lost.
function runOfMessages(messages) {
  const data = { ...dataOf("b01.html"), story: [], faults: [], state: undefined };
  data.verdict = { ...data.verdict, event: 0, facts: [], decided: undefined };
  const [send, receive, drop] = ["send", "receive", "drop"].map(
    (kind) => data.strings.push(kind) - 1,
  );
  for (const column of Object.keys(data.events)) data.events[column] = [];
  const add = (row) => {
    for (const [column, values] of Object.entries(data.events)) values.push(row[column] ?? 0);
  };
  for (let i = 0; i < 2 * messages; i++) {
    const message = 8 * Math.floor(i / 16) + (i % 8);
    const from = message % 5;
    const [node, peer] = [1 + from, 1 + ((from + 1 + (message % 4)) % 5)];
    const common = { index: 1, time: 40, label: send };
    if (i % 16 < 8) add({ ...common, kind: send, node, peer });
    else if (message % 50 === 0) add({ ...common, kind: drop, node, peer, origin: 8 });
    else add({ ...common, kind: receive, node: peer, peer: node, origin: 8 });
  }
  return { ...data, total_events: 2 * messages };
}

test("100,000 messages are drawn with few calls of the canvas", async (t) => {
  failingRun();
  repack("b01.html", "many.html", runOfMessages(100_000));
  await withPage("many.html", "#detail=all", async (page) => {
    const { drawn, calls } = await page.evaluate(() => {
      const canvas = document.querySelector("canvas");
      const context = canvas.getContext("2d");
      let calls = 0;
      for (const name in context) {
        const method = context[name];
        if (typeof method !== "function") continue;
        context[name] = (...values) => {
          calls++;
          return method.apply(context, values);
        };
      }
      delete canvas.dataset.messages;
      canvas.dispatchEvent(new KeyboardEvent("keydown", { key: "0", bubbles: true }));
      return { drawn: canvas.dataset.messages, calls };
    });
    t.diagnostic(`calls of the canvas: ${calls}`);
    assert.equal(drawn, "100000");
    assert.ok(calls > 0 && calls <= 10_000, `${calls} calls`);
  });
});

testInFull("a million events leave the failure's causal past and the last events", async () => {
  const settings = ["workload.kind=register", "workload.operations=18000", "faults.end_ms=300000"];
  const run = ["run", "raft/crashes", "--seed", "1", "--mutant", "raft.b01-commit-old-term"];
  const result = JSON.parse(
    seedbed(
      1,
      ...run,
      ...settings.flatMap((one) => ["--set", one]),
      "--json",
      "--html",
      "long.html",
    ),
  );
  assert.ok(result.events > 1_000_000);
  const [fact] = result.checks.find((check) => check.name === result.check).facts;
  await withPage("long.html", "#view=state&detail=all", async (page) => {
    const banner = await textOf(page, ".banner");
    assert.ok(banner.includes(`${result.events.toLocaleString("en-US")} events`), banner);
    assert.match(banner, /holds 250,000 of them: the nearest causal past/);
    assert.equal(await selectedEvent(page), fact.event);
    await page.keyboard.press("c");
    assert.ok((await selectedEvent(page)) < fact.event);
    // Each server said this when it started, in an event that the page does not hold.
    const configurations = page.locator('[data-slot$="ConfigurationChanged configuration"]');
    assert.deepEqual(
      await configurations.allTextContents(),
      Array(5).fill("{voters: [n1, n2, n3, n4, n5]}"),
    );
    await visitViews(page);
    await page.keyboard.press("2");
    await page.keyboard.press("End");
    assert.equal(await selectedEvent(page), result.events);
  });
});
