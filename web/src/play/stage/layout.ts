// Where the nodes stand: the servers in a ring, and clients and services in columns beside it.
import type { Model } from "../../model/model";
import type { Size } from "../size";
import { CHARACTER_WIDTH, LINE_HEIGHT, type Line } from "./labels";

// A larger stage is magnified. A smaller one moves its nodes together, and keeps its text legible.
const NATURAL_SIZE = { width: 520, height: 400 };
const MIN_WIDTH = 380;
const MIN_RING_HEIGHT = 210;
const MAX_ASPECT = 1.7;
const COLUMN_WIDTH = 50;
const COLUMN_LENGTH = 10;
const CLIENT_RADIUS = 16;
const LABEL_GAP = 7;

export interface Spot {
  x: number;
  y: number;
  radius: number;
  /** The most characters in a line of its label. */
  labelLength: number;
  /** Labels stand outside the ring, clear of the messages. */
  hasLabelAbove: boolean;
}

/** Its `x` and `y` are those of its centre. */
export interface Box extends Size {
  x: number;
  y: number;
}

/** By the number of the node. */
export type Layout = Map<number, Spot>;

/** Servers, clients, and the services that are in use. */
export function stagedNodes({ nodes, present }: Model): number[] {
  const isStaged = (node: number) =>
    nodes[node].is_server || /^c\d+$/.test(nodes[node].name) || present.includes(node);
  return [...nodes.keys()].filter(isStaged);
}

/** The size in its own units of a stage with that many pixels, and that many lines in a label. */
export function stageSize({ width, height }: Size, lines: number): Size {
  if (width === 0 || height === 0) return NATURAL_SIZE;
  const scaleFor = (size: Size) => Math.min(width / size.width, height / size.height);
  const minSize = { width: MIN_WIDTH, height: MIN_RING_HEIGHT + 2 * lines * LINE_HEIGHT };
  const scale = Math.max(scaleFor(NATURAL_SIZE), Math.min(1, scaleFor(minSize)));
  return {
    width: Math.min(width, MAX_ASPECT * height) / scale,
    height: Math.min(height, width) / scale,
  };
}

/** Spreads the values evenly from `from` to `to`. */
function stretched(values: number[], from: number, to: number): number[] {
  const [min, max] = [Math.min(...values), Math.max(...values)];
  return values.map(
    (one) => from + (to - from) * (max - min < 1e-6 ? 0.5 : (one - min) / (max - min)),
  );
}

/** `lines` is the most lines in the label of a server. */
export function layOutStage(model: Model, { width, height }: Size, lines: number): Layout {
  const nodes = stagedNodes(model);
  const servers = nodes.filter((node) => model.nodes[node].is_server);
  const clients = nodes.filter((node) => !model.nodes[node].is_server);
  const columns = Math.min(3, Math.ceil(clients.length / COLUMN_LENGTH));
  const layout: Layout = new Map();

  const size = Math.min(width, height);
  const radius = Math.max(6, Math.min(30, size / 14, (0.6 * size) / servers.length));
  const labelLength = servers.length <= 8 ? 24 : servers.length <= 12 ? 15 : 9;
  const marginX = (labelLength * CHARACTER_WIDTH * (width < NATURAL_SIZE.width ? 0.75 : 1)) / 2;
  const marginY = radius + LABEL_GAP + lines * LINE_HEIGHT + 4;
  const angles = servers.map((_, i) => (2 * Math.PI * i) / servers.length);
  const xs = stretched(angles.map(Math.sin), columns * COLUMN_WIDTH + marginX, width - marginX);
  const ys = stretched(angles.map(Math.cos), height - marginY, marginY);
  servers.forEach((node, i) => {
    const hasLabelAbove = ys[i] < height / 2 - 1;
    layout.set(node, { x: xs[i], y: ys[i], radius, labelLength, hasLabelAbove });
  });

  const rows = Math.ceil(clients.length / columns);
  const gap = Math.min(80, height / rows);
  clients.forEach((node, i) => {
    layout.set(node, {
      x: (Math.floor(i / rows) + 0.5) * COLUMN_WIDTH,
      y: height / 2 + gap * ((i % rows) - (rows - 1) / 2),
      radius: Math.min(CLIENT_RADIUS, 0.45 * gap),
      labelLength: 9,
      hasLabelAbove: false,
    });
  });
  return layout;
}

export function labelBox({ x, y, radius, labelLength, hasLabelAbove }: Spot, lines: Line[]): Box {
  const longest = Math.max(0, ...lines.map(({ text }) => text.length));
  const height = lines.length * LINE_HEIGHT;
  return {
    x,
    y: y + (hasLabelAbove ? -1 : 1) * (radius + LABEL_GAP + height / 2),
    width: Math.min(longest, labelLength) * CHARACTER_WIDTH,
    height,
  };
}

export const abridged = (text: string, length: number) =>
  text.length > length ? `${text.slice(0, length - 1)}…` : text;
