// A puzzle: its task and hints, the condition that is still missing, and its explanation.
import { useState } from "preact/hooks";
import { shortcut } from "./keys";
import type { Player } from "./player";
import { PuzzleLink } from "./puzzle_link";
import type { Puzzle } from "./requests";

interface PuzzleProps {
  player: Player;
  puzzle: Puzzle;
}

/** It names only the next condition, and only at the end of a run, so as not to give away more. */
function Progress({ player, puzzle: { conditions, solved_event } }: PuzzleProps) {
  const met = conditions.filter(({ event }) => event > 0 && event <= player.cursor.event);
  const missing = conditions.find(({ event }) => event === 0);
  const hasFailed = player.hasVerdict && !solved_event;
  return (
    <ul class="conditions">
      {met.map(({ text }) => (
        <li class="good">✓ {text}</li>
      ))}
      {hasFailed && (
        <li class="missing">
          <b>Still missing:</b>{" "}
          {missing?.text ?? "These steps have all happened, but not to the effect of the task."}
        </li>
      )}
    </ul>
  );
}

/** The next puzzle after a solution, and the way back after a miss. */
function WayOn({ player, isSolved }: { player: Player; isSolved: boolean }) {
  const next = player.play.next_puzzles.at(0);
  if (isSolved) {
    return next ? (
      <PuzzleLink player={player} name={next.name}>
        Next puzzle: {next.title}
      </PuzzleLink>
    ) : null;
  }
  if (player.cursor.event < player.play.last_event) return null;
  const timeUs = player.actions.at(-1)?.timeUs ?? player.startUs;
  return (
    <button title="Go back to your last action" onClick={() => player.seekTime(timeUs)}>
      Try again
    </button>
  );
}

export function PuzzleBanner({ player, puzzle }: PuzzleProps) {
  const [shownHints, setShownHints] = useState(0);
  const { task, hints, explanation, solved_event, warm_up } = puzzle;
  const isSolved = solved_event > 0 && player.cursor.event >= solved_event;
  const isMissed = player.hasVerdict && !solved_event;
  const unsolved = isMissed ? "NOT SOLVED YET" : warm_up ? "WARM-UP" : "PUZZLE";
  return (
    <section class={isSolved ? "puzzle solved" : "puzzle"} aria-label="Puzzle" aria-live="polite">
      <b class={`badge ${isSolved ? "good" : isMissed ? "doubt" : "accent"}`}>
        {isSolved ? "SOLVED" : unsolved}
      </b>
      {isSolved ? (
        <div>
          <p class="explanation">{explanation}</p>
        </div>
      ) : (
        <div>
          <p>{task}</p>
          {hints.slice(0, shownHints).map((hint, i) => (
            <p class="hint">
              <b>Hint {i + 1}:</b> {hint}
            </p>
          ))}
          <Progress player={player} puzzle={puzzle} />
        </div>
      )}
      <WayOn player={player} isSolved={isSolved} />
      {hints.length > 0 && !isSolved && (
        <button
          {...shortcut("h", "Hints")}
          onClick={() => setShownHints((shownHints + 1) % (hints.length + 1))}
        >
          {shownHints < hints.length ? `Hint ${shownHints + 1} of ${hints.length}` : "Hide hints"}
        </button>
      )}
    </section>
  );
}
