// Each picture agrees with events of the trace that it is not drawn from.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { failingRun, root, seedbed, textOf, withPage, write } from "./harness.mjs";

/** Writes picture.html of a short run, and returns the run's events. */
function record(scenario, { showsState = true, showsDetails = true, flags = [] } = {}) {
  const fields = [
    `show_state=${showsState}`,
    `show_details=${showsDetails}`,
    "workload.operations=30",
    "faults.end_ms=1000",
    "limits.settle_ms=1000",
  ];
  const settings = fields.flatMap((field) => ["--set", field]);
  const files = ["--html", "picture.html", "--trace", "picture.trace"];
  seedbed(0, "run", scenario, "--seed", "1", ...settings, ...files, ...flags);
  return seedbed(0, "show", "picture.trace", "--all", "--json").trim().split("\n").map(JSON.parse);
}

/** The last event whose text matches, with the groups of `pattern`. */
function lastMatch(events, pattern) {
  const event = events.findLast(({ text }) => pattern.test(text));
  assert.ok(event, `no event matches ${pattern}`);
  return { ...event, ...pattern.exec(event.text).groups };
}

const at = ({ event }, use) =>
  withPage("picture.html", `#view=state&detail=all&event=${event}`, use);
const server = ({ node }) => `[data-server=n${node}]`;
const textsOf = (page, selector) => page.locator(selector).allTextContents();

const WITH_TIMERS = ["raft/calm", "two_phase_commit/calm", "calvin/calm", "saga/calm", "crdt/cart"];

test("show_state and show_details add probes, and change no other event", () => {
  for (const scenario of [...WITH_TIMERS, "dynamo/calm"]) {
    const [plain, shown] = [false, true].map((showsState) =>
      record(scenario, { showsState }).map(({ text }) => text),
    );
    assert.equal(
      shown.some((text) => /ShownState.*until_us/.test(text)),
      WITH_TIMERS.includes(scenario),
      scenario,
    );
    assert.deepEqual(
      shown.filter((text) => !text.includes("ShownState")),
      plain,
    );
  }
});

test("without show_details, servers report no timers and no commands", () => {
  const events = record("raft/calm", { showsDetails: false });
  assert.ok(!events.some(({ text }) => /ShownState.*(timer|new_entries)/.test(text)));
});

