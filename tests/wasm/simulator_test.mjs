// Tests the build of tools/dev/play_site with the Node.js of its toolchain, which has JSPI.
// $SEEDBED is the native program.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { startProgram, startSimulator } from "../../tools/wasm/programs.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const programs = `${root}/build/wasm/build/bin`;
const ask = await startSimulator(programs);

for (const system of ["raft", "two_phase_commit", "calvin", "saga", "crdt"]) {
  for (const file of readdirSync(`${root}/scenarios/${system}`)) {
    const name = `${system}/${file.replace(".textproto", "")}`;
    test(`${name} has the native hash`, async () => {
      const native = spawnSync(process.env.SEEDBED, ["run", name, "--seed", "1", "--json"]);
      const text = readFileSync(`${root}/scenarios/${system}/${file}`, "utf8");
      assert.equal(
        await ask("hash", { name, text, seed: "1" }),
        JSON.parse(native.stdout).trace_hash,
      );
    });
  }
}

async function useStack(depth, hasFrames) {
  const { program, aborted } = await startProgram(programs, "fiber_program");
  return Promise.race([aborted, program._use_stack(depth, hasFrames)]);
}

test("a fiber can use most of its 64 KiB of stack, and an overflow is reported", async () => {
  assert.equal(await useStack(55, true), 55);
  await assert.rejects(useStack(65, true), /has stopped: a stack has overflowed/);
});

test("an overflow of the browser's call stack in a fiber is reported", async () => {
  assert.equal(await useStack(1000, false), 1000);
  await assert.rejects(useStack(100_000_000, false), /has stopped: .*call stack size/);
});
