// The controls of the whole run: time, speed, the planted bug and undo.
import { useMemo } from "preact/hooks";
import { preciseSeconds } from "../format";
import { shortcut } from "./keys";
import type { Player } from "./player";
import { SPEEDS } from "./speeds";

const TIME = /^\s*(\d+\.?\d*|\.\d+)\s*(s|ms)?\s*$/;

function TimeField({ player }: { player: Player }) {
  const go = (field: HTMLInputElement) => {
    const match = TIME.exec(field.value);
    field.setCustomValidity(match ? "" : "Type a time such as 1.5 s or 250 ms.");
    if (!match) return void field.reportValidity();
    player.seekTime(Math.round(Number(match[1]) * (match[2] === "ms" ? 1e3 : 1e6)));
    field.value = "";
    field.blur();
  };
  return (
    <input
      aria-label="Go to time"
      placeholder="Go to 1.5 s"
      {...shortcut("g", "Type a time, and press Enter")}
      onInput={({ currentTarget }) => currentTarget.setCustomValidity("")}
      onKeyDown={({ key, currentTarget }) => key === "Enter" && go(currentTarget)}
    />
  );
}

function MutantChoice({ player }: { player: Player }) {
  const { mutant, mutants } = player.play;
  if (mutants.length === 0) return mutant ? <span class="muted">Planted bug: {mutant}</span> : null;
  return (
    <select
      class="mutants"
      aria-label="Planted bug"
      title={mutants.find(({ name }) => name === mutant)?.wrong}
      value={player.pendingAction?.kind === "mutant" ? player.pendingAction.name : mutant}
      onFocus={() => player.pause()}
      onChange={({ currentTarget }) => player.act({ kind: "mutant", name: currentTarget.value })}
    >
      <option value="">No planted bug</option>
      {mutants.map(({ name, wrong }) => (
        <option value={name}>{`${name}: ${wrong}`}</option>
      ))}
    </select>
  );
}

function ClientsChoice({ player }: { player: Player }) {
  const { clients_wait, request_choices, puzzle } = player.play;
  if (puzzle || (request_choices.length === 0 && !clients_wait)) return null;
  const { pendingAction } = player;
  return (
    <label title="The clients send only your requests until the faults end">
      <input
        type="checkbox"
        checked={pendingAction?.kind === "clients" ? !!pendingAction.wait : clients_wait}
        onChange={({ currentTarget }) =>
          player.act({ kind: "clients", wait: currentTarget.checked })
        }
      />{" "}
      Clients wait
    </label>
  );
}

export function Transport({ player }: { player: Player }) {
  const { isRunning, cursor, play, speed } = player;
  // Rendering an open list on every frame would reset the user's choice.
  const speeds = useMemo(
    () => (
      <select
        aria-label="Speed"
        value={speed}
        onChange={({ currentTarget }) => player.setSpeed(currentTarget.selectedIndex)}
      >
        {SPEEDS.map(({ name }, i) => (
          <option value={i}>{name}</option>
        ))}
      </select>
    ),
    [speed],
  );
  return (
    <div class="toolbar transport">
      <button
        class="primary"
        {...shortcut("k", "Run or pause")}
        onClick={() => (isRunning ? player.pause() : player.run())}
      >
        {isRunning ? "Pause" : "Run"}
      </button>
      <div class="segments">
        <button
          {...shortcut("Home", "Go to the start")}
          onClick={() => player.seekTime(player.startUs)}
        >
          Rewind
        </button>
        <button {...shortcut("ArrowLeft", "Step back")} onClick={() => player.step(-1)}>
          Back
        </button>
        <button {...shortcut("ArrowRight", "Step forward")} onClick={() => player.step(1)}>
          Step
        </button>
        <button {...shortcut("End", "See how the run ends")} onClick={() => player.seekResult()}>
          Skip to result
        </button>
      </div>
      {speeds}
      <span role="timer">{preciseSeconds(Math.floor(cursor.timeUs) / 1000)}</span>
      <TimeField player={player} />
      <span class="spacer" />
      <ClientsChoice player={player} />
      <MutantChoice player={player} />
      <button
        {...shortcut("u", "Undo the last action")}
        disabled={!play.can_undo}
        onClick={() => player.act({ kind: "undo" })}
      >
        Undo
      </button>
    </div>
  );
}
