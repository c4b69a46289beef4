// A puzzle: its task and hints, the condition that is still missing, and its explanation.
import { useState } from "preact/hooks";
import { shortcut } from "./keys";
import type { Player } from "./player";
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

export function PuzzleBanner({ player, puzzle }: PuzzleProps) {
  const [shownHints, setShownHints] = useState(0);
  const { task, hints, explanation, solved_event, warm_up } = puzzle;
  const isSolved = solved_event > 0 && player.cursor.event >= solved_event;
  const unsolved =
    player.hasVerdict && !solved_event ? "NOT SOLVED YET" : warm_up ? "WARM-UP" : "PUZZLE";
  return (
    <section class={isSolved ? "puzzle solved" : "puzzle"} aria-label="Puzzle" aria-live="polite">
      <b class={`badge ${isSolved ? "good" : "accent"}`}>{isSolved ? "SOLVED" : unsolved}</b>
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
