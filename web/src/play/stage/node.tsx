// A node on the stage, with its status and its role.
import { nodeSummary } from "../node_summary";
import type { SelectionProps } from "../selection";
import { HEIGHT, type Spot, abridged } from "./layout";

const LINE_HEIGHT = 15;

export function StageNode({
  player,
  selection,
  select,
  node,
  spot,
}: SelectionProps & { node: number; spot: Spot }) {
  const { name, part, is_server } = player.model.nodes[node];
  const { status, role, leads } = nodeSummary(player, node);
  const { x, y, radius, labelLength } = spot;
  const state = status === "up" ? role : status;
  const lines = [is_server ? part : "", is_server || status !== "not started" ? state : ""].filter(
    Boolean,
  );
  // Labels stand outside the ring, clear of the messages.
  const isAbove = is_server && y < HEIGHT / 2 - 1;
  const top = isAbove ? -radius - LINE_HEIGHT * lines.length : radius + LINE_HEIGHT - 1;
  const description = [name, part, status, role].filter(Boolean).join(", ");
  const choose = () => select({ kind: "node", node });
  return (
    <g
      class={leads ? "stage-node leads" : "stage-node"}
      transform={`translate(${x} ${y})`}
      role="button"
      tabindex={0}
      aria-label={description}
      aria-pressed={selection?.kind === "node" && selection.node === node}
      data-node={name}
      data-status={status}
      onClick={choose}
      onKeyDown={({ key }) => key === "Enter" && choose()}
    >
      <title>{description}</title>
      <circle class="halo" r={radius + 6} />
      <circle class={is_server ? "disc" : "disc thin"} r={radius} />
      <text
        class="name"
        font-size={Math.max(Math.min(10, radius), radius * Math.min(0.72, 3 / name.length))}
      >
        {name}
      </text>
      {lines.map((line, i) => (
        <text class={line === state ? "label" : "label muted"} y={top + i * LINE_HEIGHT}>
          {abridged(line, labelLength)}
        </text>
      ))}
    </g>
  );
}
