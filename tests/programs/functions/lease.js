// Looks at a lease, and then writes. A pause between the two lets the lease expire.
const fs = require("node:fs");

setInterval(() => {
  const expiry = Date.now() + 300;
  fs.writeFileSync("/data/value", "x");
  const record = { type: "assert", kind: "always", name: "only a leader appends" };
  record.holds = Date.now() < expiry;
  fs.appendFileSync(process.env.SEEDBED_RECORDS, JSON.stringify(record) + "\n");
}, 100);
