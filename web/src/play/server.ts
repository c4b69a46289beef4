// Sends the requests of requests.ts. A failure is an Error whose message is meant for the user.
import type { ActRequest, EventsRequest, Refusal, Update } from "./requests";

export interface Answer {
  status: number;
  body: string | ArrayBuffer;
}

/** The way to a session. A request without a body asks for a Download. */
export type Connection = (name: string, body?: object) => Promise<Answer>;

const SERVER_LOST =
  "The server does not answer. You can still look at the events loaded so far. " +
  "To go on, start seedbed play again and open the address that it prints.";

/** To the server of `seedbed play`, from which this page has come. */
export const overHttp: Connection = async (name, body) => {
  const headers = { "Content-Type": "application/json" };
  try {
    const response = await fetch(
      name,
      body && { method: "POST", headers, body: JSON.stringify(body) },
    );
    const isFile = response.ok && !body;
    return {
      status: response.status,
      body: await (isFile ? response.arrayBuffer() : response.text()),
    };
  } catch {
    throw new Error(SERVER_LOST);
  }
};

const FILE_NAMES = { reproducer: "play.repro", page: "play.html" };
const DOWNLOAD_TIMEOUT_MS = 60_000;

export type Download = keyof typeof FILE_NAMES;

function reasonOf({ status, body }: Answer): string {
  try {
    return (JSON.parse(body as string) as Refusal).reason;
  } catch {
    return `The server answered with the status ${status}.`;
  }
}

export class Server {
  constructor(private readonly connection: Connection) {}

  get isOnSite() {
    return this.connection !== overHttp;
  }

  events = (request: EventsRequest) => this.ask<Update>("events", request);
  preview = (request: ActRequest) => this.ask<Update | null>("preview", request);
  act = (request: ActRequest) => this.ask<Update>("act", request);

  async ask<Result>(name: string, request: object): Promise<Result> {
    return JSON.parse((await this.send(name, request)) as string);
  }

  /** Lets the browser save the run as a file. */
  async download(what: Download) {
    const file = new Blob([await this.send(what)], { type: "application/octet-stream" });
    const link = document.createElement("a");
    link.href = URL.createObjectURL(file);
    link.download = FILE_NAMES[what];
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), DOWNLOAD_TIMEOUT_MS);
  }

  private async send(name: string, request?: object) {
    const answer = await this.connection(name, request);
    if (answer.status !== 200) throw new Error(reasonOf(answer));
    return answer.body;
  }
}
