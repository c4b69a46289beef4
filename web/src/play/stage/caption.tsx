// What happened last, in words: the visible events of the latest microsecond that has any.
import { isVisible } from "../cursor";
import { boardWording } from "../message_types";
import type { Player } from "../player";

const MAX_EVENTS = 6;

export function Caption({ player: { model, cursor, isRunning } }: { player: Player }) {
  const { events } = model;
  const rows: number[] = [];
  for (let row = events.rowAt(cursor.event); row >= 0; row--) {
    if (rows.length > 0 && events.time[row] < events.time[rows[0]]) break;
    if (isVisible(events, row)) rows.unshift(row);
  }
  return (
    <p class="stage-caption" aria-live={isRunning ? "off" : "polite"}>
      {rows.slice(0, MAX_EVENTS).map((row, i) => {
        const { who, what, text, colour } = boardWording(model, row);
        return (
          <span title={text}>
            {i > 0 && " · "}
            {who} <b class={colour}>{what}</b> {rows.length === 1 && text && `(${text})`}
          </span>
        );
      })}
    </p>
  );
}
