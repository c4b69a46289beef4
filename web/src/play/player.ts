// Player: moves the cursor through a run, loads events ahead of it, and sends the user's actions.
//
// 1. Tasks that use the server run one at a time, in order.
// 2. `model`, `traffic`, `play`, `balances` and `cursor` belong to the same version of the run.
// 3. The cursor never passes the events of `model`.
// 4. Moves of the cursor wait for unfinished actions, because no check has seen a preview.
import { type Model, buildModel } from "../model/model";
import { type Cursor, cursorAtEvent, cursorAtTime, timeAfterStep, timeUsOf } from "./cursor";
import { LoadedRun } from "./loaded_run";
import type { ActRequest, Action, BalanceChange, PlayState, Update } from "./requests";
import type { Download, Server } from "./server";
import { DEFAULT_SPEED, SPEEDS, paceUntil, timeAfterFrame } from "./speeds";
import { timersSetUs } from "./timer";
import { Traffic } from "./traffic";

const LOOKAHEAD_EVENTS = 400;
// A longer frame means that the tab was hidden, and must not make the run jump.
const MAX_FRAME_MS = 100;

// The server shares the processors with the page, so its long work begins after the page's.
// A hidden tab has no frames.
const afterPaint = () =>
  new Promise((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve));
    setTimeout(resolve, MAX_FRAME_MS);
  });

/** An action, and the moment that the page showed when the user took it. */
export interface TakenAction {
  timeUs: number;
  action: Action;
}

export class Player {
  model!: Model;
  traffic!: Traffic;
  play!: PlayState;
  balances: BalanceChange[] = [];
  cursor: Cursor = { timeUs: 0, event: 0 };
  isRunning = false;
  /** A position in SPEEDS. */
  speed = DEFAULT_SPEED;
  /** Why the last request failed; empty if it did not. */
  problem = "";
  /** Where the cursor goes once the events are loaded. */
  target: Partial<Cursor> | null = null;
  /** The action that the page does not show yet. */
  pendingAction: Action | null = null;
  /** The actions that have led to this run, without those that were undone. */
  actions: TakenAction[] = [];
  onChange = () => {};
  /** Called when the cursor reaches a failure, or runs to the end. */
  onVerdict = () => {};

  private readonly loaded: LoadedRun;
  private queue = Promise.resolve();
  private pendingTasks = 0;
  private unfinishedActions = 0;
  private frameRequest = 0;

  constructor(
    private readonly server: Server,
    first: Update,
  ) {
    this.loaded = new LoadedRun(first);
    this.rebuild();
  }

  get isBusy() {
    return this.pendingTasks > 0;
  }

  get hasVerdict() {
    return this.cursor.event >= (this.play.failure_event || this.play.last_event);
  }

  get isOnSite() {
    return this.server.isOnSite;
  }

  /** Where the run opens: at a tour's step, or else where the servers have set their timers. */
  get startUs() {
    return this.stepUs ?? timersSetUs(this.model);
  }

  /** The run is on its way to the next step of a tour. */
  get isBetweenSteps() {
    return this.cursor.timeUs < (this.stepUs ?? 0);
  }

  private get stepUs() {
    return this.play.tour?.steps[this.play.tour.position].time_us;
  }

  /** The cursor stops there. A puzzle or a tour may have to go on after a check has broken. */
  private get failureToStopAt() {
    return this.play.puzzle || this.play.tour ? 0 : this.play.failure_event;
  }

  /** `pace` multiplies the speed. */
  run(pace = 1) {
    this.pause();
    this.isRunning = true;
    this.problem = "";
    let previous: number | undefined;
    const onFrame = (now: number) => {
      this.frameRequest = requestAnimationFrame(onFrame);
      if (!this.unfinishedActions)
        this.advance(pace * Math.min(now - (previous ?? now), MAX_FRAME_MS));
      previous = now;
    };
    this.frameRequest = requestAnimationFrame(onFrame);
  }

