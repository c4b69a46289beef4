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
import { PlayView } from "./view";

const NO_VERDICT = { name: "pass", headline: "NO FAILURE SO FAR", message: "" };

/** The run's verdict, with the check that has broken last up to the cursor. */
function verdictSoFar({ model, play, cursor }: Player) {
  const latest = play.broken_checks.findLast(({ event }) => event > 0 && event <= cursor.event);
  const { verdict } = model.data;
  return latest ? { ...verdict, check: latest.name, message: latest.message } : verdict;
}

/** Keeps the session's selected event and the player's cursor together, whichever of them moves. */
function useSharedCursor(player: Player, { place, change }: Session) {
  useLayoutEffect(() => {
    player.onChange = () => change({ event: player.cursor.event });
    player.onVerdict = () => change({ view: "Verdict" });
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

export function PlayApp({ player, controls }: PlayAppProps) {
  const { model, play } = player;
  const [palette, toggleTheme] = useTheme();
  const session = useSession(model, palette);
  useSharedCursor(player, session);
  const { view } = session.place;
  const isPlay = view === "Play" || !model.views.includes(view);
  const View = VIEWS[view];
  const isUndecided = isPlay ? !player.hasVerdict : model.data.verdict.name === "running";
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
      verdict={isUndecided ? NO_VERDICT : isPlay ? verdictSoFar(player) : model.data.verdict}
      buttons={buttons}
      keyHelp={isPlay ? PLAY_KEY_HELP : KEY_HELP}
      onKey={(event) =>
        isPlay ? handlePlayKey(player, session, event) : handleKey(session, event.key)
      }
      toggleTheme={toggleTheme}
    >
      {play.puzzle && <PuzzleBanner player={player} puzzle={play.puzzle} />}
      {isPlay ? (
        <PlayView player={player} session={session} />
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

export async function startPlay(root: HTMLElement) {
  render(<p class="banner working">Starting the run…</p>, root);
  try {
    const server = new Server(overHttp);
    const player = new Player(server, await server.events({ after: 0, version: 0 }));
    render(<PlayApp player={player} />, root);
  } catch (error) {
    render(
      <p class="banner" role="alert">
        {(error as Error).message}
      </p>,
      root,
    );
  }
}
