// The user's requests: the control that sends one, and the list with their answers.
import { useMemo, useState } from "preact/hooks";
import { seconds } from "../format";
import { boardWords } from "../pictures/board_words";
import { shortcut } from "./keys";
import type { Player } from "./player";
import type { Account, PlayRequest, RequestChoice } from "./requests";

const nameOf = (choice: RequestChoice) => `${choice.function} ${choice.subject}`;

// A write leaves more to see than a read.
const FIRST_OFFERED = ["put", "append", "transfer", "order", "add"];

const keepersOf = (drawn: Account[], name: string) =>
  drawn.find((account) => account.name === name)?.servers.join();

/** Where the stage draws accounts, the requests for other accounts would show nothing. */
const isVisible = (drawn: Account[], { accounts }: RequestChoice) =>
  drawn.length === 0 || accounts.every((name) => keepersOf(drawn, name));

/** A transfer between two servers needs the whole protocol, and one within a server does not. */
function preselected(drawn: Account[], choices: RequestChoice[]) {
  const writes = choices.filter((one) => FIRST_OFFERED.includes(one.function));
  const spansServers = ({ accounts }: RequestChoice) =>
    new Set(accounts.map((name) => keepersOf(drawn, name))).size > 1;
  return writes.find(spansServers) ?? writes.at(0) ?? choices.at(0);
}

/** Nothing if the server takes no requests. */
export function SendRequest({ player, node }: { player: Player; node: string }) {
  const [wanted, setWanted] = useState("");
  const { request_choices: offered, accounts } = player.play;
  const choices = offered.filter((one) => one.servers.includes(node) && isVisible(accounts, one));
  const choice = choices.find((one) => nameOf(one) === wanted) ?? preselected(accounts, choices);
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
                <option value={nameOf(one)}>{boardWords(player.model, one.text)}</option>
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

function Outcome({ player: { cursor, model }, request }: { player: Player; request: PlayRequest }) {
  const hasHappened = (event: number) => event > 0 && event <= cursor.event;
  if (!hasHappened(request.sent_event)) return <i class="muted">not sent yet</i>;
  if (!hasHappened(request.answer_event)) return <i class="muted">waits for the answer</i>;
  return (
    <b class={request.outcome === "ok" ? "good" : "doubt"}>{boardWords(model, request.answer)}</b>
  );
}

const MAX_SENT_REQUESTS = 3;

/** The latest requests and their answers, without any control. */
export function SentRequests({ player }: { player: Player }) {
  const { play, model } = player;
  if (play.requests.length === 0) return null;
  const requests = play.requests.toSorted((a, b) => a.id - b.id).slice(-MAX_SENT_REQUESTS);
  return (
    <section class="sent-requests" aria-label="Requests">
      <h3>Requests</h3>
      <ol>
        {requests.map((request) => (
          <li key={request.id}>
            {request.client} → {request.server} <code>{boardWords(model, request.text)}</code>{" "}
            <Outcome player={player} request={request} />
          </li>
        ))}
      </ol>
    </section>
  );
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
            {request.client} → {request.server}{" "}
            <code>{boardWords(player.model, request.text)}</code>{" "}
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