  /** Also abandons a move that waits for events. */
  pause() {
    cancelAnimationFrame(this.frameRequest);
    this.isRunning = false;
    this.target = null;
    this.onChange();
  }

  setSpeed(speed: number) {
    if (speed in SPEEDS) this.speed = speed;
    this.onChange();
  }

  dismissProblem() {
    this.problem = "";
    this.onChange();
  }

  step(direction: 1 | -1) {
    this.seekTime(timeAfterStep(this.model.events, this.cursor, direction));
  }

  /** Stops early at a failure. */
  seekTime(wantedUs: number) {
    const timeUs = Math.max(0, Math.min(wantedUs, this.play.end_us));
    this.seek({ timeUs }, () => this.moveTo(cursorAtTime(this.model.events, timeUs)));
  }

  /** Goes to the moment of a link, before the page is shown. It does not stop at a failure. */
  async beginAt(wantedUs: number) {
    const timeUs = Math.min(wantedUs, this.play.end_us);
    await this.loadWhile(() => !this.isLoaded({ timeUs }));
    this.rebuild();
    this.cursor = cursorAtTime(this.model.events, timeUs);
  }

  /** Follows a link or another view, and so does not stop at a failure. */
  seekEvent(event: number) {
    this.seek({ event }, () => (this.cursor = cursorAtEvent(this.model.events, event)));
  }

  /** Goes to the puzzle's solution if it has one, or else to the failure or the end. */
  seekResult(): void {
    if (this.unfinishedActions) return this.enqueue(async () => this.seekResult());
    const { puzzle, failure_event, last_event } = this.play;
    const event = puzzle ? puzzle.solved_event || last_event : failure_event || last_event;
    this.seek({ event: event + LOOKAHEAD_EVENTS }, () => {
      this.cursor = this.cursorAtResult(event);
      if (this.hasVerdict) this.onVerdict();
    });
  }

  /** Does nothing until the previous action is shown, as that one renumbers faults and events. */
  act(action: Action) {
    if (this.pendingAction) return;
    this.pendingAction = action;
    this.unfinishedActions++;
    this.target = null;
    this.problem = "";
    const request = { action, time_us: Math.floor(this.cursor.timeUs), version: this.play.version };
    this.enqueue(() =>
      this.perform({ ...request, after: this.loaded.lastEvent }).finally(() => {
        if (--this.unfinishedActions === 0) this.pendingAction = null;
      }),
    );
  }

  /** Changes to the run of a tour's step, and lets it run up to that step's moment. */
  goToStep(step: number) {
    if (this.pendingAction) return;
    this.pause();
    this.act({ kind: "step", step });
    this.enqueue(async () => {
      const timeUs = this.stepUs!;
      await this.loadWhile(() => !this.isLoaded({ timeUs }));
      this.rebuild();
      if (!this.isBetweenSteps) return;
      if (matchMedia("(prefers-reduced-motion)").matches) this.seekTime(timeUs);
      else this.run(paceUntil(this.model.events, this.traffic, this.cursor, timeUs));
    });
  }

  /** Has the server of `play` change to that puzzle, and loads the page again. */
  openPuzzle(name: string) {
    this.enqueue(async () => {
      await this.server.ask("puzzle", { name });
      location.replace(location.pathname);
    });
  }

  save(what: Download) {
    this.enqueue(() => this.server.download(what));
  }

  private async perform(request: ActRequest) {
    const failureBefore = this.failureToStopAt;
    const preview = await this.server.preview(request);
    if (preview) await this.showPreview(preview);
    const after = preview?.kept ?? request.after;
    const update = await this.server.act({ ...request, after }).catch(async (refusal: Error) => {
      if (preview)
        await this.show(await this.server.events({ ...request, after }), request.time_us);
      throw refusal;
    });
    const { action, time_us: timeUs } = request;
    this.actions =
      action.kind === "undo" ? this.actions.slice(0, -1) : [...this.actions, { timeUs, action }];
    await this.show(update, update.time_us ?? request.time_us);
    const failure = this.failureToStopAt;
    if (failure && failure !== failureBefore && this.hasVerdict) this.stopAt(failure);
  }

