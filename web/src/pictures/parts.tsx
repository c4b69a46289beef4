// What several pictures share.
import type { ComponentChildren } from "preact";
import type { Server } from "./servers";

export interface PictureProps {
  servers: Server[];
}

interface FigureProps {
  name: string;
  title: string;
  legend?: string;
  children: ComponentChildren;
}

export function Figure({ name, title, legend, children }: FigureProps) {
  return (
    <figure data-picture={name}>
      <figcaption>{title}</figcaption>
      <div class="picture-body">{children}</div>
      {legend && <p class="picture-note">{legend}</p>}
    </figure>
  );
}

export function ServerName({ server }: { server: Server }) {
  const { status } = server.summary;
  return (
    <>
      <b>{server.name}</b>
      {status !== "up" && <small class={`status-${status}`}> {status}</small>}
    </>
  );
}

/** A server that is down keeps its last state in the picture, faded. */
export const fadedIfDown = (server: Server) => (server.summary.status === "down" ? "faded" : "");

const SIGNS = { good: "✓", bad: "✗", doubt: "?", violet: "↩", accent: "▸", muted: "" };
const TONES = new Map<string, keyof typeof SIGNS>([
  ["yes", "good"],
  ["commit", "good"],
  ["done", "good"],
  ["completed", "good"],
  ["no", "bad"],
  ["abort", "bad"],
  ["failed", "bad"],
  ["aborted", "bad"],
  ["in doubt", "doubt"],
  ["undone", "violet"],
  ["undoing", "accent"],
  ["running", "accent"],
  ["locked", "accent"],
  ["restart", "violet"],
]);

/** A vote, a decision or the state of a step. */
export function Tag({ word }: { word: string }) {
  if (!word) return null;
  const tone = TONES.get(word) ?? "muted";
  return (
    <span class={`picture-tag ${tone}`} data-sign={SIGNS[tone] || undefined}>
      {word}
    </span>
  );
}

const MAX_ROWS = 8;
const MIN_NEWEST_ROWS = 2;

/** Keeps the newest rows and the oldest open ones, and orders them by their first events. */
export function recentRows<Row extends { began: number; isOpen: boolean }>(
  rows: Row[],
  maxRows = MAX_ROWS,
): Row[] {
  const ordered = rows.toSorted((a, b) => a.began - b.began);
  const kept = new Set(ordered.filter((row) => row.isOpen).slice(0, maxRows - MIN_NEWEST_ROWS));
  for (const row of ordered.toReversed()) if (kept.size < maxRows) kept.add(row);
  return ordered.filter((row) => kept.has(row));
}
