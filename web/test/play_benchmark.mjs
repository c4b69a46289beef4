// Measures the time from a click on "Crash" until the page has drawn the result. It is no test.
//
//   cd web && npm ci && node test/play_benchmark.mjs ../build/release/bin/seedbed [../build/play]
//
// With the folder of the static site, it measures that too.
import { readFileSync } from "node:fs";
import { chromium } from "playwright-core";
import { button, click, goToTime, settle, startServer } from "./play_driver.mjs";
import { serveSite } from "./site_driver.mjs";

const TEXTBOOK_SCENARIOS = [
  "raft/calm",
  "two_phase_commit/calm",
  "calvin/calm",
  "saga/calm",
  "crdt/cart",
];
const REPEATS = 5;
// Shares of the time in which faults are possible.
const MOMENTS = { early: 0.1, late: 0.9 };

// Runs in the page. A timer that is set in an animation frame fires after that frame is painted.
async function timeClick(control) {
  const version = () => document.querySelector(".play").dataset.version;
  const [before, start] = [version(), performance.now()];
  await new Promise((resolve, reject) => {
    const observer = new MutationObserver(() => {
      const refusal = document.querySelector("[role=alert]");
      if (refusal) reject(new Error(refusal.textContent));
      if (version() === before) return;
      observer.disconnect();
      requestAnimationFrame(resolve);
    });
    observer.observe(document.body, { subtree: true, childList: true, attributes: true });
    control.click();
  });
  await new Promise((resolve) => setTimeout(resolve));
  return performance.now() - start;
}

const median = (values) => Math.round(values.sort((a, b) => a - b)[values.length >> 1]);

// The processor time of the page's process, with its worker, and of the server if there is one.
async function processorMs(pid) {
  const { metrics } = await devtools.send("Performance.getMetrics");
  const server = pid ? Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, "utf8")) / 1e6 : 0;
  return server + 1000 * metrics.find(({ name }) => name === "ProcessTime").value;
}

// Runs in the page. A long task is one of 50 ms or more, during which the page does not react.
function watchLongTasks() {
  window.longestTask = 0;
  new PerformanceObserver((tasks) => {
    for (const { duration } of tasks.getEntries())
      window.longestTask = Math.max(window.longestTask, duration);
  }).observe({ type: "longtask" });
}

async function measure(page, pid, timeUs) {
  await goToTime(page, timeUs);
  await page.locator(".stage [data-status=up]").first().press("Enter");
  await page.evaluate(watchLongTasks);
  const samples = [];
  for (let i = 0; i < REPEATS; i++) {
    const control = await button(page, "Crash").elementHandle();
    const before = await processorMs(pid);
    const total = await control.evaluate(timeClick);
    const after = await processorMs(pid);
    samples.push({ total, processor: after - before });
    await settle(page);
    await click(page, "Undo");
  }
  const totals = samples.map(({ total }) => total);
  return {
    event: Number(await page.getAttribute(".play", "data-event")),
    "median ms": median(totals),
    "first ms": Math.round(samples[0].total),
    "CPU ms": median(samples.map(({ processor }) => processor)),
    "longest task ms": await page.evaluate(() => window.longestTask),
  };
}

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  args: ["--disable-gpu", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
});
const page = await browser.newPage();
const devtools = await page.context().newCDPSession(page);
await devtools.send("Performance.enable");
const site = process.argv[3] && (await serveSite(process.argv[3]));
const results = {};
for (const scenario of TEXTBOOK_SCENARIOS) {
  const { address, pid, stop } = await startServer(process.argv[2] ?? "seedbed", [scenario]);
  try {
    const [response] = await Promise.all([page.waitForResponse("**/events"), page.goto(address)]);
    const { play } = await response.json();
    await settle(page);
    const measureMoments = async (where, pid) => {
      for (const [moment, share] of Object.entries(MOMENTS)) {
        const timeUs = Math.round(share * Math.min(play.faults_end_us, play.end_us));
        results[`${scenario}, ${moment}, ${where}`] = await measure(page, pid, timeUs);
      }
    };
    await measureMoments("native", pid);
    if (!site) continue;
    await page.goto(`${site.address}?scenario=${scenario}`);
    await settle(page);
    await measureMoments("WebAssembly");
  } finally {
    await stop();
  }
}
await browser.close();
site?.stop();
console.table(results);
