// The user's requests, and the faults of the run: past, active and still to come.
import { seconds } from "../format";
import { activeFaults, endingOf } from "./faults";
import { PartitionButton } from "./partition";
import type { Player } from "./player";
import { RequestRows } from "./request_list";
import type { PlayFault } from "./requests";

function FaultRow({
  player,
  fault,
  isActive,
}: {
  player: Player;
  fault: PlayFault;
  isActive: boolean;
}) {
  const { id, name, text, begin_us } = fault;
  return (
    <li data-fault={id}>
      {begin_us === null ? (
        <i class="muted">does not fire</i>
      ) : (
        <button class="accent" title="Go to its start" onClick={() => player.seekTime(begin_us)}>
          {seconds(begin_us / 1000)}
        </button>
      )}
      <span class={isActive ? "spacer" : "spacer muted"}>
        <b class={isActive ? "doubt" : ""}>{name.replaceAll("_", " ")}</b> {text}
      </span>
      {isActive && (
        <button class="good" onClick={() => player.act({ kind: "end", fault: id })}>
          {endingOf(fault)}
        </button>
      )}
      <button
        aria-label="Remove"
        title="Remove this fault from the run"
        onClick={() => player.act({ kind: "remove", fault: id })}
      >
        ✕
      </button>
    </li>
  );
}

export function FaultList({ player }: { player: Player }) {
  const active = new Set(activeFaults(player));
  const start = (fault: PlayFault) => fault.begin_us ?? player.play.end_us;
  // Active faults come first, and the newest of them at the top.
  const faults = [...player.play.faults].sort(
    (a, b) => +active.has(b) - +active.has(a) || (active.has(a) ? -1 : 1) * (start(a) - start(b)),
  );
  return (
    <section class="fault-list" aria-label="Faults">
      <div class="list-title">
        <h3>{player.play.requests.length > 0 ? "Requests and faults" : "Faults"}</h3>
        <PartitionButton player={player} />
      </div>
      <ol>
        <RequestRows player={player} />
        {faults.length === 0 && <li class="muted">This run has no faults yet.</li>}
        {faults.map((fault) => (
          <FaultRow key={fault.id} player={player} fault={fault} isActive={active.has(fault)} />
        ))}
      </ol>
    </section>
  );
}
