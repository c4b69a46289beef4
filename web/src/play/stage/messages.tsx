// The messages in flight on the stage. With the keyboard, they are selected in their list.
import { voteIn } from "../../model/words";
import { type SelectionProps, isSelectedMessage, selectMessage } from "../selection";
import type { Traffic } from "../traffic";
import { type Layout, type Spot, abridged } from "./layout";

const COLOURS = ["accent", "violet", "good", "doubt"];
const RADIUS = 8;
// Messages keep to the right of their link, so that opposite ones do not cover each other.
const LANE_OFFSET = 6;
const MAX_LABEL_LENGTH = 22;
const CHARACTER_WIDTH = 7;
const LINE_HEIGHT = 15;
const ARROW = "M9 0L-7 7L-4 0L-7-7z";
const CROSS = "M-8-5L-5-8L0-3L5-8L8-5L3 0L8 5L5 8L0 3L-5 8L-8 5L-3 0z";

/** The class that colours all messages of a type. */
export const colourOf = (traffic: Traffic, row: number) =>
  COLOURS[traffic.typeNumber(row) % COLOURS.length];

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

interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}

const overlap = (a: Box, b: Box) =>
  2 * Math.abs(a.x - b.x) < a.width + b.width && 2 * Math.abs(a.y - b.y) < a.height + b.height;

export function Messages(props: SelectionProps & { layout: Layout }) {
  const { player, selection, layout } = props;
  const { traffic, cursor, model } = player;
  const { events } = model;
  // A label is left out if it would cover a node or another label.
  const taken = [...layout.values()].map(({ x, y, radius }) => ({
    x,
    y,
    width: 1.6 * radius,
    height: 1.6 * radius,
  }));
  // Votes are the first to get room for their labels.
  const flights = traffic
    .flightsAt(cursor)
    .map((flight) => ({ ...flight, vote: voteIn(model, flight.row) }))
    .sort((a, b) => +!a.vote - +!b.vote);
  const messages = flights.map(({ row, progress, isLost, vote }) => {
    const [from, to] = [layout.get(events.node[row]), layout.get(events.peer[row])];
    if (!from || !to) return null;
    const { x, y, degrees } = positionBetween(from, to, progress);
    const label = vote || abridged(events.label(row), MAX_LABEL_LENGTH);
    const box = [y - 2 * RADIUS, y + 2 * RADIUS]
      .map((y) => ({ x, y, width: CHARACTER_WIDTH * label.length, height: LINE_HEIGHT }))
      .find((one) => !taken.some((other) => overlap(one, other)));
    if (box) taken.push(box);
    const colour = isLost ? "bad" : colourOf(traffic, row);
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
