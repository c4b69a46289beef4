// The messages in flight and the most recent ones, the newest first.
import { seconds } from "../format";
import { nodeName } from "../model/model";
import { boardWording, colourOf } from "./message_types";
import type { Player } from "./player";
import { type SelectionProps, isSelectedMessage, selectMessage } from "./selection";

const RECENT_MESSAGES = 40;

function Outcome({
  player: {
    model: { events },
    cursor,
  },
  row,
}: {
  player: Player;
  row: number;
}) {
  const outcome = events.outcome[row];
  if (outcome < 0 || events.index[outcome] > cursor.event) return <span>in flight</span>;
  if (events.kind(outcome) === "drop")
    return (
      <span class="bad" title={events.text(outcome)}>
        lost
      </span>
    );
  return events.isLate(outcome) ? (
    <span class="doubt">late</span>
  ) : (
    <span class="muted">arrived</span>
  );
}

// The list is one stop for the Tab key, and the arrow keys move within it.
function moveSelection(event: KeyboardEvent) {
  if (event.key !== "ArrowUp" && event.key !== "ArrowDown") return;
  event.preventDefault();
  const item = (event.target as Element).closest("li");
  const next = event.key === "ArrowUp" ? item?.previousElementSibling : item?.nextElementSibling;
  const button = next?.querySelector("button");
  button?.focus();
  button?.click();
}

export function MessageList(props: SelectionProps) {
  const { player, selection } = props;
  const { model, traffic, cursor } = player;
  const { events } = model;
  const inFlight = traffic.flightsAt(cursor).map(({ row }) => row);
  const rows = [...new Set([...inFlight, ...traffic.recentSends(cursor, RECENT_MESSAGES)])].sort(
    (a, b) => b - a,
  );
  return (
    <section class="message-list" aria-label="Messages">
      <div class="list-title">
        <h3>Messages</h3>
      </div>
      <ol onKeyDown={moveSelection} onPointerDown={() => player.pause()}>
        {rows.length === 0 && <li class="muted">No message has been sent yet.</li>}
        {rows.map((row, i) => {
          const { who, what, text } = boardWording(model, row);
          const ends = [events.node[row], events.peer[row]].map((node) => nodeName(model, node));
          return (
            <li key={row}>
              <button
                data-send={events.index[row]}
                data-message={[...ends, events.label(row)].join(" ")}
                title={text}
                tabIndex={i === 0 ? 0 : -1}
                aria-pressed={isSelectedMessage(selection, row)}
                onClick={() => selectMessage(props, row)}
              >
                <span class="muted">{seconds(events.time[row])}</span>
                <span class="spacer">
                  {who} <b class={colourOf(model, row)}>{what}</b> {text}
                </span>
                <Outcome player={player} row={row} />
              </button>
            </li>
          );
        })}
      </ol>
    </section>
  );
}
