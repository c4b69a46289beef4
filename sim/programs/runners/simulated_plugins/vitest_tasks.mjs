// What the reporter and the runner for Vitest share.
import { createRequire } from "node:module";
import { relative } from "node:path";

export const gate = createRequire("/proc/seedbed/")("./node_gate.cjs");

/** @typedef {{name: string, mode: string, tasks?: Task[], result?: object}} Task */

/** The path of a file of tests, and the name that tells it from the same file in another project.
 * @param {{filepath: string, projectName?: string}} file
 * @param {string} folder in which Vitest was started */
export function namesOf(file, folder) {
  const path = relative(folder, file.filepath);
  return { path, group: path + (file.projectName ? ` (${file.projectName})` : "") };
}

/** The tests of a file, each with its id and the suites that enclose it.
 * @param {Task} file
 * @param {string} folder */
export function testsOf(file, folder) {
  const within = (suites) => suites.at(-1).tasks.flatMap((task) => task.tasks
    ? within([...suites, task])
    : [{ task, suites, name: [...suites.slice(1), task].map((one) => one.name).join(" > ") }]);
  return gate.withIds(within([file]), `${namesOf(file, folder).group} > `);
}
