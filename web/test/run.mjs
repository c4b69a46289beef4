// The page of a failing run of Raft, compared with what `seedbed show` says of its trace.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  dataOf,
  failingRun,
  once,
  read,
  seedbed,
  selectedEvent,
  testInFull,
  textOf,
  visitViews,
  withPage,
  write,
} from "./harness.mjs";

const traceEvents = once(() => {
  failingRun();
  return seedbed(0, "show", "b01.trace", "--all", "--json").trim().split("\n").map(JSON.parse);
});

const shownCount = async (page) =>
  Number((await textOf(page, ".toolbar output")).split(" ")[0].replaceAll(",", ""));

test("a failure opens at its fact, and every view works in both themes", async () => {
  const result = failingRun();
  const [fact] = result.checks.find((check) => check.name === "CommitTermRule").facts;
  await withPage("b01.html", "", async (page) => {
    assert.equal(await selectedEvent(page), fact.event);
    assert.match(await textOf(page, "header"), /VIOLATION.*CommitTermRule/);
    assert.ok((await textOf(page, ".facts [aria-current=true]")).includes(fact.text));
    assert.ok((await shownCount(page)) < 100);
    const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
    const light = await background();
    const views = await visitViews(page);
    assert.deepEqual(Object.keys(views), ["Verdict", "Diagram", "State", "Operations", "Latency"]);
    assert.ok(views.Latency.includes(`of ${result.operations.ok} ended ok`));
    await page.keyboard.press("t");
    assert.notEqual(await background(), light);
    await visitViews(page);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 1280);
    await page.keyboard.press("1");
    const [, ...words] = (await textOf(page, ".command code")).split(" ");
    assert.equal(JSON.parse(seedbed(1, ...words, "--json")).trace_hash, result.trace_hash);
  });
});

test("stepping to an event shows the state that each node had there", async () => {
  const events = traceEvents();
  // The last value of a field in a probe of this incarnation, according to the trace.
  const expected = (node, probe, field, at) => {
    const last = events.findLast(
      (event) =>
        event.event <= at &&
        event.node === node &&
        (event.kind === "start" || event.text.includes(`wire.${probe}:`)),
    );
    return last.kind === "start" ? "" : (last.text.match(`\\b${field}: (\\d+)`)?.[1] ?? "0");
  };
  const valueOf = (page, slot) =>
    page.evaluate(
      (name) => document.querySelector(`[data-slot="${name}"] .value`)?.textContent,
      slot,
    );
  const crash = events.findIndex((event) => event.kind === "crash");
  const election = events.findLastIndex((event) => /LEADER t2/.test(event.text));
  for (const first of [crash - 3, election - 4]) {
    const hash = `#view=state&detail=all&event=${events[first].event}`;
    await withPage("b01.html", hash, async (page) => {
      for (const { event } of events.slice(first + 1, first + 9)) {
        await page.keyboard.press("ArrowRight");
        assert.equal(await selectedEvent(page), event);
        for (const node of [1, 2, 3]) {
          for (const [probe, field] of [
            ["RoleChanged", "term"],
            ["CommitAdvanced", "last"],
          ]) {
            const shown = (await valueOf(page, `n${node} ${probe} ${field}`)) ?? "";
            assert.equal(shown, expected(node, probe, field, event), `n${node} ${field} ${event}`);
          }
        }
        const changed = page.locator('.changed[data-slot="n1  status"] .value');
        const kind = events.find((one) => one.event === event).kind;
        const status = { crash: ["down"], start: ["up"] }[kind] ?? [];
        assert.deepEqual(await changed.allTextContents(), status);
      }
    });
  }
});

testInFull("a write is unsynced from its completion until it is durable", async () => {
  const durable = traceEvents().findLast((event) => event.kind === "durable" && event.node === 2);
  await withPage("b01.html", `#view=state&detail=all&event=${durable.event - 1}`, async (page) => {
    const unsynced = '[data-slot^="n2 "][data-slot$=" unsynced"] .value';
    assert.match(await textOf(page, unsynced), /^1 write, \d+ bytes$/);
    await page.keyboard.press("ArrowRight");
    assert.equal(await textOf(page, unsynced), "");
  });
});

