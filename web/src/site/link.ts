// Link: a moment of a run, as the query of the site's address.
// docs/reference/commands/play.md specifies it.
//
//   ?scenario=raft/calm&seed=1&do=1+crash+node:n1&at=1.143&version=0.6.0
//
// Anybody can write an address, so this file accepts only known names and bounded amounts. The
// session checks each action as it checks a click.
import type { TakenAction } from "../play/player";
import type { Action } from "../play/requests";

export const MAX_ACTIONS = 100;
/** Web servers refuse much longer addresses. */
export const MAX_LENGTH = 6000;
const MAX_SETTINGS = 20;

export interface Link {
  source: "scenario" | "bug" | "puzzle";
  name: string;
  seed?: string;
  mutant?: string;
  settings: string[];
  isQuiet: boolean;
  actions: TakenAction[];
  timeUs: number;
  /** Of the site that has made it. */
  version?: string;
}

const SOURCES = ["scenario", "bug", "puzzle"] as const;
const OF_SCENARIOS = ["seed", "mutant", "set", "quiet"];

// A space separates the fields of an action, so a value has none.
const escaped = (text: string) => text.replace(/[% ]/g, encodeURIComponent);
const unescaped = (text: string) => text.replace(/%2[05]/g, decodeURIComponent);

const list = (text: string) => text.split(",");
const flag = (text: string) => text === "true";
const FIELDS = new Map<string, (text: string) => unknown>([
  ["node", unescaped],
  ["name", unescaped],
  ["function", unescaped],
  ["subject", unescaped],
  ["nodes", list],
  ["others", list],
  ["ms", Number],
  ["event", Number],
  ["fault", Number],
  ["request", Number],
  ["permanent", flag],
  ["wait", flag],
]);

function parseTime(text: string): number {
  if (!/^\d{1,6}(\.\d{1,6})?$/.test(text))
    throw new Error(`"${text}" is not a time in seconds, such as 1.25.`);
  return Math.round(Number(text) * 1e6);
}

const timeText = (timeUs: number) => `${Math.floor(timeUs) / 1e6}`;

function parseAction(text: string): TakenAction {
  const [time, kind = "", ...fields] = text.split(" ");
  if (kind === "undo") throw new Error("An address cannot undo an action.");
  const entries = fields.map((field) => {
    const [, name = field, value = ""] = /^(\w+):(.*)$/.exec(field) ?? [];
    const parse = FIELDS.get(name);
    if (!parse) throw new Error(`An action has no field "${name}".`);
    return [name, parse(value)];
  });
  return { timeUs: parseTime(time), action: { kind, ...Object.fromEntries(entries) } as Action };
}

function actionText({ timeUs, action: { kind, ...fields } }: TakenAction): string {
  const words = Object.entries(fields).map(([name, value]) => `${name}:${escaped(`${value}`)}`);
  return [timeText(timeUs), kind, ...words].join(" ");
}

/** A step of a tour: ?tour=raft&step=3 */
export interface TourLink {
  name: string;
  /** From 1. */
  step: number;
}

/** Null if the query names no tour. Throws an Error whose message is meant for the user. */
export function parseTourLink(query: string): TourLink | null {
  const given = new URLSearchParams(query);
  const [name, step] = [given.get("tour"), given.get("step") ?? "1"];
  if (name === null || SOURCES.some((source) => given.has(source))) return null;
  // The name leads to a file, which must be in the folder of tours.
  if (!/^[\w-]{1,100}$/.test(name)) throw new Error(`This site has no tour "${name}".`);
  if (!/^[1-9]\d{0,2}$/.test(step)) throw new Error(`"${step}" is not the number of a step.`);
  return { name, step: Number(step) };
}

/** Null if the query names no run. Throws an Error whose message is meant for the user. */
export function parseLink(query: string): Link | null {
  if (query.length > MAX_LENGTH)
    throw new Error(`This address is too long. It may have ${MAX_LENGTH} characters.`);
  const given = new URLSearchParams(query);
  const [source, other] = SOURCES.filter((name) => given.has(name));
  if (!source) return null;
  if (other) throw new Error(`An address cannot have both a ${source} and a ${other}.`);
  if (source === "puzzle" && OF_SCENARIOS.some((name) => given.has(name)))
    throw new Error("The run of a puzzle is fixed, so its address takes no seed and no settings.");
  if (source === "bug" && given.has("seed")) throw new Error("The run of a bug has its own seed.");
  if (given.getAll("do").length > MAX_ACTIONS || given.getAll("set").length > MAX_SETTINGS)
    throw new Error(`An address may have ${MAX_ACTIONS} actions and ${MAX_SETTINGS} settings.`);
  return {
    source,
    name: given.get(source)!,
    seed: given.get("seed") ?? (source === "scenario" ? "1" : undefined),
    mutant: given.get("mutant") ?? undefined,
    settings: given.getAll("set"),
    isQuiet: given.get("quiet") === "1",
    actions: given.getAll("do").map(parseAction),
    timeUs: parseTime(given.get("at") ?? "0"),
    version: given.get("version") ?? undefined,
  };
}

/** Null if the link is beyond the limits of an address. */
export function queryOf(link: Link): string | null {
  const query = new URLSearchParams({ [link.source]: link.name });
  if (link.seed) query.set("seed", link.seed);
  if (link.mutant) query.set("mutant", link.mutant);
  for (const setting of link.settings) query.append("set", setting);
  if (link.isQuiet) query.set("quiet", "1");
  for (const taken of link.actions) query.append("do", actionText(taken));
  if (link.timeUs >= 1) query.set("at", timeText(link.timeUs));
  if (link.version) query.set("version", link.version);
  // These characters need no escape in a query, and people can read it better with them.
  const text = `?${query}`.replace(/%(2F|3A|2C|3D)/g, decodeURIComponent);
  return link.actions.length <= MAX_ACTIONS && text.length <= MAX_LENGTH ? text : null;
}
