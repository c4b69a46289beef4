// A ring around each server, which shrinks as its timer runs down.
import type { Player } from "../player";
import { timerOf } from "../timer";
import type { Layout } from "./layout";

export function Timers({ player, layout }: { player: Player; layout: Layout }) {
  const rings = [...layout].map(([node, { x, y, radius }]) => {
    const { name, is_server } = player.model.nodes[node];
    const timer = is_server && timerOf(player, node);
    return (
      timer && (
        <circle
          key={node}
          class="stage-timer"
          data-timer={name}
          r={radius + 2}
          transform={`translate(${x} ${y}) rotate(-90)`}
          pathLength={1}
          stroke-dasharray={`${timer.share} 1`}
        />
      )
    );
  });
  return <g aria-hidden="true">{rings}</g>;
}
