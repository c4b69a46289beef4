// How the stage and the list of messages present a type of message: its colour and its label.
import type { Model } from "../model/model";
import { type Wording, voteIn, wording } from "../model/words";
import { boardWords } from "../pictures/board_words";

// Red is kept for a message that is lost.
const COLOURS = ["accent", "violet", "good", "doubt"];

// The types that meet in one picture differ as far as four colours allow. Clients' are green.
const TYPES_BY_COLOUR = [
  ["AppendEntries", "Decide", "Perform", "Gossip"],
  ["RequestVote", "Prepare", "Reads"],
  ["ClientCommand", "ClientQuery", "Begin", "Run", "Submit", "Order", "Change", "Read"],
  ["InstallSnapshot", "Work", "Inquire", "AskPeer", "Batches", "Ask"],
];

/** The class that colours a message. It depends only on its type, or on that of its request. */
export function colourOf({ events }: Model, row: number): string {
  const type = events.label(row).replace(/( reply|Response|_ok)$/, "");
  const listed = TYPES_BY_COLOUR.findIndex((types) => types.includes(type));
  const sum = [...type].reduce((total, letter) => total + letter.charCodeAt(0), 0);
  return COLOURS[listed < 0 ? sum % COLOURS.length : listed];
}

// Where the content of a message says more than its type.
const LABELS: [type: string, content: RegExp, label: string][] = [
  ["AppendEntries", /^t\d+ heartbeat.*/, "heartbeat"],
  ["AppendEntriesResponse", /^t\d+ has.*/, "ok"],
  ["Decide", /^(COMMIT|ABORT) .*/, "$1"],
  ["Inquire reply", /^(\w+) .*/, "$1"],
  ["AskPeer reply", /^(\w+) .*/, "$1"],
  ["Perform", /^(?:do |(undo ))\S+\/(\w+).*/, "$1$2"],
  ["Perform reply", /^\S+\/(\w+) (\w+).*/, "$1: $2"],
];

/** What stands beside a message on the stage. */
export function labelOf(model: Model, row: number): string {
  const [type, text] = [model.events.label(row), model.events.text(row)];
  const found = LABELS.find(([name, content]) => name === type && content.test(text));
  return found ? text.replace(found[1], found[2]) : voteIn(model, row) || type;
}

/** An event in the words of a lecture. */
export function boardWording(model: Model, row: number): Wording {
  const words = wording(model, row);
  return { ...words, what: boardWords(model, words.what), text: boardWords(model, words.text) };
}
