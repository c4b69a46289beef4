// Writes the static site from a build for WebAssembly. tools/dev/play_site calls it.
//
//   node write_site.mjs WORK SITE VERSION REVISION MANUAL
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { startSimulator } from "./programs.mjs";

const [work, site, version, revision, manual] = process.argv.slice(2);
const root = fileURLToPath(new URL("../..", import.meta.url));
const programs = join(work, "build/bin");
const read = (...path) => readFileSync(join(...path), "utf8");
const ask = await startSimulator(programs);

function publish(from, name) {
  mkdirSync(dirname(join(site, name)), { recursive: true });
  copyFileSync(from, join(site, name));
  return name;
}

async function publishScenarios(system) {
  const scenarios = [];
  for (const file of readdirSync(join(root, "scenarios", system)).sort()) {
    const path = publish(join(root, "scenarios", system, file), `scenarios/${system}/${file}`);
    const name = `${system}/${file.replace(/[.]textproto$/, "")}`;
    scenarios.push({
      name,
      ...JSON.parse(await ask("describe", { name, text: read(root, path) })),
    });
  }
  return scenarios;
}

// The kept reproducer of a planted bug has the bug's name.
function publishBug(system, bug) {
  const path = `scenarios/regressions/${system}/${bug.name}.repro`;
  return existsSync(join(root, path)) ? { ...bug, file: publish(join(root, path), path) } : bug;
}

function licenses() {
  const emscripten = join(
    work,
    "toolchain/lib",
    readdirSync(join(work, "toolchain/lib")).find((name) => name.startsWith("emscripten")),
  );
  const files = {
    Seedbed: join(root, "LICENSE"),
    "Protocol Buffers": join(work, "sources/protobuf/LICENSE"),
    fmt: "/usr/share/doc/libfmt-dev/copyright",
    zlib: "/usr/share/doc/zlib1g-dev/copyright",
    "JSON for Modern C++": "/usr/share/doc/nlohmann-json3-dev/copyright",
    Emscripten: join(emscripten, "LICENSE"),
    musl: join(emscripten, "system/lib/libc/musl/COPYRIGHT"),
    "libc++": join(emscripten, "system/lib/libcxx/LICENSE.TXT"),
  };
  return Object.entries(files)
    .map(([name, file]) => `===== ${name} =====\n\n${read(file)}`)
    .join("\n");
}

const puzzleFolder = join(root, "exercises/puzzles");
const puzzleText = readdirSync(puzzleFolder)
  .sort()
  .map((file) => read(puzzleFolder, file))
  .join("");
const { protocols, puzzles } = JSON.parse(await ask("catalogue", { puzzles: puzzleText }));

// A system is a folder of scenarios, which may be those of several protocols.
const systems = [];
for (const { name } of protocols.filter(({ name }) => existsSync(join(root, "scenarios", name)))) {
  const scenarios = await publishScenarios(name);
  const bugs = protocols
    .filter((protocol) => scenarios.some((scenario) => scenario.protocol === protocol.name))
    .flatMap((protocol) => protocol.bugs.map((bug) => publishBug(protocol.name, bug)));
  systems.push({ name, scenarios, bugs });
}

const tours = [];
const tourFolder = join(root, "exercises/tours");
for (const file of readdirSync(tourFolder).filter((name) => name.endsWith(".textproto")).sort()) {
  const tour = publish(join(tourFolder, file), `tours/${file}`);
  const { title } = JSON.parse(await ask("tour", { tour, tour_text: read(tourFolder, file) }));
  tours.push({ name: file.replace(/[.]textproto$/, ""), title });
}
const data = { kind: "site", title: "Play", version, revision, manual, systems, puzzles, tours };
// The simulator has no copy of this page, which every visitor would download a second time.
const packed = gzipSync(JSON.stringify(data), { level: 9 }).toString("base64");
const page = read(root, "web/dist/play.html").replace("@PAGE_DATA@", packed);
writeFileSync(join(site, "index.html"), page);
writeFileSync(join(site, "puzzles.textproto"), puzzleText);
writeFileSync(join(site, "licenses.txt"), licenses());
const compressed = gzipSync(readFileSync(join(programs, "simulator.wasm")), { level: 9 });
writeFileSync(join(site, "simulator.wasm.gzip"), compressed);
publish(join(programs, "simulator.js"), "simulator.js");
for (const script of ["worker.js", "calls.js"]) publish(join(root, "tools/wasm", script), script);
