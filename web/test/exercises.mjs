// The exercises and the course of the static site, in the folder $SEEDBED_SITE.
// tests/commands/page/with_packages runs this.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import {
  button,
  downloadInto,
  grade,
  solutionOf,
  typeProgram,
  wrongSolutionsOf,
} from "./exercise_driver.mjs";
import { context, folder, read, root, seedbed } from "./harness.mjs";
import { serveSite } from "./site_driver.mjs";

const siteFolder = process.env.SEEDBED_SITE;
const site = await serveSite(siteFolder);
after(site.stop);

const filesIn = (top) =>
  readdirSync(top, { recursive: true })
    .filter((path) => statSync(join(top, path)).isFile())
    .sort();
const NAMES = readdirSync(join(root, "tests/commands/learn/solutions"))
  .filter((file) => file.endsWith(".py"))
  .map((file) => file.replace(".py", ""));

/** Gives `use` the open page. Fails on an error, or on a request to another place than the site. */
async function withPage(path, use) {
  const page = await context.newPage();
  const requests = [];
  const problems = [];
  page.on("request", (request) => requests.push(request.url()));
  page.on("pageerror", (error) => problems.push(error.stack));
  try {
    await page.goto(site.address + path);
    await use(page, requests);
    const isOwn = (address) => address.startsWith(site.address) || address.startsWith("blob:");
    assert.deepEqual([...problems, ...requests.filter((address) => !isOwn(address))], []);
    await page.evaluate(() => localStorage.clear());
  } finally {
    await page.close();
  }
}

const withExercise = (name, use) => withPage(`exercise.html?exercise=${name}`, use);
const editorText = (page) => page.getByLabel("Your program").innerText();

async function download(page, name) {
  rmSync(join(folder, name), { recursive: true, force: true });
  await downloadInto(page, folder);
}

/** The output of the command in a downloaded folder. It runs beside the browser. */
const outputIn = (name, ...words) =>
  new Promise((resolve) =>
    execFile(process.env.SEEDBED, words, { cwd: join(folder, name) }, (_, output) =>
      resolve(output),
    ),
  );

/** Grades `program` in both places. Returns the parts of the native result. */
async function expectNativePoints(page, name, program) {
  await typeProgram(page, program);
  await download(page, name);
  const [points, native] = await Promise.all([
    grade(page),
    outputIn(name, "learn", "grade", "--json"),
  ]);
  const { tests } = JSON.parse(native);
  assert.deepEqual(points, Object.fromEntries(tests.map((part) => [part.name, part.points])));
  return tests;
}

/** The echo whose handler first runs these lines. */
const echoWith = (lines, imports = "") => `${imports}
from seedbed import Node
node = Node()
@node.on("echo")
def echo(request):
    ${lines.join("\n    ")}
    return {"echo": request["echo"]}
node.run()
`;

async function reportOf(page, program) {
  await typeProgram(page, program);
  assert.equal((await grade(page, "one-node"))["one-node"], 0);
  return page.innerText(".failure");
}

test("the site lists the exercises that have a solution in Python, and holds no solution", () =>
  withPage("exercise.html", async (page, requests) => {
    await page.waitForSelector("ol");
    assert.deepEqual((await page.locator("ol a").allInnerTexts()).sort(), NAMES.toSorted());
    assert.ok(!requests.some((address) => /pyodide|grader/.test(address)));
    const texts = filesIn(siteFolder).map((file) => readFileSync(join(siteFolder, file), "utf8"));
    for (const name of NAMES) {
      const quoted = JSON.stringify(solutionOf(root, name)).slice(1, -1);
      assert.ok(!texts.some((text) => text.includes(quoted)), name);
    }
  }));

test("the skeleton gets the report of the command, its hints, and a diagram", () =>
  withExercise("echo", async (page) => {
    await download(page, "echo");
    seedbed(0, "learn", "start", "echo", "--dir", "started");
    assert.deepEqual(filesIn(join(folder, "echo")), filesIn(join(folder, "started")));
    for (const file of filesIn(join(folder, "echo")))
      assert.equal(read(`echo/${file}`), read(`started/${file}`));

    assert.deepEqual(await grade(page), { "one-node": 0, lossy: 0 });
    const report = await page.textContent(".report");
    assert.match(report, /-+echo-+/);
    assert.ok(seedbed(1, "learn", "watch", "echo", "--once").includes(report));
    await button(page, "Show hint 1 of 4").click();
    const hint = seedbed(0, "learn", "hint", "echo");
    assert.equal(hint, `Hint 1 of 4: ${await page.innerText(".hints")}\n`);
    await button(page, "Explore the diagram").click();
    assert.ok((await page.locator("dialog canvas").last().boundingBox()).height > 100);
  }));

