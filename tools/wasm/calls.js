// Calls a program that tools/wasm/CMakeLists.txt has built. The worker and Node.js both use this.

/**
 * `load` is the function of the program's own script, and `module` its compiled WebAssembly.
 * Returns the program, and a promise that fails once the program has aborted. A call that waits for
 * a fiber never returns after that.
 */
async function startProgram(load, module) {
  const printed = [];
  let fail;
  const aborted = new Promise((_, reject) => (fail = reject));
  aborted.catch(() => {});
  const program = await load({
    instantiateWasm(imports, done) {
      WebAssembly.instantiate(module, imports).then((instance) => done(instance, module), fail);
      return {};
    },
    printErr: (line) => printed.push(line),
    onAbort(what) {
      const cause = `${printed.at(-1) ?? ""} ${what}`.trim();
      fail(new Error(`The simulator has stopped: ${cause}. Reload the page to go on.`));
    },
  });
  return { program, aborted };
}

/** Returns a function from a request of simulator.cc to the promise of its status and body. */
async function startSimulator(load, module) {
  const { program, aborted } = await startProgram(load, module);
  let failure = null;
  return async (name, request) => {
    if (failure) throw failure;
    const texts = [name, JSON.stringify(request ?? {})].map((text) =>
      program.stringToNewUTF8(text),
    );
    // After a trap, the state of the simulator is unknown.
    const answer = await Promise.race([aborted, program._seedbed_answer(...texts)]).catch(
      (error) => {
        throw (failure = error);
      },
    );
    for (const text of texts) program._free(text);
    const text = program.UTF8ToString(answer);
    return { status: Number(text.slice(0, 3)), body: text.slice(3) };
  };
}

if (typeof module === "object") module.exports = { startProgram, startSimulator };
