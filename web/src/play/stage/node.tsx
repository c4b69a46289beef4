// A node on the stage, with its status, its role and its accounts.
import { nodeSummary } from "../node_summary";
import type { SelectionProps } from "../selection";
import { LINE_HEIGHT, type Line } from "./labels";
import { type Spot, abridged, labelBox } from "./layout";

interface NodeProps extends SelectionProps {
  node: number;
  spot: Spot;
  lines: Line[];
  wanted?: string;
}

export function StageNode({ player, selection, select, node, spot, lines, wanted }: NodeProps) {
  const { name, is_server } = player.model.nodes[node];
  const { status, leads } = nodeSummary(player, node);
  const { x, y, radius, labelLength } = spot;
  const box = labelBox(spot, lines);
  const top = box.y - y - (box.height - LINE_HEIGHT) / 2;
  const description = [name, ...lines.map(({ text }) => text)].join(", ");
  const choose = () => select({ kind: "node", node });
  return (
    <g
      class={`stage-node ${leads ? "leads" : ""} ${name === wanted ? "wanted" : ""}`}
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
        font-size={Math.max(Math.min(12, radius), radius * Math.min(0.72, 3 / name.length))}
      >
        {name}
      </text>
      {lines.map(({ kind, text }, i) => (
        <text class={`label of-${kind}`} y={top + i * LINE_HEIGHT}>
          {kind === "accounts" ? text : abridged(text, labelLength)}
        </text>
      ))}
    </g>
  );
}
