// For the option --filter of Jest: leaves only the files that Seedbed names, if it names any.
"use strict";

const { realpathSync, writeFileSync } = require("node:fs");
const { createRequire } = require("node:module");
const { resolve } = require("node:path");

/** @param {string[]} paths */
module.exports = (paths) => {
  const named = JSON.parse(process.env.SEEDBED_TEST_FILES ?? "null")?.map((file) => resolve(file));
  const kept = paths.filter((path) => named?.includes(path) ?? true);
  const { version } =
    createRequire(realpathSync(process.env.SEEDBED_NODE_PROGRAM))("../package.json");
  if (parseInt(version) < 27) {
    writeFileSync(2, `seedbed: --suite needs Jest 27 or later, but this is Jest ${version}\n`);
    process.exit(1);
  }
  return { filtered: parseInt(version) < 30 ? kept.map((test) => ({ test })) : kept };
};
