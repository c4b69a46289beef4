// The page of `play`: the Play view, and the other views on the events loaded so far.
import { type ComponentChildren, render } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { Shell, VIEWS } from "../app";
import { KEY_HELP, handleKey } from "../keys";
import { type Session, useSession } from "../session";
import { useTheme } from "../theme";
import { PLAY_KEY_HELP, handlePlayKey } from "./keys";
import { PendingVerdict, Problem } from "./notices";
import { Player } from "./player";
import { PuzzleBanner } from "./puzzle";
import { Server, overHttp } from "./server";
import { TourApp } from "./tour";
import { PlayView } from "./view";

const NO_VERDICT = { name: "pass", headline: "NO FAILURE SO FAR", message: "" };
// A puzzle is solved by a failure, so a green PASS would mislead. Its banner has its own badge.
const NO_BADGE = { name: "pass", headline: "", message: "" };

/** For the Play view: the run's verdict, with the check that has broken last up to the cursor. */
function verdictSoFar({ model, play, cursor, hasVerdict }: Player) {
  if (play.puzzle) return NO_BADGE;
  if (!hasVerdict) return NO_VERDICT;
  const latest = play.broken_checks.findLast(({ event }) => event > 0 && event <= cursor.event);
  const { verdict } = model.data;
  return latest ? { ...verdict, check: latest.name, message: latest.message } : verdict;
}

/** Keeps the session's selected event and the player's cursor together, whichever of them moves. */
function useSharedCursor(player: Player, { place, change }: Session) {
  useLayoutEffect(() => {
    player.onChange = () => change({ event: player.cursor.event });
    // A puzzle keeps its picture, beside its explanation.
    if (!player.play.puzzle) player.onVerdict = () => change({ view: "Verdict" });
  }, []);
  useLayoutEffect(() => {
    if (place.event !== player.cursor.event) player.seekEvent(place.event);
  }, [place.event]);
  useLayoutEffect(() => {
    if (place.view !== "Play" && player.isRunning) player.pause();
  }, [place.view]);
}

interface PlayAppProps {
  player: Player;
  /** Further controls of the header. */
  controls?(): ComponentChildren;
}

function PlayApp({ player, controls }: PlayAppProps) {
  const { model, play } = player;
  const [palette, toggleTheme] = useTheme();
  const session = useSession(model, palette);
  useSharedCursor(player, session);
  const { view } = session.place;
  const isPlay = view === "Play" || !model.views.includes(view);
  const View = VIEWS[view];
  const isUndecided = model.data.verdict.name === "running";
  const buttons = (
    <>
      <span role="status">{player.isBusy && <span class="working">Working…</span>}</span>
      {controls?.()}
      <button onClick={() => player.save("reproducer")}>Save reproducer</button>
      <button onClick={() => player.save("page")}>Save page</button>
    </>
  );
  return (
    <Shell
      session={session}
      verdict={isPlay ? verdictSoFar(player) : isUndecided ? NO_VERDICT : model.data.verdict}
      buttons={buttons}
      keyHelp={isPlay ? PLAY_KEY_HELP : KEY_HELP}
      onKey={(event) =>
        isPlay ? handlePlayKey(player, session, event) : handleKey(session, event.key)
      }
      toggleTheme={toggleTheme}
    >
      {play.puzzle && <PuzzleBanner player={player} puzzle={play.puzzle} />}
      {isPlay ? (
        <PlayView player={player} />
      ) : view === "Verdict" && isUndecided ? (
        <PendingVerdict player={player} />
      ) : (
        // These views assume that their model never changes.
        <View key={`${play.version} ${model.events.length}`} session={session} />
      )}
      <Problem player={player} />
    </Shell>
  );
}

/** Shows the run at the player's cursor. */
export function showRun(root: HTMLElement, props: PlayAppProps) {
  const { model, play, cursor } = props.player;
  if (play.tour || play.puzzle) document.title = `${model.data.title} · Seedbed`;
  if (play.tour) return render(<TourApp {...props} />, root);
  // The views keep their own place behind the '#', and the cursor follows that.
  if (!location.hash) history.replaceState(null, "", `#view=play&event=${cursor.event}`);
  render(<PlayApp {...props} />, root);
}

export async function startPlay(root: HTMLElement) {
  render(<p class="banner working">Starting the run…</p>, root);
  try {
    const server = new Server(overHttp);
    const player = new Player(server, await server.events({ after: 0, version: 0 }));
    await player.beginAt(player.startUs);
    showRun(root, { player });
  } catch (error) {
    render(
      <p class="banner" role="alert">
        {(error as Error).message}
      </p>,
      root,
    );
  }
}