  private async showPreview(preview: Update) {
    this.loaded.merge(preview);
    this.rebuild(preview.time_us!);
    this.pendingAction = null;
    this.onChange();
    await afterPaint();
  }

  private async show(update: Update, timeUs: number) {
    this.loaded.merge(update);
    await this.loadWhile(() => !this.isLoaded({ timeUs }));
    this.rebuild(timeUs);
  }

  private advance(frameMs: number) {
    const { events } = this.model;
    const wantedUs = timeAfterFrame(this.traffic, this.cursor, SPEEDS[this.speed], frameMs);
    const stopUs = this.stepUs ?? Infinity;
    const next = cursorAtTime(
      events,
      Math.min(wantedUs, stopUs, timeUsOf(events, events.length - 1)),
    );
    const solved = this.play.puzzle?.solved_event ?? 0;
    if (this.passes(next, solved)) this.stopAt(solved);
    else this.moveTo(next);
    if (this.cursor.timeUs >= stopUs) this.pause();
    else if (this.cursor.event >= this.play.last_event) this.stopAt(this.play.last_event);
    this.onChange();
  }

  private passes(next: Cursor, event: number) {
    return this.cursor.event < event && event <= next.event;
  }

  private moveTo(next: Cursor) {
    if (this.passes(next, this.failureToStopAt)) return this.stopAt(this.failureToStopAt);
    this.cursor = next;
    const isShort = () => !this.isLoaded({ event: next.event + LOOKAHEAD_EVENTS });
    if (!this.isBusy && isShort()) this.enqueue(() => this.loadWhile(isShort));
  }

  /** A server reports its state after the event that solves a puzzle, in the same microsecond. */
  private cursorAtResult(event: number) {
    const exact = cursorAtEvent(this.model.events, event);
    return this.play.puzzle ? cursorAtTime(this.model.events, exact.timeUs) : exact;
  }

  private stopAt(event: number) {
    this.cursor = this.cursorAtResult(event);
    this.pause();
    if (this.hasVerdict) this.onVerdict();
  }

  /** Calls `arrive` once `target` is loaded, unless the user has gone elsewhere by then. */
  private seek(target: Partial<Cursor>, arrive: () => void) {
    this.problem = "";
    this.pause();
    if (!this.unfinishedActions && this.isLoaded(target)) {
      this.rebuild();
      arrive();
      return this.onChange();
    }
    this.target = target;
    this.enqueue(async () => {
      await this.loadWhile(() => this.target === target && !this.isLoaded(target));
      if (this.target !== target) return;
      this.target = null;
      this.rebuild();
      arrive();
    });
  }

  private isLoaded({ event = 0, timeUs = -1 }: Partial<Cursor>) {
    const { isComplete, lastEvent, lastTimeUs } = this.loaded;
    return isComplete || (lastEvent >= event && lastTimeUs > timeUs);
  }

  private async loadWhile(isNeeded: () => boolean) {
    while (isNeeded()) this.loaded.merge(await this.server.events(this.loaded.nextRequest));
  }

  /** Shows what has been loaded. If the run has changed, the cursor goes to `timeUs`. */
  private rebuild(timeUs = this.cursor.timeUs) {
    const { data, play, balances, lastTimeUs } = this.loaded;
    if (data === this.model?.data) return;
    this.model = buildModel(data);
    this.model.views.unshift("Play");
    this.traffic = new Traffic(this.model.events);
    if (play.version !== this.play?.version) {
      this.cursor = cursorAtTime(this.model.events, Math.min(timeUs, lastTimeUs));
    }
    this.play = play;
    this.balances = balances;
  }

  private enqueue(task: () => Promise<void>) {
    this.pendingTasks++;
    this.onChange();
    this.queue = this.queue
      .then(task)
      .catch((error: Error) => {
        this.problem = error.message;
        this.pause();
      })
      .then(() => {
        this.pendingTasks--;
        this.rebuild();
        this.onChange();
      });
  }
}