for (const name of NAMES) {
  test(`${name}: the solution and a wrong one get the native points`, () =>
    withExercise(name, async (page) => {
      const right = await expectNativePoints(page, name, solutionOf(root, name));
      assert.ok(right.every((part) => part.points === part.max_points));

      const [wrongProgram] = Object.values(wrongSolutionsOf(root, name));
      const wrong = await expectNativePoints(page, name, wrongProgram);
      const failed = wrong.find((part) => part.points === 0);
      assert.match(
        await page.innerText(".failure h2"),
        new RegExp(`^${failed.name} .* ${failed.seed}$`),
      );
      await download(page, name);
      const replayed = JSON.parse(
        await outputIn(name, "replay", `revealed/${failed.name}.repro`, "--json"),
      );
      assert.equal(replayed.check, failed.check);
      assert.ok(read(`${name}/revealed/${failed.name}.repro`).includes(replayed.trace_hash));
    }));
}

test("work survives a reload, and no link brings code", () =>
  withExercise("echo", async (page) => {
    await typeProgram(page, "mine = 1");
    await page.reload();
    assert.equal(await editorText(page), "mine = 1");
    await page.goto(`${site.address}exercise.html?exercise=echo&program=theirs#theirs`);
    assert.equal(await editorText(page), "mine = 1");
    await page.goto(`${site.address}exercise.html?exercise=../<u>x`);
    assert.equal(await page.innerText("[role=alert]"), 'This site has no exercise "../<u>x".');
  }));

test("an endless loop ends with a message, while the page goes on", () =>
  withExercise("echo", async (page) => {
    assert.match(await reportOf(page, echoWith(["while True: pass"])), /endless loop.*node.py:6/s);
    assert.match(await reportOf(page, echoWith(["sum(iter(int, 1))"])), /could not be interrupted/);
    await button(page, "Grade").click();
    await button(page, "Stop").click();
    await typeProgram(page, echoWith([]));
    assert.deepEqual(await grade(page), { "one-node": 50, lossy: 50 });
  }));

test("a crash shows its traceback, and a limit of the browser is named", () =>
  withExercise("echo", async (page) => {
    const crash = await reportOf(page, echoWith(["request['<u>']"]));
    assert.match(crash, /"node.py", line 6, in echo.*KeyError: '<u>'/s);
    assert.doesNotMatch(crash, /browser/);
    assert.match(await reportOf(page, "def broken(:"), /SyntaxError/);
    const thread = echoWith(["threading.Thread().start()"], "import threading");
    assert.match(await reportOf(page, thread), /starts a thread. The browser has only/);
  }));

test("clocks and random bytes repeat, and each incarnation has its own files and modules", () =>
  withExercise("unique-ids", async (page) => {
    const program = `import datetime, logging, os, random, time, uuid
from seedbed import Node
node = Node()
assert not os.path.exists("own") and not os.path.exists("/tmp/own") and not hasattr(random, "mark")
for path in ("own", "/tmp/own"):
    with open(path, "w") as file: file.write(node.id)
random.mark = node.id
logging.basicConfig(level=logging.INFO)
@node.on("generate")
def generate(request):
    assert open("own").read() == open("/tmp/own").read() == random.mark == node.id
    logging.info("an id")
    time.sleep(0.01)
    return {"id": f"{uuid.uuid4()} {time.monotonic()} {datetime.datetime.now()} {os.getpid()}"}
node.run()
`;
    await typeProgram(page, program);
    await grade(page);
    assert.match(await page.innerText("[role=status]"), /^100 /, await page.innerText(".results"));
  }));

test("the course opens its experiments and its editor, and has no dead link", () =>
  withPage("course/election.html", async (page) => {
    for (const file of filesIn(join(siteFolder, "course")).filter((name) =>
      name.endsWith("html"),
    )) {
      await page.goto(`${site.address}course/${file}`);
      for (const address of await page.$$eval("a", (links) => links.map(({ href }) => href)))
        assert.ok((await fetch(address)).ok, address);
    }
    await page.goto(`${site.address}course/election.html`);
    const [experiment] = await Promise.all([
      context.waitForEvent("page"),
      page.getByRole("link", { name: "2", exact: true }).click(),
    ]);
    await experiment.waitForSelector(".stage-node");
    await experiment.close();
    await page.getByRole("link", { name: "Open the editor" }).click();
    await button(page, "Course").click();
    await page.frameLocator("iframe").getByRole("link", { name: "2. Replication" }).first().click();
  }));
