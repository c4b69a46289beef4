#!/usr/bin/env node
const { Node } = require("./seedbed.js");

const node = new Node();
node.on("echo", (request) => ({ echo: request.echo }));
node.run();
