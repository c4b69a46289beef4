// A node for unique-ids whose ids depend on the thread pool, timers and entropy.
const crypto = require("node:crypto");
const readline = require("node:readline");

const ticks = [];

function reply(request, fields) {
  const body = { ...fields, type: `${request.body.type}_ok`, in_reply_to: request.body.msg_id };
  console.log(JSON.stringify({ src: request.dest, dest: request.src, body }));
}

// The thread pool computes the bytes, so the order of the callbacks depends on its threads.
setInterval(() => {
  for (const worker of [0, 1, 2]) crypto.randomBytes(8, () => ticks.push(worker));
}, 100);

readline.createInterface({ input: process.stdin }).on("line", (line) => {
  const request = JSON.parse(line);
  if (request.body.type === "init") return reply(request, {});
  return setTimeout(() => {
    const parts = [Date.now(), process.hrtime.bigint(), crypto.randomUUID(), process.pid];
    reply(request, { id: [...parts, Math.random(), ...ticks.slice(-6)].join(" ") });
  }, Math.random() * 50);
});
