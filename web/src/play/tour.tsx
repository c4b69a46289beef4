// The page of a tour: the stage, the picture, and one sentence with the control that it names.
//
// The run stands still at each step, and the page has no control that moves it or changes it other
// than to another step. So it does not matter when the student clicks. While the run moves on to a
// step, the page still shows the sentence of the one before.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { seconds } from "../format";
import { isForeign } from "../keys";
import { nodeName } from "../model/model";
import { boardWords } from "../pictures/board_words";
import { useTheme } from "../theme";
import { FittedPicture } from "./fitted_picture";
import { Problem } from "./notices";
import type { Player } from "./player";
import { PuzzleLink } from "./puzzle_link";
import { SentRequests } from "./request_list";
import type { Tour } from "./requests";
import type { Selection } from "./selection";
import { isNarrow } from "./size";
import { Stage } from "./stage/stage";

// A tour has few rows to show, and is often read from afar.
const MAX_PICTURE_ZOOM = 1.25;

interface StepProps {
  player: Player;
  tour: Tour;
  /** The name of the selected node; empty if there is none. */
  selected: string;
}

/** What takes the tour to its next step. */
function Forward({ player, tour: { steps, position }, selected }: StepProps) {
  const { press, node, request, time_us } = steps[position];
  const button = useRef<HTMLButtonElement>(null);
  useLayoutEffect(
    () => button.current?.focus({ preventScroll: true }),
    [position, selected, player.isBetweenSteps],
  );
  if (player.isBetweenSteps) {
    return (
      <button key="skip" class="skip" onClick={() => player.seekTime(time_us)}>
        Skip ahead
      </button>
    );
  }
  if (position === steps.length - 1) return null;
  if (press && selected !== node) {
    return (
      <span class="tour-hint">
        {selected && `That is ${selected}. `}Click {node} first.
      </span>
    );
  }
  return (
    <button
      key={position}
      ref={button}
      class="primary"
      title={boardWords(player.model, request)}
      onClick={() => player.goToStep(position + 1)}
    >
      {press || "Next"}
    </button>
  );
}

function Step(props: StepProps) {
  const { player, tour } = props;
  const { isBetweenSteps } = player;
  const shown = Math.max(0, tour.position - +isBetweenSteps);
  return (
    <section class="tour-step" aria-label="Tour" aria-busy={isBetweenSteps || player.isBusy}>
      <p class={isBetweenSteps ? "tour-sentence muted" : "tour-sentence"} aria-live="polite">
        {tour.steps[shown].say}
      </p>
      <div class="tour-controls">
        {tour.position > 0 && (
          <button onClick={() => player.goToStep(tour.position - 1)}>Back</button>
        )}
        <span class="tour-count muted">
          {shown + 1} of {tour.steps.length}
        </span>
        <Forward {...props} />
      </div>
      {shown === tour.steps.length - 1 && (
        <p class="tour-puzzles">
          {player.play.next_puzzles.map(({ name, title }) => (
            <PuzzleLink player={player} name={name}>
              {title}
            </PuzzleLink>
          ))}
        </p>
      )}
    </section>
  );
}

// The arrow keys are those that a presenter's remote control sends.
function pressByKey(event: KeyboardEvent) {
  if (isForeign(event)) return;
  const isForward = event.key === "ArrowRight" || event.key === "PageDown";
  if (!isForward && event.key !== "ArrowLeft" && event.key !== "PageUp") return;
  const selector = isForward
    ? ".tour-controls :is(.primary, .skip), .stage .wanted[aria-pressed=false]"
    : ".tour-controls > button:first-child";
  document.querySelector(selector)?.dispatchEvent(new MouseEvent("click"));
  event.preventDefault();
}

/** `controls` are further ones of the header. */
export function TourApp({ player, controls }: { player: Player; controls?(): ComponentChildren }) {
  const [, toggleTheme] = useTheme();
  const [, redraw] = useState({});
  const [chosen, choose] = useState<{ position: number; selection: Selection }>();
  useLayoutEffect(() => {
    player.onChange = () => redraw({});
    document.onkeydown = pressByKey;
  }, []);
  const tour = player.play.tour!;
  const { position } = tour;
  const wanted = player.isBetweenSteps ? "" : tour.steps[position].node;
  const selection = chosen?.position === position ? chosen.selection : null;
  const select = (one: Selection) =>
    wanted && one?.kind === "node" && choose({ position, selection: one });
  const selected = selection?.kind === "node" ? nodeName(player.model, selection.node) : "";
  return (
    <>
      <header class="plain tour-header">
        <div class="title">
          <h1>{tour.title}</h1>
          <span role="timer">{seconds(player.cursor.timeUs / 1000)}</span>
          {controls?.()}
          <button onClick={toggleTheme}>Theme</button>
        </div>
      </header>
      <main class="workspace play tour">
        <Step player={player} tour={tour} selected={selected} />
        <div class="play-columns">
          <div>
            <Stage player={player} selection={selection} select={select} wanted={wanted} />
          </div>
          <div>
            <FittedPicture player={player} maxZoom={isNarrow() ? 1 : MAX_PICTURE_ZOOM} />
            <SentRequests player={player} />
          </div>
        </div>
      </main>
      <Problem player={player} />
    </>
  );
}
