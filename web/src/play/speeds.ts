// How fast virtual time passes. Timeouts are a hundred times longer than latencies, so no constant
// rate shows both. The first speeds therefore slow down while a message is in flight.
import type { Events } from "../model/events";
import { type Cursor, cursorAtTime } from "./cursor";
import type { Traffic } from "./traffic";

export interface Speed {
  name: string;
  /** Virtual time divided by real time. */
  rate: number;
  /** The least real time that a message takes; 0 for a constant rate. */
  flightMs: number;
}

export const SPEEDS: Speed[] = [
  { name: "Slow", rate: 0.04, flightMs: 1500 },
  { name: "Normal", rate: 0.1, flightMs: 500 },
  { name: "Fast", rate: 0.3, flightMs: 130 },
  { name: "1/10 real time", rate: 0.1, flightMs: 0 },
  { name: "Real time", rate: 1, flightMs: 0 },
];

export const DEFAULT_SPEED = 1;

/** The virtual time after a frame that took `frameMs` of real time. */
export function timeAfterFrame(
  traffic: Traffic,
  from: Cursor,
  speed: Speed,
  frameMs: number,
): number {
  const atFullRate = from.timeUs + 1000 * frameMs * speed.rate;
  if (speed.flightMs === 0) return atFullRate;
  const shortestUs = Math.min(...traffic.flightsAt(from).map((flight) => flight.durationUs));
  const share = Math.max(frameMs, 1) / speed.flightMs;
  return Math.min(
    atFullRate,
    from.timeUs + share * Math.max(shortestUs, traffic.latencyUs),
    traffic.nextSendUs(from) + share * traffic.latencyUs,
  );
}

// The real time that the run may take between two steps of a tour.
const MAX_STEP_MS = 6000;
const ESTIMATED_FRAME_MS = 100;
const MAX_ESTIMATED_FRAMES = 3000;

/** How many times faster than the default speed a tour must run to reach `untilUs` in time. */
export function paceUntil(events: Events, traffic: Traffic, from: Cursor, untilUs: number): number {
  let frames = 0;
  for (let at = from; at.timeUs < untilUs && frames < MAX_ESTIMATED_FRAMES; frames++)
    at = cursorAtTime(
      events,
      timeAfterFrame(traffic, at, SPEEDS[DEFAULT_SPEED], ESTIMATED_FRAME_MS),
    );
  return Math.max(1, (frames * ESTIMATED_FRAME_MS) / MAX_STEP_MS);
}
