// main.js LIBRARY client|worker: runs the adapter LIBRARY_adapter.js. See ../README.md.
const { setTimeout: sleep } = require("node:timers/promises");
const { Node } = require("../../../../nodes/javascript/seedbed.js");

const DEADLINE_MS = 1000;
const REQUESTS_AT_ONCE = [1, 1, 1, 4, 16];

const adapter = require(`./${process.argv[2]}_adapter.js`);

async function runClient() {
  const node = new Node();
  const functions = await adapter.connect();
  const names = ["add", "echo"].filter((name) => name in functions);
  const choose = (choices) => choices[node.random(choices.length)];

  async function request(name, text) {
    const operation = node.invoke(name, text);
    const deadline = sleep(DEADLINE_MS).then(() => Promise.reject(new Error("timeout")));
    await Promise.race([functions[name](text), deadline]).then((result) => {
      if (name === "echo") {
        node.always(result === text, "a reply belongs to its request", { sent: text, got: result });
      }
      operation.ok(name === "read" ? result : text);
    }, operation.unknown);
  }

  node.onTurn((turn) => {
    const text = `${node.id}.${turn.number}`;
    if (turn.final) return functions.read ? request("read", null) : request("echo", text);
    const indexes = [...Array(choose(REQUESTS_AT_ONCE)).keys()];
    return Promise.all(indexes.map((index) => request(choose(names), `${text}-${index}`)));
  });
  node.run();
}

if (process.argv[3] === "worker") adapter.work();
else runClient();
