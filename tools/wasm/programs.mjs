// Starts the programs of a build for WebAssembly in Node.js.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";

const require = createRequire(import.meta.url);
const calls = require("./calls.js");

const partsOf = (folder, name) => [
  require(resolve(folder, `${name}.js`)),
  new WebAssembly.Module(readFileSync(resolve(folder, `${name}.wasm`))),
];

export const startProgram = (folder, name) => calls.startProgram(...partsOf(folder, name));

/** Returns a function that gives the body of a request's answer, and throws its refusal. */
export async function startSimulator(folder, program = "simulator") {
  const ask = await calls.startSimulator(...partsOf(folder, program));
  return async (name, request) => {
    const { status, body } = await ask(name, request);
    if (status !== 200) throw new Error(JSON.parse(body).reason);
    return body;
  };
}
