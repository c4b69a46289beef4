// Writes the exercises that ask for code into the static site, with their page, their grader and
// Pyodide. tools/dev/play_site calls it.
//
//   node write_exercises.mjs WORK SITE REVISION MANUAL
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { startSimulator } from "../programs.mjs";
import { bundle, htmlOf, page, read, root, write } from "./site_parts.mjs";

const [work, site, revision, manual] = process.argv.slice(2);
const programs = join(work, "build/bin");
const packages = join(root, "web/node_modules");
const python = join(root, "nodes/python");
const ask = await startSimulator(programs, "grader");
const LIBRARY = "seedbed.py";

function definitionOf(name) {
  const folder = join(root, "exercises", name);
  const scenarios = join(folder, "scenarios");
  const entryOf = (file) => [basename(file, ".textproto"), read(scenarios, file)];
  return {
    name,
    revision,
    exercise: read(folder, "exercise.textproto") + read(root, "exercises/common.textproto"),
    language: read(python, "language.textproto"),
    scenarios: Object.fromEntries(readdirSync(scenarios).map(entryOf)),
  };
}

/** An `Exercise` of web/src/exercise/data.ts; null if it asks for no program. */
async function exerciseOf(name) {
  const definition = definitionOf(name);
  const skeleton = read(python, "skeleton.txt");
  const described = JSON.parse(await ask("describe", { ...definition, skeleton }));
  if (described === null) return null;
  const readme = `exercises/${name}/README.md`;
  Object.assign(described.files, {
    "README.md": read(root, readme),
    [LIBRARY]: read(python, LIBRARY),
  });
  const task = htmlOf(readme, { up: "", manual });
  const course = /href="(course[/]index[.]html)"/.exec(task)?.[1];
  return { ...described, name, task, course, library: LIBRARY, definition };
}

const writeCompressed = (from, name) =>
  write(join(site, `${name}.gzip`), gzipSync(readFileSync(from), { level: 9 }));

/** Returns its folder in the site, whose name keeps a cache from mixing two versions. */
function publishPyodide() {
  const from = join(packages, "pyodide");
  const folder = `pyodide-${JSON.parse(read(from, "package.json")).version}`;
  // Not every web server knows the type of a file *.mjs.
  for (const file of ["pyodide.mjs", "pyodide.asm.mjs", "pyodide-lock.json", "python_stdlib.zip"])
    write(join(site, folder, file.replace(".mjs", ".js")), readFileSync(join(from, file)));
  writeCompressed(join(from, "pyodide.asm.wasm"), `${folder}/pyodide.asm.wasm`);
  return folder;
}

function licenses(bundled) {
  const texts = [...new Set(bundled)].sort().map((name) => [name, read(packages, name, "LICENSE")]);
  const { version, license, repository } = JSON.parse(read(packages, "pyodide/package.json"));
  const pyodide =
    `Pyodide ${version} is unmodified, and under the licence ${license}. It contains CPython, ` +
    `under the PSF License. Their source and licences are at ${repository.url}\n`;
  return [["Pyodide", pyodide], ...texts]
    .map(([name, text]) => `\n===== ${name} =====\n\n${text}`)
    .join("");
}

const names = readdirSync(join(root, "exercises")).filter((name) =>
  existsSync(join(root, "exercises", name, "scenarios")),
);
const exercises = [];
for (const name of names) exercises.push((await exerciseOf(name)) ?? []);
const listed = exercises.flat().sort((one, other) => one.place - other.place);
for (const exercise of listed)
  write(join(site, `exercises/${exercise.name}.json`), JSON.stringify(exercise));
const catalogue = listed.map(({ name, title }) => ({ name, title }));
write(join(site, "exercises/index.json"), JSON.stringify(catalogue));

const body = '<noscript>This page needs JavaScript.</noscript>\n<div id="app"></div>';
write(join(site, "exercise.html"), page({ title: "Exercises", name: "exercise", revision, body }));
const bundled = [
  ...bundle("web/src/exercise_main.tsx", join(site, "exercise.js")),
  ...bundle("web/src/style/exercise_index.css", join(site, "exercise.css")),
];
writeCompressed(join(programs, "grader.wasm"), "grader.wasm");
bundle("tools/wasm/grader/worker.mjs", join(site, "grader.js"), {
  format: "esm",
  alias: { "grader-program": join(programs, "grader.js") },
  external: ["fs", "path", "crypto"], // which Emscripten's script needs only in Node.js
  loader: { ".py": "text" },
  define: { PYODIDE_FOLDER: JSON.stringify(publishPyodide()) },
});
write(join(site, "licenses.txt"), read(site, "licenses.txt") + licenses(bundled));
