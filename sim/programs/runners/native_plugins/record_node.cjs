// Loaded into each process of a native command. In a test runner, or in the process that
// `node --test` starts for a file, it writes down how that was called, as CallRecorder expects it,
// and ends it.
"use strict";

const fs = require("node:fs");
const path = require("node:path");

/** The name of the package whose program this process runs, if it is an installed one.
 * @returns {string} */
function packageOfProgram() {
  const program = fs.existsSync(process.argv[1] ?? "") ? fs.realpathSync(process.argv[1]) : "";
  const [, folder] = program.match(/^(.*\/node_modules\/[^/]+)\//) ?? [];
  const description = path.join(folder ?? "/", "package.json");
  return fs.existsSync(description) ? JSON.parse(fs.readFileSync(description, "utf8")).name : "";
}

// No test runs under this command, so a threshold of coverage would fail and hide its later steps.
if (["c8", "nyc"].includes(packageOfProgram()) || process.execArgv.includes("--test")) {
  process.on("exit", () => { process.exitCode = 0; });
}

const runners = JSON.parse(process.env.SEEDBED_NODE_RUNNERS ?? "{}");
if (process.env.NODE_TEST_CONTEXT || Object.hasOwn(runners, packageOfProgram())) {
  const variables = { ...process.env };
  variables.NODE_OPTIONS =
    (variables.NODE_OPTIONS ?? "").replace(/--require="[^"]*record_node.cjs" ?/, "");
  variables.PATH &&= variables.PATH.replace(`${__dirname}:`, "");
  for (const name of Object.keys(variables)) {
    // The settings of npm may hold its credentials.
    if (/^(NODE_TEST_CONTEXT$|NODE_V8_COVERAGE$|SEEDBED_NODE_RUNNERS$|npm_config_)/.test(name)) {
      delete variables[name];
    }
  }
  const call = fs.mkdtempSync(`${__dirname}/call-`);
  const write = (file, words) =>
    fs.writeFileSync(`${call}/${file}`, words.map((word) => `${word}\0`).join(""));
  write("variables", Object.entries(variables).map((variable) => variable.join("=")));
  // Newer versions repeat NODE_OPTIONS among the arguments.
  const options = process.execArgv.filter((word) => !word.endsWith("/record_node.cjs"));
  write("words", [process.cwd(), process.execPath, ...options, ...process.argv.slice(1)]);
  process.exit(0);
}
