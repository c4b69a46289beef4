// The Web Worker that grades an exercise. write_exercises.mjs bundles it with the files that it
// imports. web/src/exercise/grader.ts describes its messages.
/* global PYODIDE_FOLDER */
import loadProgram from "grader-program";
import { startSimulator } from "../calls.js";
import driver from "./incarnations.py";
import { PythonNodes } from "./python_nodes.mjs";

const HEARTBEAT_MS = 1000;
const version = self.location.search;
const realNow = Date.now;

let lastHeartbeat = 0;
function beat() {
  if (realNow() - lastHeartbeat < HEARTBEAT_MS) return;
  lastHeartbeat = realNow();
  self.postMessage({ kind: "alive" });
}

// The site has its modules compressed, because not every web server would compress them.
async function unpacked(file, type) {
  const response = await download(`${file}.gzip${version}`).catch(() => null);
  if (!response?.ok) throw new Error(`The file ${file} could not be loaded. Try to reload.`);
  const bytes = response.body.pipeThrough(new DecompressionStream("gzip"));
  return new Response(bytes, { headers: { "Content-Type": type } });
}

// Pyodide fetches its own module, and has no option for that.
const download = fetch;
self.fetch = (address, options) =>
  `${address}`.endsWith("/pyodide.asm.wasm")
    ? unpacked(`${address}`, "application/wasm")
    : download(address, options);

async function startPython() {
  const folder = new URL(`${PYODIDE_FOLDER}/`, self.location).href;
  const [{ loadPyodide }, { default: createPyodideModule }] = await Promise.all([
    import(`${folder}pyodide.js`),
    import(`${folder}pyodide.asm.js`),
  ]);
  // The learner's code gets no object of JavaScript.
  const env = { PYTHONHASHSEED: "0", TMPDIR: "/tmp" };
  const pyodide = await loadPyodide({ indexURL: folder, createPyodideModule, jsglobals: {}, env });
  return new PythonNodes(pyodide, driver, beat);
}

async function start() {
  const [nodes, module] = await Promise.all([
    startPython(),
    WebAssembly.compileStreaming(unpacked("grader.wasm", "application/wasm")),
  ]);
  const onProgress = (seeds) => self.postMessage({ kind: "progress", seeds });
  const load = (settings) => loadProgram({ ...settings, nodes, onProgress });
  return { nodes, ask: await startSimulator(load, module) };
}

const report = (error) => self.postMessage({ kind: "problem", text: error.message });
const started = start();
started.then(() => self.postMessage({ kind: "ready" }), report);

async function mark({ program, library, request }) {
  const { nodes, ask } = await started;
  Object.assign(nodes, { program, library, obstacle: "" });
  const { status, body } = await ask("mark", request);
  if (status !== 200) throw new Error(JSON.parse(body).reason);
  self.postMessage({ kind: "mark", mark: { ...JSON.parse(body), obstacle: nodes.obstacle } });
}

self.onmessage = ({ data }) => mark(data).catch(report);
