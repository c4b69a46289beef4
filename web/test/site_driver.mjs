// Serves the static site, as a web server would. For its tests and for the benchmark.
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join } from "node:path";

const SUBFOLDER = "/class/seedbed/";
const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };

/** Returns the site's address, the files that were sent, and a function that ends the server. */
export async function serveSite(folder) {
  const sent = [];
  const server = createServer(async (request, response) => {
    const path = new URL(request.url, "http://127.0.0.1").pathname.replace(/[/]$/, "/index.html");
    const file = path.startsWith(SUBFOLDER) && join(folder, path.slice(SUBFOLDER.length));
    const bytes = file && (await readFile(file).catch(() => null));
    if (!bytes) return response.writeHead(404).end();
    sent.push(bytes);
    response.setHeader("Content-Type", TYPES[extname(path)] ?? "application/octet-stream");
    response.end(bytes);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const stop = () => server.close().closeAllConnections();
  return { address: `http://127.0.0.1:${server.address().port}${SUBFOLDER}`, sent, stop };
}
