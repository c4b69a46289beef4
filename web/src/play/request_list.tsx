// The user's requests: the control that sends one, and the list with their answers.
import { useMemo, useState } from "preact/hooks";
import { seconds } from "../format";
import { shortcut } from "./keys";
import type { Player } from "./player";
import type { PlayRequest, RequestChoice } from "./requests";

const nameOf = (choice: RequestChoice) => `${choice.function} ${choice.subject}`;

// A write leaves more to see than a read.
const FIRST_OFFERED = ["put", "append", "transfer", "order", "add"];

/** Nothing if the server takes no requests. */
export function SendRequest({ player, node }: { player: Player; node: string }) {
  const [wanted, setWanted] = useState("");
  const offered = player.play.request_choices;
  const choices = offered.filter(({ servers }) => servers.includes(node));
  const choice =
    choices.find((one) => nameOf(one) === wanted) ??
    choices.find((one) => FIRST_OFFERED.includes(one.function)) ??
    choices.at(0);
  // Rendering an open list on every frame would reset the user's choice.
  const list = useMemo(
    () => (
      <select
        aria-label="Request"
        value={choice && nameOf(choice)}
        onChange={({ currentTarget }) => setWanted(currentTarget.value)}
      >
        {[...new Set(choices.map((one) => one.function))].map((name) => (
          <optgroup label={name}>
            {choices
              .filter((one) => one.function === name)
              .map((one) => (
                <option value={nameOf(one)}>{one.text}</option>
              ))}
          </optgroup>
        ))}
      </select>
    ),
    [offered, node, wanted],
  );
  if (!choice) return null;
  const send = () =>
    player.act({ kind: "request", node, function: choice.function, subject: choice.subject });
  return (
    <span class="amount">
      <button {...shortcut("r", `Have a client send this request to ${node}`)} onClick={send}>
        Request
      </button>
      {list}
    </span>
  );
}

function Outcome({ player: { cursor }, request }: { player: Player; request: PlayRequest }) {
  const hasHappened = (event: number) => event > 0 && event <= cursor.event;
  if (!hasHappened(request.sent_event)) return <i class="muted">not sent yet</i>;
  if (!hasHappened(request.answer_event)) return <i class="muted">waits for the answer</i>;
  return <b class={request.outcome === "ok" ? "good" : "doubt"}>{request.answer}</b>;
}

/** The newest first. */
export function RequestRows({ player }: { player: Player }) {
  const requests = player.play.requests.toSorted((a, b) => b.time_us - a.time_us || b.id - a.id);
  return (
    <>
      {requests.map((request) => (
        <li key={request.id} data-request={request.id}>
          <button
            class="accent"
            title="Go to its start"
            onClick={() => player.seekTime(request.time_us)}
          >
            {seconds(request.time_us / 1000)}
          </button>
          <span class="spacer">
            {request.client} → {request.server} <code>{request.text}</code>{" "}
            <Outcome player={player} request={request} />
          </span>
          <button
            aria-label="Remove"
            title="Remove this request from the run"
            onClick={() => player.act({ kind: "withdraw", request: request.id })}
          >
            ✕
          </button>
        </li>
      ))}
    </>
  );
}
