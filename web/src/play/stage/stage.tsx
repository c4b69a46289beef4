// The stage: the nodes, their links, and the messages that move between them.
import { useMemo } from "preact/hooks";
import type { SelectionProps } from "../selection";
import { HEIGHT, WIDTH, layOutStage } from "./layout";
import { Links } from "./links";
import { Messages } from "./messages";
import { StageNode } from "./node";
import { Timers } from "./timers";

export function Stage(props: SelectionProps) {
  const { model, cursor } = props.player;
  const layout = useMemo(() => layOutStage(model), [model]);
  const network = useMemo(
    () => (
      <g>
        <Links {...props} layout={layout} />
        {[...layout].map(([node, spot]) => (
          <StageNode key={node} {...props} node={node} spot={spot} />
        ))}
      </g>
    ),
    [model, cursor.event, props.selection],
  );
  return (
    <svg class="stage" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} role="group" aria-label="Nodes">
      {network}
      <Timers player={props.player} layout={layout} />
      <Messages {...props} layout={layout} />
    </svg>
  );
}
