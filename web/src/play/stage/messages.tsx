// The messages in flight on the stage. With the keyboard, they are selected in their list.
import { voteIn } from "../../model/words";
import { colourOf, labelOf } from "../message_types";
import { type SelectionProps, isSelectedMessage, selectMessage } from "../selection";
import { CHARACTER_WIDTH } from "./labels";
import { type Box, type Layout, type Spot, abridged } from "./layout";

const RADIUS = 8;
// Messages keep to the right of their link, so that opposite ones do not cover each other.
const LANE_OFFSET = 6;
const MAX_LABEL_LENGTH = 22;
const LINE_HEIGHT = 15;
const ARROW = "M9 0L-7 7L-4 0L-7-7z";
const CROSS = "M-8-5L-5-8L0-3L5-8L8-5L3 0L8 5L5 8L0 3L-5 8L-8 5L-3 0z";

function positionBetween(from: Spot, to: Spot, progress: number) {
  const angle = Math.atan2(to.y - from.y, to.x - from.x);
  const start = from.radius + RADIUS;
  const end = Math.hypot(to.x - from.x, to.y - from.y) - to.radius;
  const distance = start + progress * (end - start);
  return {
    x: from.x + distance * Math.cos(angle) - LANE_OFFSET * Math.sin(angle),
    y: from.y + distance * Math.sin(angle) + LANE_OFFSET * Math.cos(angle),
    degrees: (180 * angle) / Math.PI,
  };
}

const overlap = (a: Box, b: Box) =>
  2 * Math.abs(a.x - b.x) < a.width + b.width && 2 * Math.abs(a.y - b.y) < a.height + b.height;

/** `labels` are those of the nodes. */
export function Messages(props: SelectionProps & { layout: Layout; labels: Box[] }) {
  const { player, selection, layout } = props;
  const { traffic, cursor, model } = player;
  const { events } = model;
  // A label is left out if it would cover a node or another label.
  const taken = [...layout.values()].map(({ x, y, radius }) => ({
    x,
    y,
    width: 2 * radius,
    height: 2 * radius,
  }));
  taken.push(...props.labels);
  // Votes are the first to get room for their labels.
  const flights = traffic
    .flightsAt(cursor)
    .map((flight) => ({ ...flight, vote: voteIn(model, flight.row) }))
    .sort((a, b) => +!a.vote - +!b.vote);
  const messages = flights.map(({ row, progress, isLost }) => {
    const [from, to] = [layout.get(events.node[row]), layout.get(events.peer[row])];
    if (!from || !to) return null;
    const { x, y, degrees } = positionBetween(from, to, progress);
    const label = abridged(labelOf(model, row), MAX_LABEL_LENGTH);
    const box = [y - 2 * RADIUS, y + 2 * RADIUS]
      .map((y) => ({ x, y, width: CHARACTER_WIDTH * label.length, height: LINE_HEIGHT }))
      .find((one) => !taken.some((other) => overlap(one, other)));
    if (box) taken.push(box);
    const colour = isLost ? "bad" : colourOf(model, row);
    return (
      <g
        key={row}
        class={`stage-message ${colour} ${isSelectedMessage(selection, row) ? "selected" : ""}`}
        transform={`translate(${x} ${y})`}
        onPointerDown={() => selectMessage(props, row)}
      >
        <circle class="halo" r={RADIUS + 5} />
        <path d={isLost ? CROSS : ARROW} transform={`rotate(${isLost ? 0 : degrees})`} />
        {box && (
          <text class="label" y={box.y - y}>
            {label}
          </text>
        )}
      </g>
    );
  });
  return <g aria-hidden="true">{messages}</g>;
}
