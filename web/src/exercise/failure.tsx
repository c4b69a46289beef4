// A part that has failed: its report, the hints, and the diagram of its run.
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { RunData } from "../data";
import { buildModel } from "../model/model";
import { useSession } from "../session";
import type { Palette } from "../theme";
import { DiagramView } from "../views/diagram";
import type { Result } from "./grading";
import { reproducerPath } from "./work";

function RunDialog(props: { run: RunData; palette: Palette; onClose(): void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isOpen, setOpen] = useState(false);
  // The diagram measures its canvas, which has no size in a closed dialog.
  useLayoutEffect(() => {
    dialog.current!.showModal();
    setOpen(true);
  }, []);
  const model = useMemo(() => buildModel(props.run), [props.run]);
  const session = useSession(model, props.palette);
  const { check, message } = props.run.verdict;
  return (
    <dialog class="run" ref={dialog} aria-label="The failing run" onClose={props.onClose}>
      <div class="heading">
        <p>
          <b>{check}: </b>
          {message}
        </p>
        <button onClick={() => dialog.current!.close()}>Close</button>
      </div>
      {isOpen && <DiagramView session={session} />}
    </dialog>
  );
}

interface FailureProps {
  part: string;
  result: Result;
  palette: Palette;
  /** The number of hints that the learner has asked for on this mistake. */
  hintsGiven: number;
  onHint(): void;
}

export function Failure({ part, result, palette, hintsGiven, onHint }: FailureProps) {
  const [showsRun, setShowsRun] = useState(false);
  const { hints = [], explanation, obstacle, run } = result;
  const closeRun = () => {
    setShowsRun(false);
    // The place within this run means nothing in the next one.
    history.replaceState(null, "", location.search);
  };
  return (
    <section class="failure" aria-label={`The failure of ${part}`}>
      <h2>
        {part} fails{result.seed ? ` with seed ${result.seed}` : ""}
      </h2>
      {obstacle && (
        <p class="banner" role="note">
          Your program {obstacle}. The browser has only Python's standard library, without threads,
          sockets or processes, so <code>seedbed learn grade</code> may give another result.
        </p>
      )}
      {explanation ? (
        <pre class="report">{explanation}</pre>
      ) : (
        <p class="report">
          {result.check}: {result.message}
        </p>
      )}
      <ol class="hints">
        {hints.slice(0, hintsGiven).map((hint) => (
          <li>{hint}</li>
        ))}
      </ol>
      <div class="buttons">
        {hintsGiven < hints.length && (
          <button onClick={onHint}>
            Show hint {hintsGiven + 1} of {hints.length}
          </button>
        )}
        {run && <button onClick={() => setShowsRun(true)}>Explore the diagram</button>}
      </div>
      {result.reproducer && (
        <p class="muted">
          In the downloaded folder, <code>seedbed replay {reproducerPath(part)}</code> repeats this
          failure.
        </p>
      )}
      {run && showsRun && <RunDialog run={run} palette={palette} onClose={closeRun} />}
    </section>
  );
}
