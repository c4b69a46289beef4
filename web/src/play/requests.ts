// What the page of `play` asks of its session (sim/play), and what it gets back. The session is in
// the server of `seedbed play`, or in the worker of the static site. The server's addresses are
// relative to the page, whose own address holds the token.
//
//   POST events      EventsRequest -> Update
//   POST act         ActRequest    -> Update, or the status 409 with a Refusal
//   POST preview     ActRequest    -> as for act, or null
//   POST puzzle      {name}        -> the title of that puzzle, with which the session goes on
//   GET  reproducer  the run as a reproducer, to be saved
//   GET  page        the run as an offline page, to be saved
//        open        Opening       -> the run's title; only the worker knows it
//
// A preview changes nothing on the server. It has the first events that the same act will give,
// with their version. Its PlayState is an estimate from the action on, and knows of no new failure.
//
// Every other failure also has a Refusal. Times are whole microseconds of virtual time.
import type { RunData } from "../data";

/** The data in the page itself. */
export interface PlayData {
  kind: "play";
  title: string;
}

/** A tour with which the worker's session begins. `tour` is the path of its file. */
export interface TourOpening {
  tour: string;
  revision: string;
}

/** Any other run with which it begins. */
export interface Opening {
  /** Of the scenario or the reproducer, whose file the worker reads from `file`. */
  name: string;
  file: string;
  is_reproducer: boolean;
  puzzle?: string;
  seed: string;
  mutant?: string;
  set?: string[];
  quiet_start: boolean;
  revision: string;
}

export interface EventsRequest {
  /** The last event that the page has; 0 at first. */
  after: number;
  /** PlayState.version of those events. If the run has changed since, the update starts from 0. */
  version: number;
}

/** Nodes are named as in RunData.nodes. A fault lasts until it or all faults are ended. */
export type Action =
  /** A crash is a power cut, and loses all unsynced writes. A permanent one outlasts the faults. */
  | { kind: "crash"; node: string; permanent?: boolean }
  | { kind: "pause"; node: string }
  /** Cuts the links between each of `nodes` and each of `others`, in both directions. */
  | { kind: "cut"; nodes: string[]; others: string[]; permanent?: boolean }
  /** Sets a server's clock ahead, or back if `ms` is negative. */
  | { kind: "skew"; node: string; ms: number }
  /** Makes the server's running Timer fire. */
  | { kind: "timeout"; node: string }
  /** Has an idle client send that RequestChoice to the server. */
  | { kind: "request"; node: string; function: string; subject: string }
  /** Takes the PlayRequest with that id out of the run. */
  | { kind: "withdraw"; request: number }
  /** Lets the clients wait for the user's requests, or follow their workload. */
  | { kind: "clients"; wait?: boolean }
  /** Restarts, resumes or heals: it ends the PlayFault with that id now. */
  | { kind: "end"; fault: number }
  /** Takes the PlayFault with that id out of the run. */
  | { kind: "remove"; fault: number }
  /** `event` is the message's send. A delay is from 100 to 24,000 ms, and is rounded up. */
  | { kind: "drop"; event: number }
  | { kind: "delay"; event: number; ms: number }
  /** Switches a planted bug on, or with "" off. */
  | { kind: "mutant"; name: string }
  /** Changes to the run of that step of the tour, from 0. A tour takes no other action. */
  | { kind: "step"; step: number }
  | { kind: "undo" };

export interface ActRequest extends EventsRequest {
  action: Action;
  /** The moment that the page shows. A fault begins or ends in the next microsecond. */
  time_us: number;
}

export interface Refusal {
  /** A sentence for the user. */
  reason: string;
}

/** A fault of the run: the user's, the scenario's or the reproducer's. */
export interface PlayFault {
  /** It is valid only for this version of the run. */
  id: number;
  /** "crash", "pause", "partition", "message_loss", ... */
  name: string;
  text: string;
  nodes: string[];
  others: string[];
  /** Null if it no longer fires, because of a later change. */
  begin_us: number | null;
  /** Null if it never ends. It equals `begin_us` for a fault of one message. */
  end_us: number | null;
}

/** An operation that the user can have a client send. */
export interface RequestChoice {
  function: string;
  subject: string;
  text: string;
  /** Those that a bank's operation touches. */
  accounts: string[];
  /** The servers that take it. */
  servers: string[];
}

/** A request of the user. An event is 0 if the run does not have it. */
export interface PlayRequest {
  id: number;
  client: string;
  server: string;
  text: string;
  time_us: number;
  sent_event: number;
  answer_event: number;
  outcome: "ok" | "fail" | "info" | "";
  answer: string;
}

export interface BrokenCheck {
  event: number;
  name: string;
  message: string;
}

/** An explanation to show while the page is in that interval, such as that of a stall. */
export interface Note {
  begin_us: number;
  /** Excluded. Null if its cause lasts. */
  end_us: number | null;
  text: string;
}

export interface Puzzle {
  name: string;
  title: string;
  task: string;
  warm_up: boolean;
  hints: string[];
  /** The steps towards the goal, in order. `event` meets one, and is 0 if none does. */
  conditions: { text: string; event: number }[];
  /** What has happened, for a puzzle that is solved. */
  explanation: string;
  /** The event at which the checks count the puzzle as solved; 0 if they do not. */
  solved_event: number;
}

/** A step of sim/play/tour.proto. `request` is the whole operation. */
export interface TourStep {
  say: string;
  press: string;
  node: string;
  request: string;
  /** The moment at which the run stands still for it. */
  time_us: number;
}

export interface Tour {
  title: string;
  steps: TourStep[];
  /** The step whose run the session has. */
  position: number;
}

/** An account that the stage draws. Servers are given by their numbers. */
export interface Account {
  name: string;
  servers: number[];
  opening: number;
}

export interface BalanceChange {
  event: number;
  server: number;
  account: string;
  /** Null if the events do not tell. */
  balance: number | null;
  /** The balance if an undecided transaction commits. */
  prepared: number | null;
}

/** The whole run, as it goes if the user does nothing more. */
export interface PlayState {
  /** It grows with every action, from 1. */
  version: number;
  /** No action is possible from then on. */
  faults_end_us: number;
  end_us: number;
  last_event: number;
  /** Where a check first fails; 0 if none does. */
  failure_event: number;
  /** In the order of their events. */
  broken_checks: BrokenCheck[];
  faults: PlayFault[];
  requests: PlayRequest[];
  request_choices: RequestChoice[];
  accounts: Account[];
  clients_wait: boolean;
  notes: Note[];
  mutant: string;
  /** Empty in a puzzle, whose planted bug is fixed. */
  mutants: { name: string; wrong: string }[];
  can_undo: boolean;
  puzzle: Puzzle | null;
  tour: Tour | null;
  /** To offer after the puzzle or the tour. */
  next_puzzles: { name: string; title: string }[];
}

export interface Update {
  play: PlayState;
  /** The page keeps its events and changes of state up to this event, and discards the others. */
  kept: number;
  /** After an action, the moment to show. It is earlier for a message, and after "undo". */
  time_us: number | null;
  /** Those of the next stretch after `kept`. A preview has none. */
  balances: BalanceChange[];
  /**
   * `events` and the changes in `state` are those of the next stretch after `kept`. Their
   * differences start from 0, and all texts are positions in this update's own `strings`.
   * The other fields replace the earlier ones: `state.slots`, in which a kept slot keeps its
   * number; `operations` and `series`, up to the end of the stretch; and `faults`. The verdict has
   * the name "running" until a stretch reaches `failure_event` or `last_event`.
   */
  run: RunData;
}
