// Works in the page of an exercise as a learner does. For its tests and for the benchmark.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { unzipSync } from "fflate";

const HOUR_MS = 3_600_000;

export const solutionOf = (root, name) =>
  readFileSync(join(root, "tests/commands/learn/solutions", `${name}.py`), "utf8");

/** The wrong solutions of an exercise by their titles; see tools/cli/learn/wrong_solutions.h. */
export function wrongSolutionsOf(root, name) {
  const file = join(root, "tests/commands/learn/solutions", `${name}.py.wrong`);
  const withoutSigns = (lines) => lines.replace(/^./gm, "").slice(0, -1);
  const solutions = {};
  for (const block of readFileSync(file, "utf8").split(/^== /m).slice(1)) {
    let text = solutionOf(root, name);
    for (const [, removed, added] of block.matchAll(/^((?:-.*\n)+)((?:[+].*\n)*)/gm))
      text = text.replace(withoutSigns(removed), () => withoutSigns(added));
    solutions[block.split("\n")[0]] = text;
  }
  return solutions;
}

export async function typeProgram(page, text) {
  await page.getByLabel("Your program").focus();
  await page.keyboard.press("Control+A");
  await page.keyboard.insertText(text);
}

export const button = (page, name) => page.getByRole("button", { name, exact: true });

/** Runs in the page. Marks `element` as soon as its text changes. */
function markOnChange(element) {
  delete element.dataset.changed;
  const observer = new MutationObserver(() => {
    element.dataset.changed = "";
    observer.disconnect();
  });
  observer.observe(element, { characterData: true, childList: true, subtree: true });
}

/** Presses Grade, or Test beside one `part`. Returns the points that each part then shows. */
export async function grade(page, part) {
  await button(page, "Results").click();
  // Grade reads Stop while the grading runs, which may be too short for the driver to see.
  await button(page, "Grade").evaluate(markOnChange);
  await button(page, part ? `Test only ${part}` : "Grade").click();
  await page.waitForSelector("button[data-changed]");
  await button(page, "Grade").waitFor({ timeout: HOUR_MS });
  return page.$$eval(".points tbody tr", (rows) =>
    Object.fromEntries(rows.map(({ cells }) => [cells[0].innerText, parseInt(cells[2].innerText)])),
  );
}

/** Presses Download, and unpacks the archive into `folder`. */
export async function downloadInto(page, folder) {
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    button(page, "Download").click(),
  ]);
  for (const [path, bytes] of Object.entries(unzipSync(readFileSync(await download.path())))) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes);
  }
}
