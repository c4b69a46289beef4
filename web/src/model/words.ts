// An event in words, and its colour.
import { duration } from "../format";
import type { Palette } from "../theme";
import { type Model, nodeName } from "./model";

export interface Wording {
  /** "n1", or "n1 → n2" for a message. */
  who: string;
  what: string;
  text: string;
  colour: keyof Palette;
}

const OUTCOMES: [string, keyof Palette][] = [
  ["returns", "muted"],
  ["ok", "good"],
  ["failed", "bad"],
  ["unknown", "doubt"],
];

const COLOURS: Record<string, keyof Palette> = {
  crash: "bad",
  start: "good",
  heal: "good",
  resume: "good",
  pause: "doubt",
  fault: "doubt",
  assumption: "doubt",
  outside: "doubt",
  cut: "doubt",
  clock: "doubt",
  durable: "ink",
};

/** The answer in a message that carries a vote, such as "pre-vote: no". Empty for any other. */
export function voteIn({ events }: Model, row: number): string {
  if (!/vote|^prepare/i.test(events.label(row))) return "";
  const send = events.origin[row] < 0 ? row : events.origin[row];
  const text = events.text(send) || events.payload(send);
  // The words of Raft and of two-phase commit, or a field of the message.
  const found = /^t\d+ (?:pre-vote )?(yes|no)$|^(YES|NO) |granted\W+(true|false)/.exec(text);
  if (!found) return "";
  const isGranted = /^(yes|true)$/i.test(found.slice(1).join(""));
  const kind = /pre-vote|pre_vote\W+true/.test(text) ? "pre-vote" : "vote";
  return `${kind}: ${isGranted ? "yes" : "no"}`;
}

// A narrow row is cut at its end, so a vote's answer comes before the type of its message.
function messageWording(model: Model, row: number): [label: string, text: string] {
  const [label, text] = [model.events.label(row), model.events.text(row)];
  const vote = voteIn(model, row);
  return vote ? [vote, `${label} ${text}`.trim()] : [label, text];
}

function receiveWording(model: Model, row: number): Omit<Wording, "who"> {
  const { events } = model;
  const [label, text] = messageWording(model, row);
  const remarks = [
    events.isLate(row) ? `late by ${duration(events.delay(row))}` : "",
    events.value(row) > 0 ? "duplicate" : "",
  ].filter(Boolean);
  if (remarks.length === 0) return { what: `gets ${label}`, text, colour: "muted" };
  return { what: `gets ${label} (${remarks.join(", ")})`, text, colour: "doubt" };
}

export function wording(model: Model, row: number): Wording {
  const { events } = model;
  const [kind, label, text] = [events.kind(row), events.label(row), events.text(row)];
  const who = events.node[row] ? nodeName(model, events.node[row]) : "";
  const peer = nodeName(model, events.peer[row]);
  // A program's message has all its fields in `text`; its payload adds only the envelope.
  const fields = () =>
    model.data.runs_programs && kind === "send"
      ? ""
      : events.payload(row).slice(0, 400).replaceAll("\n", ", ");
  switch (kind) {
    case "send": {
      const [what, content] = messageWording(model, row);
      return { who: `${who} → ${peer}`, what, text: content || fields(), colour: "ink" };
    }
    case "receive":
      return { who: `${who} ← ${peer}`, ...receiveWording(model, row) };
    case "drop":
      return { who: `${who} → ${peer}`, what: `${label} is lost`, text, colour: "bad" };
    case "probe":
      return text
        ? { who, what: text, text: label, colour: "violet" }
        : { who, what: label, text: fields(), colour: "violet" };
    case "invoke":
      return { who, what: "invokes", text, colour: "accent" };
    case "return": {
      const [what, colour] = OUTCOMES[events.value(row)] ?? OUTCOMES[0];
      return { who, what, text, colour };
    }
    case "fault_begin":
      return { who: "fault", what: `${label} begins`, text, colour: "doubt" };
    case "fault_end":
      return { who: "fault", what: `${label} ends`, text, colour: "doubt" };
    default:
      return { who, what: label, text, colour: COLOURS[kind] ?? "muted" };
  }
}
