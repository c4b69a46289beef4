// The Web Worker of the static site. It passes the page's requests to the simulator, one at a time.
//
// A message from the page is {name, body}, with the port for its answer. A message to the page is
// the share of the simulator that has been downloaded.
/* global importScripts, loadProgram, startSimulator */
const version = self.location.search;
importScripts(`simulator.js${version}`, `calls.js${version}`);

async function download(file) {
  const response = await fetch(file + version).catch(() => null);
  if (!response?.ok) throw new Error(`The file ${file} could not be loaded. Try to reload.`);
  return response;
}

// The site has the module compressed, because not every web server would compress it.
async function compileSimulator() {
  const response = await download("simulator.wasm.gzip");
  const total = Number(response.headers.get("Content-Length")) || Infinity;
  let received = 0;
  const counting = new TransformStream({
    transform(chunk, controller) {
      self.postMessage((received += chunk.length) / total);
      controller.enqueue(chunk);
    },
  });
  const bytes = response.body.pipeThrough(counting).pipeThrough(new DecompressionStream("gzip"));
  const headers = { "Content-Type": "application/wasm" };
  return WebAssembly.compileStreaming(new Response(bytes, { headers }));
}

const simulator = compileSimulator().then((module) => startSimulator(loadProgram, module));
simulator.catch(() => {}); // each request reports the failure

const textOf = async (file) => (await download(file)).text();

// A tour names its scenario, and the simulator says with its line if the site lacks that one.
async function addTour(body) {
  body.tour_text = await textOf(body.tour).catch(() => {
    throw new Error(`This site has no tour ${body.tour}.`);
  });
  const { scenario = "" } = JSON.parse((await (await simulator)("tour", body)).body);
  if (/^[\w-]+([/][\w-]+)*$/.test(scenario))
    body.text = await textOf(`scenarios/${scenario}.textproto`).catch(() => undefined);
}

async function answer({ name, body }) {
  if (name === "open") {
    if (body.tour) await addTour(body);
    else body.text = await textOf(body.file);
    if (body.puzzle || body.tour) body.puzzles = await textOf("puzzles.textproto");
  }
  return (await simulator)(name, body);
}

let previous = Promise.resolve();
self.onmessage = ({ data, ports: [port] }) => {
  previous = previous
    .then(() => answer(data))
    .catch((error) => ({ status: 500, body: JSON.stringify({ reason: error.message }) }))
    .then((answered) => port.postMessage(answered));
};