test("a link leads to a message, with its payload and its cause", async () => {
  const events = traceEvents();
  const receive = events.find((event) => /receives AppendEntries #.*entries/.test(event.text));
  const id = receive.text.match(/#\d+ /)[0];
  const send = events.find((event) => event.kind === "send" && event.text.includes(id));
  await withPage("b01.html", `#event=${receive.event}`, async (page) => {
    assert.equal(await selectedEvent(page), receive.event);
    assert.match(await textOf(page, ".payload"), /term1.*entries\[\{index: 1, term: 1/);
    await page.keyboard.press("c");
    assert.equal(await selectedEvent(page), send.event);
    await page.waitForURL(new RegExp(`event=${send.event}&`));
    await page.reload();
    assert.equal(await selectedEvent(page), send.event);
  });
});

testInFull("filters leave the events of a node, a type or a key", async () => {
  const events = traceEvents();
  const landmarks = ["start", "crash", "fault_begin", "fault_end", "heal", "end"];
  const count = (keeps) =>
    events.filter((one) => landmarks.includes(one.kind) || keeps(one)).length;
  await withPage("b01.html", "#detail=all", async (page) => {
    assert.equal(await shownCount(page), events.length);
    await page.selectOption("[aria-label=Type]", "RequestVote");
    assert.equal(
      await shownCount(page),
      count((event) => /RequestVote #/.test(event.text)),
    );
    await page.selectOption("[aria-label=Type]", "append");
    await page.fill("[aria-label=Key]", "k2");
    const requests = events.filter((event) => /asks append\(k2,/.test(event.text));
    assert.equal(await shownCount(page), count(() => false) + 2 * requests.length);
  });
  await withPage("b01.html", "#detail=all&node=n3", async (page) => {
    const isShown = ({ node, text }) => node === 3 || node === 0 || /(to|from) n3\b/.test(text);
    assert.equal(await shownCount(page), events.filter(isShown).length);
  });
});

test("the diagram pans, zooms, selects by a click, and fades what is not in the past", async () => {
  const arrivals = traceEvents().filter(({ kind }) => kind === "receive" || kind === "drop");
  await withPage("b01.html", "#detail=all", async (page) => {
    const picture = () => page.evaluate(() => document.querySelector("canvas").toDataURL());
    const [opening, before] = [await selectedEvent(page), await picture()];
    await page.keyboard.press("p");
    assert.notEqual(await picture(), before);
    await page.keyboard.press("p");
    assert.equal(await picture(), before);
    await page.mouse.move(500, 300);
    await page.mouse.down();
    await page.mouse.move(500, 700);
    await page.mouse.up();
    assert.equal(await selectedEvent(page), opening);
    await page.mouse.click(500, 650);
    assert.ok((await selectedEvent(page)) < opening - 10);
    await page.keyboard.press("0");
    assert.equal(Number(await page.getAttribute("canvas", "data-messages")), arrivals.length);
  });
});

test("check and replay of a trace give the page of the run", () => {
  failingRun();
  seedbed(1, "check", "b01.trace", "--html", "checked.html");
  assert.match(seedbed(1, "replay", "b01.trace", "--html", "again.html"), /page +again.html/);
  for (const name of ["checked.html", "again.html"]) {
    for (const part of ["events", "state", "story", "operations", "strings"]) {
      assert.deepEqual(dataOf(name)[part], dataOf("b01.html")[part]);
    }
  }
});

testInFull("a scenario with components can be filtered by component", async () => {
  seedbed(0, "run", "components/two_groups", "--seed", "1", "--html", "two.html");
  await withPage("two.html", "#detail=all&component=right&view=diagram", async (page) => {
    await page.keyboard.press("End");
    const owners = new Set();
    for (let step = 0; step < 10; step++) {
      await page.keyboard.press("PageUp");
      owners.add((await textOf(page, ".event .headline")).match(/left|right/)?.[0]);
    }
    assert.deepEqual([...owners].filter(Boolean), ["right"]);
    assert.match((await visitViews(page)).State, /left:role.*right:role/);
  });
});

test("a run that breaks isolation shows its cycle, also if another check decides", async () => {
  seedbed(1, "replay", "isolation.snapshot-for-each-read", "--html", "skew.html");
  await withPage("skew.html", "#view=operations", async (page) => {
    assert.deepEqual(await page.locator(".cycle .edge text").allTextContents(), ["rw", "so"]);
    assert.equal(await page.locator(".bar.kept, .bar.suspect").count(), 2);
  });
});

test("the policy of the page forbids foreign scripts, and a damaged page says so", async () => {
  failingRun();
  const html = read("b01.html");
  assert.match(html, /content="default-src 'none'; script-src 'sha256-[^' ]+'; style-src 'sha256-/);
  write("cut.html", html.replace(/(id="data">[^<]{400})[^<]*/, "$1"));
  await withPage("cut.html", "", async (page) => {
    assert.match(await textOf(page, "#app"), /damaged or incomplete/);
  });
});
