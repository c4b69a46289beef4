// The types of seedbed.js, whose comments describe each method.
/* eslint-disable @typescript-eslint/no-explicit-any -- a message may hold any JSON */

export type Body = Record<string, any>;
/** The body of a message that has arrived. An error also has `code` and `text`. */
export type Received = Body & { type: string };
export type AssertionKind = "always" | "sometimes" | "reachable" | "unreachable";

export const Code: Readonly<{
  TIMEOUT: 0;
  NOT_SUPPORTED: 10;
  UNAVAILABLE: 11;
  KEY_DOES_NOT_EXIST: 20;
  PRECONDITION_FAILED: 22;
}>;

export function error(code: number, text?: string): { type: "error"; code: number; text: string };

export interface Turn {
  number: number;
  /** All faults have ended. */
  final: boolean;
  /** How many operations the client may start at once. With workload.vary it may exceed 1. */
  burst: number;
  /** With workload.vary: the client may give an operator's command. */
  forOperator: boolean;
}

/** An operation that has begun. End it once. */
export interface Operation {
  /** It happened. Without an argument, its result is the value of invoke(). */
  ok(result?: unknown): void;
  /** It did not happen, and never will. */
  fail(error?: unknown): void;
  /** It may have happened, or may still happen, as after a timeout. */
  unknown(error?: unknown): void;
}

/** What `workload { vary: true }` has drawn for this run. */
export interface Workload {
  keys: string[];
  maxValueBytes: number;
  key(): string;
  choose<Name extends string>(first: Name, ...others: Name[]): Name;
  value(text: string, mayBeEmpty?: boolean): string;
  digest(value: string | Uint8Array | null | undefined): string | null;
}

/** The fields are set before the `setup` of run() is called; with real servers, at once. */
export class Node {
  id: string;
  ids: string[];
  peers: string[];
  /** Set only in a scenario with roles, as is `roles`. */
  role: string;
  roles: Record<string, string[]>;
  workload: Workload;
  nowMs: number;
  wallMs: number;

  /** Only in a scenario with protocol "servers", which has no on(), send() and rpc(). */
  addresses(role: string): string[];

  on(
    type: string,
    handler: (request: Received, src: string) => Body | void | Promise<Body | void>,
  ): void;
  onTurn(handler: (turn: Turn) => unknown): void;
  send(dest: string, body: Body, envelope?: Body): void;
  rpc(dest: string, body: Body, timeoutMs?: number): Promise<Received>;
  sleep(ms: number): Promise<Received>;
  random(bound: number): number;

  invoke(f: string, value?: unknown, key?: unknown): Operation;
  always(condition: unknown, name: string, details?: unknown): void;
  sometimes(condition: unknown, name: string, details?: unknown): void;
  reachable(name: string, details?: unknown): void;
  unreachable(name: string, details?: unknown): void;
  declare(name: string, kind?: AssertionKind): void;
  observe(name: string, value: unknown): void;
  showState(describe: () => object): void;
  nearMiss(name: string, distance: number): void;

  run(setup?: () => unknown): void;
}
