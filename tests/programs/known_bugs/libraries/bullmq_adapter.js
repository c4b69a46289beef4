// BullMQ, which gives the jobs of a worker that has stalled to the next worker.
const { setTimeout: sleep } = require("node:timers/promises");
const { Queue, Worker } = require("bullmq");
const Redis = require("ioredis");

const MAX_ATTEMPTS = 100;
const connection = { host: "redis" };

function logErrors(emitter) {
  return emitter.on("error", (error) => console.error(error.message));
}

exports.work = () => {
  const results = logErrors(new Redis(connection));
  async function run(job) {
    await sleep(Math.random() * 1000);
    await results.sadd("items", job.data.item);
  }
  const options = { connection, concurrency: 10, maxStalledCount: MAX_ATTEMPTS };
  logErrors(new Worker("jobs", run, options));
};

exports.connect = () => {
  const queue = logErrors(new Queue("jobs", { connection }));
  const results = logErrors(new Redis(connection));
  return {
    add: (item) => queue.add("add", { item }, { attempts: MAX_ATTEMPTS, backoff: 1000 }),
    read: () => results.smembers("items"),
  };
};
