// The connection to the grader, which runs in a Web Worker: tools/wasm/grader/worker.mjs.
import type { RunData } from "../data";
import type { Exercise } from "./data";

/** How the program has done in one part. */
export interface Mark {
  passed: boolean;
  /** The exercise or the grader has failed, and not the program. */
  is_error?: boolean;
  check: string;
  message: string;
  seed?: number;
  /** The report that `seedbed learn watch` prints. */
  explanation?: string;
  reproducer?: string;
  /** The known mistake that the failure looks like, and the hints on it. */
  mistake?: string;
  hints?: string[];
  /** The run that the report shows. */
  run?: RunData | null;
  /** What the program does that a browser cannot: "starts a thread". */
  obstacle?: string;
}

type Message =
  | { kind: "ready" | "alive" }
  | { kind: "progress"; seeds: number }
  | { kind: "mark"; mark: Mark }
  | { kind: "problem"; text: string };

// The worker itself ends a step that takes too long, unless the program catches the exception or is
// busy in one call of the interpreter. This is longer than the limit of a program's first step.
const SILENCE_SECONDS = 30;
const SILENT: Mark = {
  passed: false,
  check: "ProgramRuns",
  message: `a node hung for ${SILENCE_SECONDS} s, and could not be interrupted (an endless loop?)`,
};

export class Grader {
  private worker?: Worker;
  private isReady = false;
  private watchdog?: number;
  private pending?: {
    resolve(mark: Mark | null): void;
    reject(error: Error): void;
    onProgress(seeds: number): void;
  };

  constructor(private readonly exercise: Exercise) {
    this.start();
  }

  /** The result is null after stop(). `onProgress` is first called once the grader has loaded. */
  mark(part: string, program: string, onProgress: (seeds: number) => void): Promise<Mark | null> {
    const { files, library, definition } = this.exercise;
    const worker = this.worker ?? this.start();
    worker.postMessage({ program, library: files[library], request: { ...definition, part } });
    return new Promise((resolve, reject) => {
      this.pending = { resolve, reject, onProgress };
      if (this.isReady) this.take({ kind: "ready" });
    });
  }

  /** The next mark() starts another worker. */
  stop(result: Mark | Error | null = null) {
    this.worker?.terminate();
    this.worker = undefined;
    this.isReady = false;
    this.settle(result);
  }

  private start(): Worker {
    // The query keeps a cache from mixing the files of two versions.
    const address = `grader.js?${encodeURIComponent(this.exercise.definition.revision)}`;
    const worker = new Worker(address, { type: "module" });
    worker.onmessage = ({ data }: MessageEvent<Message>) => this.take(data);
    worker.onerror = () => this.stop(new Error("The grader could not be loaded. Try to reload."));
    return (this.worker = worker);
  }

  private take(message: Message) {
    if (message.kind === "mark") return this.settle(message.mark);
    if (message.kind === "problem") return this.stop(new Error(message.text));
    this.isReady = true;
    if (!this.pending) return;
    if (message.kind === "ready") this.pending.onProgress(0);
    if (message.kind === "progress") this.pending.onProgress(message.seeds);
    clearTimeout(this.watchdog);
    this.watchdog = setTimeout(() => this.stop(SILENT), 1000 * SILENCE_SECONDS);
  }

  private settle(result: Mark | Error | null) {
    clearTimeout(this.watchdog);
    if (result instanceof Error) this.pending?.reject(result);
    else this.pending?.resolve(result);
    this.pending = undefined;
  }
}
