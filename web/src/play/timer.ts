// Timer: the timeout that a server waits for. It is the field `timer` of the state that it shows.
import type { Model } from "../model/model";
import { Server, fieldsOf, integerOf, isTimer, textOf } from "../pictures/servers";
import type { Player } from "./player";

export interface Timer {
  name: string;
  leftUs: number;
  /** From 1 when it is set to 0 when it fires. */
  share: number;
}

/** Null if the server is not running, or waits for no timeout. */
export function timerOf({ model, cursor }: Player, node: number): Timer | null {
  const server = new Server(model, node, cursor.event, "");
  const shown = fieldsOf(server.field("timer"));
  const [fromUs, untilUs] = [integerOf(shown.from_us), integerOf(shown.until_us)];
  const leftUs = untilUs - cursor.timeUs;
  if (server.summary.status !== "up" || leftUs <= 0 || untilUs <= fromUs) return null;
  return { name: textOf(shown.name), leftUs, share: Math.min(1, leftUs / (untilUs - fromUs)) };
}

// A server that has no timer by then waits for something else first.
const START_MS = 5;

/** The time by which the servers have started, and have set their first timers. */
export function timersSetUs({ tracks }: Model): number {
  const firstTimes = tracks
    .flat()
    .filter(isTimer)
    .map(({ times }) => times[0]);
  return Math.round(1000 * Math.max(0, ...firstTimes.filter((ms) => ms <= START_MS)));
}