test("an entry's box has its command, and a timer has no card", async () => {
  const put = lastMatch(
    record("raft/calm"),
    /ShownState.*\[(?<index>\d+),\d+,\W+(?<key>k\d)=(?<value>c[\d.]+)/,
  );
  await at(put, async (page) => {
    const box = `${server(put)} [data-index="${put.index}"] .log-entry`;
    assert.equal(await textOf(page, `${box} .log-command`), `${put.key}=${put.value}`);
    assert.ok((await page.getAttribute(box, "title")).endsWith(`put ${put.key} "${put.value}"`));
    assert.deepEqual(await textsOf(page, "[data-picture=fields]"), []);
  });
});

test("a vote's answer comes before the type of its message", async () => {
  const vote = lastMatch(record("raft/calm"), /sends RequestVoteResponse.*granted: true/);
  await at(vote, async (page) => assert.match(await textOf(page, "body"), /vote: yes/));
});

test("Raft's picture has the entry that the leader commits", async () => {
  const commit = lastMatch(
    record("raft/calm"),
    /through: \{index: (?<index>\d+), term: (?<term>\d+)\}.* leads: true/,
  );
  await at(commit, async (page) => {
    const { term, node, index } = commit;
    const fields = await textsOf(page, `${server(commit)} [data-field]`);
    assert.deepEqual(fields, ["leader", term, `n${node}`, index]);
    assert.deepEqual(await textsOf(page, `[data-index="${index}"] .committed .log-term`), [term]);
    assert.ok((await textsOf(page, `[data-index="${index}"] .uncommitted`)).length >= 2);
  });
});

test("without show_state, Raft's picture has the whole logs and names the roles", async () => {
  failingRun();
  await withPage("b01.html", "#view=state", async (page) => {
    assert.ok((await textsOf(page, ".picture [data-field=role]")).includes("leader"));
    assert.ok((await textsOf(page, ".picture .uncommitted")).length > 0);
    assert.doesNotMatch(await textOf(page, ".picture"), /show_state/);
  });
});

test("a participant is in doubt when the coordinator sends its commit", async () => {
  const events = record("two_phase_commit/calm");
  lastMatch(events, /begun: \d\.\d{6}s.*act: [a-z]/);
  const decide = lastMatch(
    events,
    /sends Decide #\d+ to n(?<to>\d+): .*? n: (?<n>\d+)\} outcome: OUTCOME_COMMITTED/,
  );
  await at(decide, async (page) => {
    const cell = (node) =>
      textOf(page, `[data-row="n${decide.node}.1.${decide.n}"] ${server({ node })}`);
    assert.match(await cell(decide.node), new RegExp(`^commit.*n${decide.to} yes`));
    assert.match(await cell(decide.to), /^in doubt.*voted yes$/);
  });
});

test("a transaction of Calvin holds its locks when it is executed, and none stay", async () => {
  const events = record("calvin/calm");
  const executed = lastMatch(events, /Executed: id: \{epoch: (?<epoch>\d+)\}.*changes/);
  await at(executed, async (page) => {
    const held = await textsOf(page, `${server(executed)} .granted`);
    assert.ok(
      held.some((lock) => lock.endsWith(` ${executed.epoch}.0.0`)),
      held.join(),
    );
  });
  await at(events.at(-1), async (page) => assert.deepEqual(await textsOf(page, ".lock"), []));
});

test("Calvin's last transaction stays in the picture, with its state on each server", async () => {
  const events = record("calvin/calm");
  const executed = lastMatch(events, /Executed: id: \{epoch: (?<epoch>\d+)\}/);
  await at(events.at(-1), async (page) => {
    const row = `[data-row="${executed.epoch}.0.0"]`;
    assert.match(await textOf(page, `${row} [data-field=operation]`), /^\w+\(.+\)$/);
    assert.equal(await textOf(page, `${row} ${server(executed)}`), "done");
  });
});

test("in the end Dynamo's picture has each key on three servers, which agree", async () => {
  await at(record("dynamo/calm").at(-1), async (page) => {
    const rows = await page.locator("[data-picture=keys] [data-row]:has(.key-version)").all();
    assert.ok(rows.length > 0);
    for (const row of rows)
      assert.equal(await row.locator("td:has([data-field=clock])").count(), 3);
    assert.deepEqual(await textsOf(page, "[data-picture=keys] .bad"), []);
  });
});

test("the picture of a CRDT has the content of a cart", async () => {
  const shown = lastMatch(
    record("crdt/cart"),
    /Shown: .*key: "(?<key>cart:\w+)", value: "(?<value>\{\w[^"]*)"/,
  );
  await at(shown, async (page) => {
    assert.equal(await textOf(page, `[data-row="${shown.key}"] ${server(shown)}`), shown.value);
  });
});

test("a saga's step is being undone when its compensation is sent", async () => {
  const events = record("saga/declines");
  const undo = lastMatch(events, /sends Perform #.*"(?<saga>c[\d.]+)\/(?<step>\w+)".*undo: true/);
  await at(undo, async (page) => {
    const step = `[data-row="${undo.saga}"] [data-step=${undo.step}]`;
    assert.equal(await textOf(page, step), "undoing");
  });
  await at(events.at(-1), async (page) => {
    const outcomes = await textsOf(page, "[data-field=outcome]");
    assert.equal(outcomes.filter((text) => /^(completed|aborted)/.test(text)).length, 8);
  });
});

test("in the end every version vector has the last update", async () => {
  const events = record("crdt/objects");
  const made = lastMatch(events, /Made: name: \{replica: (?<origin>n\d), number: (?<count>\d+)/);
  await at(events.at(-1), async (page) => {
    const counts = await textsOf(page, `[data-origin=${made.origin}]`);
    assert.deepEqual([...new Set(counts)], [made.count]);
    assert.deepEqual([...new Set(await textsOf(page, "[data-field=order]"))], ["up to date"]);
  });
});

test("a program's state is drawn though its records do not count, and stays text", async () => {
  write("seedbed.py", readFileSync(`${root}/nodes/python/seedbed.py`));
  write(
    "node.py",
    `#!/usr/bin/env python3
from seedbed import Node
node = Node()
node.on("echo")(lambda request: {"echo": request["echo"]})
sound = {"role": "leader", "term": 3, "log": [1, 1, 3], "commit_index": 2, "note": "<u>é"}
odd = {"role": [], "term": {}, "log": "none", "log_runs": [1, [None]], "commit_index": "x"}
node.show_state(lambda: sound if node.id == "n1" else odd)
node.run()
`,
  );
  const flags = ["--command", "./node.py", "--set", "options.command_records=FAILURES"];
  await at(record("maelstrom/echo", { flags }).at(-1), async (page) => {
    assert.deepEqual(await textsOf(page, ".picture .committed"), ["1", "1"]);
    assert.deepEqual(await textsOf(page, ".picture .uncommitted"), ["3"]);
    assert.equal(await textOf(page, "[data-field=note]"), "<u>é");
  });
});
