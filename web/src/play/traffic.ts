// Traffic: the messages of a run, and where each one is at a moment.
import type { Events } from "../model/events";
import { lastAtMost } from "../model/search";
import { type Cursor, timeUsOf } from "./cursor";

const DEFAULT_LATENCY_US = 1000;
const LATENCY_SAMPLES = 200;
const MAX_FLIGHTS = 120;
// How far a message gets that the network loses.
const LOST_AT = 0.5;

export interface Flight {
  /** The row of the send. */
  row: number;
  /** Infinite if the arrival is not among the loaded events. */
  durationUs: number;
  /** 0 at the sender, and 1 at the receiver. */
  progress: number;
  isLost: boolean;
}

export class Traffic {
  /** The median latency of the first messages. */
  readonly latencyUs: number;
  /** The rows of the sends to other nodes, and the times when those messages leave the stage. */
  private readonly sends: number[] = [];
  private readonly endsUs: number[];

  constructor(private readonly events: Events) {
    const latencies: number[] = [];
    for (let row = 0; row < events.length; row++) {
      if (events.kind(row) !== "send" || events.node[row] === events.peer[row]) continue;
      this.sends.push(row);
      const outcome = events.outcome[row];
      if (latencies.length < LATENCY_SAMPLES && outcome >= 0 && !this.isLost(row)) {
        latencies.push(1000 * events.delay(outcome));
      }
    }
    this.latencyUs = latencies.sort((a, b) => a - b)[latencies.length >> 1] || DEFAULT_LATENCY_US;
    this.endsUs = this.sends.map((row) => {
      if (events.outcome[row] < 0) return Infinity;
      return timeUsOf(events, events.outcome[row]) + (this.isLostAtOnce(row) ? this.latencyUs : 0);
    });
  }

  /** The messages in flight, the newest first. */
  flightsAt(cursor: Cursor): Flight[] {
    const flights: Flight[] = [];
    for (let i = this.lastSend(cursor); i >= 0 && flights.length < MAX_FLIGHTS; i--) {
      if (this.endsUs[i] <= cursor.timeUs) continue;
      const row = this.sends[i];
      const sentUs = timeUsOf(this.events, row);
      const [ageUs, durationUs] = [cursor.timeUs - sentUs, this.endsUs[i] - sentUs];
      const isLost = this.isLostAtOnce(row);
      const progress =
        durationUs === Infinity
          ? (0.5 * ageUs) / (ageUs + this.latencyUs)
          : ((isLost ? LOST_AT : 1) * ageUs) / durationUs;
      flights.push({ row, durationUs, progress, isLost });
    }
    return flights;
  }

  /** The rows of the last `count` sends, in order. */
  recentSends(cursor: Cursor, count: number): number[] {
    const end = this.lastSend(cursor) + 1;
    return this.sends.slice(Math.max(0, end - count), end);
  }

  nextSendUs(cursor: Cursor): number {
    const row = this.sends.at(this.lastSend(cursor) + 1);
    return row === undefined ? Infinity : timeUsOf(this.events, row);
  }

  private lastSend({ event }: Cursor) {
    return lastAtMost(this.sends, this.events.rowAt(event));
  }

  private isLost(row: number) {
    return this.events.outcome[row] >= 0 && this.events.kind(this.events.outcome[row]) === "drop";
  }

  private isLostAtOnce(row: number) {
    return this.isLost(row) && this.events.delay(this.events.outcome[row]) === 0;
  }
}
