// Follows a tour as a student does: it knows only the sentence that the page shows.
import { button, selectNode } from "./play_driver.mjs";

const INSTRUCTION =
  /\b[Cc]lick (?:[\w ]+ )?(?<node>n\d+) and press (?<label>[A-Z]\w*(?: out| node)?)/;

/** Waits until the run stands still at a step, and returns the sentence. */
export async function sentenceOf(page) {
  await page.waitForSelector(".tour-step[aria-busy=false]");
  return page.textContent(".tour-sentence");
}

/** Does what the sentence says, or else presses Next. Returns false if there is no Next. */
export async function followSentence(page, sentence, beforePress = () => {}) {
  const { node, label = "Next" } = INSTRUCTION.exec(sentence)?.groups ?? {};
  if (node) await selectNode(page, node);
  await beforePress();
  if (!node && (await button(page, label).count()) === 0) return false;
  await button(page, label).click();
  return true;
}

/** Goes to the end of the tour. `visit` gets each sentence, just before its button is pressed. */
export async function followTour(page, visit = () => {}) {
  for (let goesOn = true; goesOn;) {
    const sentence = await sentenceOf(page);
    goesOn = await followSentence(page, sentence, () => visit(sentence));
  }
}
