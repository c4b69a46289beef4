// What the page tells the user in sentences: the notes of the run, and failed requests.
import { boardWords } from "../pictures/board_words";
import type { Player } from "./player";

/** What the check has found in this run, which the explanation of a puzzle cannot know. */
function Finding({ player: { model, play, cursor } }: { player: Player }) {
  const check = play.broken_checks.findLast(({ event }) => event > 0 && event <= cursor.event);
  if (!check) return null;
  return (
    <p class="finding" title={check.message}>
      <b>{check.name}:</b> {boardWords(model, check.message)}
    </p>
  );
}

export function Notes({ player }: { player: Player }) {
  const { play, cursor } = player;
  // The result of a puzzle has its own explanation.
  const { puzzle, last_event } = play;
  if (puzzle && cursor.event >= (puzzle.solved_event || last_event))
    return <Finding player={player} />;
  const notes = play.notes.filter(
    (note) => note.begin_us <= cursor.timeUs && cursor.timeUs < (note.end_us ?? Infinity),
  );
  return (
    <div class="play-notes" aria-live="polite">
      {notes.map(({ text }) => (
        <p class="banner">{text}</p>
      ))}
      {cursor.timeUs >= play.faults_end_us && (
        <p class="banner">
          The time for faults is over, and the checks now see how the run ends. Rewind to act.
        </p>
      )}
    </div>
  );
}

export function PendingVerdict({ player }: { player: Player }) {
  return (
    <main class="document">
      <section class="card">
        <p>No check has failed so far. The report appears when one fails, or when the run ends.</p>
        <button onClick={() => player.seekResult()}>Skip to result</button>
      </section>
    </main>
  );
}

export function Problem({ player }: { player: Player }) {
  if (!player.problem) return null;
  return (
    <div class="problem">
      <p role="alert">{player.problem}</p>
      <button onClick={() => player.dismissProblem()}>Dismiss</button>
    </div>
  );
}
