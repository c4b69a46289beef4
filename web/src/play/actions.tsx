// What the user can do to the selected node, link or message.
import { useRef } from "preact/hooks";
import { duration } from "../format";
import { nodeName } from "../model/model";
import { boardWords } from "../pictures/board_words";
import { activeFaults, cutsLink, endingOf, isCrash, isCut, isPause } from "./faults";
import { shortcut } from "./keys";
import { boardWording } from "./message_types";
import { nodeSummary } from "./node_summary";
import type { Player } from "./player";
import { SendRequest } from "./request_list";
import type { Action, PlayFault } from "./requests";
import type { SelectionProps } from "./selection";
import { timerOf } from "./timer";

interface ToggleProps {
  player: Player;
  label: string;
  hotkey: string;
  action: Action;
  /** If there is one, the button ends it instead. */
  fault: PlayFault | undefined;
}

function FaultToggle({ player, label, hotkey, action, fault }: ToggleProps) {
  const text = fault ? endingOf(fault) : label;
  return (
    <button
      class={fault ? "good" : ""}
      {...shortcut(hotkey, text)}
      onClick={() => player.act(fault ? { kind: "end", fault: fault.id } : action)}
    >
      {text}
    </button>
  );
}

interface AmountProps {
  label: string;
  hotkey?: string;
  range?: { min: number; max: number };
  apply(ms: number): void;
}

function ActionWithAmount({ label, hotkey, range, apply }: AmountProps) {
  const field = useRef<HTMLInputElement>(null);
  const submit = () => field.current?.reportValidity() && apply(field.current.valueAsNumber);
  return (
    <span class="amount">
      <button {...(hotkey ? shortcut(hotkey, label) : {})} onClick={submit}>
        {label}
      </button>
      <input
        ref={field}
        type="number"
        required
        defaultValue="500"
        aria-label={`${label}, in ms`}
        {...range}
        onKeyDown={({ key }) => key === "Enter" && submit()}
      />
      ms
    </span>
  );
}

function NodeActions({ player, number }: { player: Player; number: number }) {
  const { model } = player;
  const { name: node, part, is_server } = model.nodes[number];
  const { status, role } = nodeSummary(player, number);
  const faults = activeFaults(player).filter(({ nodes }) => nodes.includes(node));
  const others = model.nodes
    .filter((one) => one.is_server && one.name !== node)
    .map((one) => one.name);
  const isolation = faults.find(
    (fault) => isCut(fault) && others.every((other) => fault.others.includes(other)),
  );
  const timer = is_server && timerOf(player, number);
  const timerText = timer
    ? `${timer.name} timer: ${duration(timer.leftUs / 1000)} left`
    : is_server && "no timer is running";
  return (
    <>
      <p>
        <b>{node}</b>{" "}
        {[part, status, boardWords(model, role), timerText].filter(Boolean).join(" · ")}
      </p>
      {is_server && (
        <>
          <SendRequest player={player} node={node} />
          <button
            {...shortcut("o", timer ? "Make its timer fire now" : "No timer is running")}
            disabled={!timer}
            onClick={() => player.act({ kind: "timeout", node })}
          >
            Time out
          </button>
          <FaultToggle
            player={player}
            label="Crash"
            hotkey="x"
            action={{ kind: "crash", node }}
            fault={faults.find(isCrash)}
          />
          <button onClick={() => player.act({ kind: "crash", node, permanent: true })}>
            Crash forever
          </button>
          <FaultToggle
            player={player}
            label="Pause node"
            hotkey="z"
            action={{ kind: "pause", node }}
            fault={faults.find(isPause)}
          />
        </>
      )}
      {others.length > 0 && (
        <FaultToggle
          player={player}
          label="Isolate"
          hotkey="i"
          action={{ kind: "cut", nodes: [node], others }}
          fault={isolation}
        />
      )}
      {is_server && (
        <ActionWithAmount
          label="Skew clock"
          apply={(ms) => player.act({ kind: "skew", node, ms })}
        />
      )}
    </>
  );
}

function LinkActions({ player, ends }: { player: Player; ends: number[] }) {
  const [a, b] = ends.map((node) => nodeName(player.model, node));
  const fault = activeFaults(player).find((one) => cutsLink(one, [a, b]));
  return (
    <>
      <p>
        The link between <b>{a}</b> and <b>{b}</b>
        {fault && ` is cut: ${fault.text}`}
      </p>
      <FaultToggle
        player={player}
        label="Cut"
        hotkey="x"
        action={{ kind: "cut", nodes: [a], others: [b] }}
        fault={fault}
      />
    </>
  );
}

function MessageActions({ player, row }: { player: Player; row: number }) {
  const { who, what, text } = boardWording(player.model, row);
  const event = player.model.events.index[row];
  return (
    <>
      <p>
        {who} <b>{what}</b> <code>{text}</code>
      </p>
      <button {...shortcut("x", "Drop")} onClick={() => player.act({ kind: "drop", event })}>
        Drop
      </button>
      <ActionWithAmount
        label="Delay"
        hotkey="z"
        range={{ min: 100, max: 24_000 }}
        apply={(ms) => player.act({ kind: "delay", event, ms })}
      />
      <span class="muted">Both rewind to the sending.</span>
    </>
  );
}

export function Actions({ player, selection }: SelectionProps) {
  return (
    <section class="actions" aria-label="Actions">
      {!selection && <p class="muted">Select a node, a link or a message to act on it.</p>}
      {selection?.kind === "node" && <NodeActions player={player} number={selection.node} />}
      {selection?.kind === "link" && <LinkActions player={player} ends={selection.ends} />}
      {selection?.kind === "message" && <MessageActions player={player} row={selection.row} />}
    </section>
  );
}
