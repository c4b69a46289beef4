// The clicks of "Drive it yourself" in docs/guide/play.md, on raft/calm with a quiet start.
import assert from "node:assert/strict";
import { button, click, countOf, leaderOf, selectNode, settle } from "./play_driver.mjs";

/** The page itself clicks Pause. It would run on in real time while a click of the test is late. */
async function runUntil(page, selector, text = "") {
  await page.evaluate(
    ([selector, text]) => {
      const find = (css, part) =>
        [...document.querySelectorAll(css)].find((one) => one.textContent.includes(part));
      window.hasPaused = false;
      new MutationObserver((_, observer) => {
        const pause = find("button[aria-keyshortcuts=k]", "Pause");
        if (!pause || !find(selector, text)) return;
        observer.disconnect();
        pause.click();
        window.hasPaused = true;
      }).observe(document.body, {
        subtree: true,
        childList: true,
        attributes: true,
        characterData: true,
      });
    },
    [selector, text],
  );
  await button(page, "Run").click();
  await page.waitForFunction(() => window.hasPaused);
  await button(page, "Run").waitFor();
  await settle(page);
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
  await runUntil(page, "[data-message$='n1 RequestVoteResponse']", "vote: no");
  assert.equal(await leaderOf(page), "n3");
}
