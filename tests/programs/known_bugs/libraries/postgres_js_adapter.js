// Postgres.js, which listens again after it has reconnected. A text comes back as a notification.
const { EventEmitter, once } = require("node:events");
const postgres = require("postgres");

exports.connect = async () => {
  const sql = postgres("postgres://postgres@postgres/postgres");
  const arrivals = new EventEmitter();
  await sql.listen("texts", (text) => arrivals.emit(text, text));
  return {
    echo: async (text) => {
      const [[reply]] = await Promise.all([once(arrivals, text), sql.notify("texts", text)]);
      return reply;
    },
  };
};
