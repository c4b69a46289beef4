// Starts `seedbed play`, and operates its page with the mouse. For tests and for the benchmark.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

/** Returns the page's address, the server's process id, and a function that ends it. */
export async function startServer(program, words, cwd) {
  const server = spawn(program, ["play", ...words, "--no-open"], {
    cwd,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(server, "exit");
  const stop = () => {
    server.kill();
    return exited;
  };
  for await (const line of createInterface(server.stdout)) {
    const address = line.match(/http:\/\/127\.0\.0\.1:\S+/)?.[0];
    if (address) return { address, pid: server.pid, stop };
  }
  throw new Error(`seedbed play ${words.join(" ")} printed no address`);
}

/** Waits until no request is pending. */
export const settle = (page) =>
  page.waitForFunction(() => document.querySelector("main") && !document.querySelector(".working"));

export const button = (page, name, within = "body") =>
  page.locator(within).getByRole("button", { name, exact: true });

export async function click(page, name, within) {
  await button(page, name, within).click();
  await settle(page);
}

export const selectNode = (page, name) => page.click(`.stage [data-node="${name}"] .name`);

export async function goToTime(page, timeUs) {
  const field = page.getByLabel("Go to time");
  await field.fill(`${timeUs / 1000} ms`);
  await field.press("Enter");
  await settle(page);
}

export const countOf = (page, selector) => page.locator(selector).count();
export const statusOf = (page, node) =>
  page.getAttribute(`.stage [data-node="${node}"]`, "data-status");
export const leaderOf = (page) => page.getAttribute(".stage-node.leads", "data-node");

async function cut(page, { nodes, others, permanent }) {
  await click(page, "Partition…");
  for (const node of nodes) await click(page, node, "fieldset:first-of-type");
  for (const node of others) await click(page, node, "fieldset:last-of-type");
  await click(page, permanent ? "Cut forever" : "Cut links");
}

/**
 * Makes the clicks for an Action of src/play/requests.ts. Instead of `event`, it may have
 * `message`: "SENDER RECEIVER TYPE" of the latest such message.
 */
export async function perform(page, action) {
  if (action.node) await selectNode(page, action.node);
  if (action.event) await page.click(`[data-send="${action.event}"]`);
  if (action.message) await page.locator(`[data-message="${action.message}"]`).first().click();
  if (action.ms) await page.fill(".actions input", `${action.ms}`);
  const fault = `[data-fault="${action.fault}"]`;
  const clicks = {
    crash: () => click(page, action.permanent ? "Crash forever" : "Crash"),
    pause: () => click(page, "Pause node"),
    cut: () => cut(page, action),
    skew: () => click(page, "Skew clock"),
    timeout: () => click(page, "Time out"),
    request: async () => {
      await page
        .getByLabel("Request", { exact: true })
        .selectOption(`${action.function} ${action.subject}`);
      await click(page, "Request");
    },
    withdraw: () => click(page, "Remove", `[data-request="${action.request}"]`),
    clients: () => page.getByLabel("Clients wait").setChecked(!!action.wait),
    end: () => click(page, /Restart|Resume|Heal|End/, fault),
    remove: () => click(page, "Remove", fault),
    drop: () => click(page, "Drop"),
    delay: () => click(page, "Delay"),
    mutant: () => page.getByLabel("Planted bug").selectOption(action.name),
    undo: () => click(page, "Undo"),
  };
  await clicks[action.kind]();
  await settle(page);
}

/** Takes the steps of tests/commands/play/solutions.json, and goes to the result. */
export async function solve(page, steps) {
  for (const { time_us, action } of steps) {
    await goToTime(page, time_us);
    await perform(page, action);
  }
  await click(page, "Skip to result");
}
