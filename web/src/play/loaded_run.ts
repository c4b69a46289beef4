// LoadedRun: the server's updates, merged into the data of one run.
import type { RunData } from "../data";
import type { BalanceChange, EventsRequest, PlayState, Update } from "./requests";

type Columns<Name extends string> = Record<Name, number[]>;

function sum(values: number[], length = values.length): number {
  let total = 0;
  for (let i = 0; i < length; i++) total += values[i];
  return total;
}

/**
 * The rows of `earlier` up to the event `kept`, followed by those of `stretch`. `differences` names
 * the columns that hold differences, beginning with the column of events.
 */
function append<Name extends string>(
  earlier: Columns<NoInfer<Name>> | undefined,
  stretch: Columns<Name>,
  kept: number,
  differences: NoInfer<Name>[],
): Columns<Name> {
  if (!earlier) return stretch;
  const steps = earlier[differences[0]];
  let rows = 0;
  for (let event = 0; rows < steps.length && event + steps[rows] <= kept; rows++)
    event += steps[rows];
  const joined = { ...stretch };
  for (const name in stretch) {
    const column = earlier[name];
    // The page still shows the earlier rows, so a column is copied before any of them is discarded.
    joined[name] = rows < column.length ? column.slice(0, rows) : column;
    for (const value of stretch[name]) joined[name].push(value);
    if (differences.includes(name) && stretch[name].length > 0)
      joined[name][rows] -= sum(column, rows);
  }
  return joined;
}

export class LoadedRun {
  /** Each merge replaces these three, and changes no row of their earlier values. */
  data!: RunData;
  play!: PlayState;
  balances: BalanceChange[] = [];
  lastEvent = 0;
  lastTimeUs = 0;
  /** Each text occurs once, because views compare texts by their positions. */
  private strings: string[] = [];
  private positions = new Map<string, number>();

  constructor(first: Update) {
    this.merge(first);
  }

  get isComplete() {
    return this.lastEvent >= this.play.last_event;
  }

  get nextRequest(): EventsRequest {
    return { after: this.lastEvent, version: this.play.version };
  }

  /** Takes ownership of the update. */
  merge({ play, kept, run, balances }: Update) {
    const earlier = kept > 0 ? this.data : undefined;
    if (!earlier) [this.strings, this.positions] = [[""], new Map([["", 0]])];
    this.renumberTexts(run);
    const { slots, ...changes } = run.state!;
    const events = append(earlier?.events, run.events!, kept, ["index", "time"]);
    const state = { slots, ...append(earlier?.state, changes, kept, ["event", "time"]) };
    const title = play.tour?.title ?? play.puzzle?.title ?? run.title;
    this.data = { ...run, title, strings: this.strings, events, state };
    this.play = play;
    this.balances = [...this.balances.filter(({ event }) => event <= kept), ...balances];
    this.lastEvent = sum(events.index);
    this.lastTimeUs = sum(events.time);
  }

  private renumberTexts({ strings, events, state, operations }: RunData) {
    const positions = strings.map((text) => {
      if (!this.positions.has(text)) this.positions.set(text, this.strings.push(text) - 1);
      return this.positions.get(text)!;
    });
    const { kind, label, text, payload, component } = events!;
    const { client, request, result, outcome } = operations;
    const ofEvents = [kind, label, text, payload, component];
    for (const column of [...ofEvents, state!.value, client, request, result, outcome]) {
      for (let row = 0; row < column.length; row++) column[row] = positions[column[row]];
    }
  }
}
