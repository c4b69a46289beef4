// The stage: the nodes, their links, and the messages that move between them.
import { useMemo, useRef } from "preact/hooks";
import type { SelectionProps } from "../selection";
import { useSize } from "../size";
import { linesOf, maxLines } from "./labels";
import { labelBox, layOutStage, stageSize } from "./layout";
import { Links } from "./links";
import { Messages } from "./messages";
import { StageNode } from "./node";
import { Timers } from "./timers";

/** `wanted` names the node that a tour asks the user to click. */
export function Stage(props: SelectionProps & { wanted?: string }) {
  const { player, selection, wanted } = props;
  const { model, cursor } = player;
  const frame = useRef<HTMLDivElement>(null);
  const { width, height } = stageSize(
    useSize(() => frame.current!, true),
    maxLines(player),
  );
  const layout = useMemo(
    () => layOutStage(model, { width, height }, maxLines(player)),
    [model, width, height],
  );
  const nodes = useMemo(
    () => [...layout].map(([node, spot]) => ({ node, spot, lines: linesOf(player, node) })),
    [layout, cursor.event],
  );
  const network = useMemo(
    () => (
      <g>
        <Links {...props} layout={layout} />
        {nodes.map((one) => (
          <StageNode key={one.node} {...props} {...one} />
        ))}
      </g>
    ),
    [nodes, selection, wanted],
  );
  const labels = nodes.map(({ spot, lines }) => labelBox(spot, lines));
  return (
    <div ref={frame} class="stage">
      <svg viewBox={`0 0 ${width} ${height}`} role="group" aria-label="Nodes">
        {network}
        <Timers player={player} layout={layout} />
        <Messages {...props} layout={layout} labels={labels} />
      </svg>
    </div>
  );
}
