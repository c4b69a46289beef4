// What the pictures know of each server at one event. It comes from the slots of the state table,
// most of which sim/report/page/picture_slots.h fills. A user's program can report any JSON under
// any name, so no value is trusted to have its documented type.
import type { Model } from "../model/model";
import { lastAtMost } from "../model/search";
import { type Track, summaryAt, valueAt } from "../model/states";

export type Fields = Record<string, unknown>;
type RowKind = "transaction" | "saga" | "sequenced_transaction" | "replicated_key";

export const fieldsOf = (value: unknown): Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : {};
export const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
export const integerOf = (value: unknown) => (Number.isSafeInteger(value) ? (value as number) : 0);

export function textOf(value: unknown): string {
  if (value === undefined || value === null) return "";
  return typeof value === "string" ? value : JSON.stringify(value);
}

/** Orders n2 before n10. */
export const byName = new Intl.Collator("en", { numeric: true }).compare;

// A value that was too long for its slot is cut, and stays text.
function parse(json: string): unknown {
  try {
    return json ? JSON.parse(json) : undefined;
  } catch {
    return json;
  }
}

/** The stage of `play` draws this slot, and no picture does. */
export const isTimer = (track: Track) => track.name === "timer" && /(^|:)state$/.test(track.group);

export class Server {
  readonly name: string;
  readonly part: string;
  readonly summary: ReturnType<typeof summaryAt>;
  readonly tracks: Track[];

  /** `component` is the prefix of the groups to read, such as "db:", or empty. */
  constructor(
    model: Model,
    node: number,
    readonly event: number,
    private readonly component: string,
  ) {
    this.name = model.nodes[node].name;
    this.part = model.nodes[node].part;
    this.tracks = model.tracks[node] ?? [];
    this.summary = summaryAt(this.tracks, event);
  }

  /** The slots that a type of probe has at any time of the run. */
  group(name: string): Track[] {
    const group = this.component + name;
    return this.tracks.filter((track) => track.section === "probe" && track.group === group);
  }

  track(group: string, name: string): Track | undefined {
    return this.group(group).find((track) => track.name === name);
  }

  /** The slots of the fields that the server shows, without its timer. */
  fields(): Track[] {
    return this.group("state").filter((track) => !isTimer(track));
  }

  /** A field of the latest probe of a type, as text. */
  probe(type: string, name: string): string {
    const track = this.track(type, name);
    return track ? valueAt(track, this.event) : "";
  }

  /** A field of the state that the server shows. */
  field(name: string): unknown {
    return parse(this.probe("state", name));
  }

  /** The values that a field has had so far, the latest first. */
  *history(name: string): Generator {
    const { events = [], values = [] } = this.track("state", name) ?? {};
    for (let at = lastAtMost(events, this.event); at >= 0; at--) yield parse(values[at]);
  }

  /** The server's recent transactions, sagas or keys, by their ids. */
  rows(kind: RowKind): Map<string, Fields> {
    const rows = this.group(kind).map((track) => fieldsOf(parse(valueAt(track, this.event))));
    return new Map(rows.filter((row) => kind in row).map((row) => [textOf(row[kind]), row]));
  }
}

/** The components in which any node shows its state. The first is the system itself. */
export function componentsOf(model: Model): string[] {
  const components = new Set([""]);
  for (const tracks of model.tracks) {
    for (const { section, group } of tracks) {
      const prefix =
        section === "probe" && /^(.*:)(state|transaction|saga|replicated_key)$/.exec(group);
      if (prefix) components.add(prefix[1]);
    }
  }
  return [...components];
}

export function serversAt(model: Model, event: number, component: string): Server[] {
  return model.nodes.flatMap(({ is_server }, node) =>
    is_server ? [new Server(model, node, event, component)] : [],
  );
}
