// The clicks of "Drive it yourself" in docs/guide/play.md, on raft/calm with a quiet start.
import assert from "node:assert/strict";
import { button, click, countOf, leaderOf, selectNode } from "./play_driver.mjs";

async function runUntil(page, selector) {
  await button(page, "Run").click();
  await page.waitForSelector(selector);
  await click(page, "Pause");
}

export async function driveItYourself(page) {
  await page.getByLabel("Speed").selectOption("Fast");
  await selectNode(page, "n3");
  assert.ok(await button(page, "Time out").isEnabled());
  await click(page, "Time out");
  await runUntil(page, ".stage-node.leads");
  assert.equal(await leaderOf(page), "n3");

  await selectNode(page, "n1");
  assert.match(await page.getByLabel("Request", { exact: true }).inputValue(), /^put /);
  await click(page, "Request");
  await runUntil(page, "[data-request] .good");
  assert.ok(await countOf(page, "[data-message^='n1 c6']:has-text('not the leader')"));

  await click(page, "Time out");
  await runUntil(page, "[data-message$='n1 RequestVoteResponse']:has-text('vote: no')");
  assert.equal(await leaderOf(page), "n3");
}
