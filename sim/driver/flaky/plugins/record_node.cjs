// `node --test` starts a process for each file of tests. Loaded into those, this writes down how
// they were called, as CallRecorder expects it, and ends them.
"use strict";

const fs = require("node:fs");

if (process.env.NODE_TEST_CONTEXT) {
  const variables = { ...process.env };
  variables.NODE_OPTIONS = variables.NODE_OPTIONS.replace(/--require="[^"]*record_node.cjs" ?/, "");
  for (const name of Object.keys(variables)) {
    // The settings of npm may hold its credentials.
    if (/^(NODE_TEST_CONTEXT$|NODE_V8_COVERAGE$|npm_config_)/.test(name)) delete variables[name];
  }
  const call = fs.mkdtempSync(`${__dirname}/call-`);
  const write = (file, words) =>
    fs.writeFileSync(`${call}/${file}`, words.map((word) => `${word}\0`).join(""));
  write("variables", Object.entries(variables).map((variable) => variable.join("=")));
  // Newer versions repeat NODE_OPTIONS among the arguments.
  const options = process.execArgv.filter((word) => !word.endsWith("/record_node.cjs"));
  write("words", [process.cwd(), process.execPath, ...options, process.argv[1]]);
  process.exit(0);
}
