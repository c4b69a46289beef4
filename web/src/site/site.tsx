// The static site: shows the start page, or opens the run that the address names.
import { render } from "preact";
import { useEffect } from "preact/hooks";
import { percent } from "../format";
import { CopyButton } from "../parts/command";
import { showRun } from "../play/app";
import { Player, type TakenAction } from "../play/player";
import type { Opening, TourOpening } from "../play/requests";
import { Server } from "../play/server";
import type { SiteData } from "./data";
import { type Link, type TourLink, parseLink, parseTourLink, queryOf } from "./link";
import { StartPage } from "./start_page";
import { missingFeature, toWorker } from "./worker";

// Browsers limit how often a page may change its address.
const ADDRESS_DELAY_MS = 150;

/** Only a name that the site lists leads to a file. */
function sourceOf(site: SiteData, { source, name }: Link) {
  if (source === "bug") {
    const file = site.systems.flatMap(({ bugs }) => bugs).find((bug) => bug.name === name)?.file;
    return file && { name, file, is_reproducer: true };
  }
  const puzzle = source === "puzzle" ? site.puzzles.find((one) => one.name === name) : undefined;
  const scenario = site.systems
    .flatMap(({ scenarios }) => scenarios)
    .find((one) => one.name === (source === "puzzle" ? puzzle?.scenario : name))?.name;
  const file = `scenarios/${scenario}.textproto`;
  return scenario && { name: scenario, file, is_reproducer: false, puzzle: puzzle?.name };
}

function openingOf(site: SiteData, link: Link): Opening {
  const source = sourceOf(site, link);
  if (!source) throw new Error(`This site has no ${link.source} "${link.name}".`);
  return {
    ...source,
    seed: link.seed ?? "1",
    mutant: link.mutant,
    set: link.settings.length > 0 ? link.settings : undefined,
    quiet_start: link.isQuiet,
    revision: site.revision,
  };
}

/** Takes the actions up to the first that the session refuses. */
async function repeatActions(server: Server, link: Link, say: (step: string) => void) {
  const taken: TakenAction[] = [];
  for (const { timeUs, action } of link.actions) {
    say(`Repeating action ${taken.length + 1} of ${link.actions.length}…`);
    try {
      await server.act({ version: taken.length + 1, after: 0, time_us: timeUs, action });
    } catch (refusal) {
      const left = `The run stops before action ${taken.length + 1} of this address.`;
      return { taken, problem: `${left} ${(refusal as Error).message}` };
    }
    taken.push({ timeUs, action });
  }
  return { taken, problem: "" };
}

async function openSession(opening: Opening | TourOpening, say: (step: string) => void) {
  say("Loading the simulator…");
  const server = new Server(
    toWorker(opening.revision, (share) =>
      say(share < 1 ? `Loading the simulator: ${percent(share)}` : "Starting the run…"),
    ),
  );
  document.title = `${await server.ask<string>("open", opening)} · Seedbed`;
  return server;
}

async function openTour({ revision }: SiteData, link: TourLink, say: (step: string) => void) {
  const server = await openSession({ tour: `tours/${link.name}.textproto`, revision }, say);
  const action = { kind: "step", step: link.step - 1 } as const;
  const player = new Player(server, await server.act({ version: 0, after: 0, time_us: 0, action }));
  await player.beginAt(player.startUs);
  return player;
}

async function openRun(site: SiteData, link: Link, say: (step: string) => void): Promise<Player> {
  const server = await openSession(openingOf(site, link), say);
  const { taken, problem } = await repeatActions(server, link, say);
  const player = new Player(server, await server.events({ after: 0, version: 0 }));
  await player.beginAt(link.timeUs || (taken.length > 0 ? 0 : player.startUs));
  player.actions = taken;
  const otherVersion =
    link.version && link.version !== site.version
      ? `This address was made with Seedbed ${link.version}. This site has ${site.version}, ` +
        "so the run may differ."
      : "";
  player.problem = `${otherVersion} ${problem}`.trim();
  return player;
}

/** Keeps the moment that the page shows in its address, and offers to copy that. */
function LinkControls({ site, link, player }: { site: SiteData; link: Link; player: Player }) {
  const { actions, cursor } = player;
  const query = queryOf({ ...link, actions, timeUs: cursor.timeUs, version: site.version });
  useEffect(() => {
    const write = () => query && history.replaceState(null, "", query + location.hash);
    const timer = setTimeout(write, ADDRESS_DELAY_MS);
    return () => clearTimeout(timer);
  }, [query]);
  return (
    <>
      <a href={location.pathname}>All systems</a>
      {query ? (
        <CopyButton text={location.origin + location.pathname + query} label="Copy link" />
      ) : (
        <span class="doubt">Too many actions for a link</span>
      )}
    </>
  );
}

/** Keeps the step of a tour in the page's address. */
function TourControls({ name, player }: { name: string; player: Player }) {
  const { position } = player.play.tour!;
  const query = `?tour=${name}${position > 0 ? `&step=${position + 1}` : ""}`;
  useEffect(() => history.replaceState(null, "", query), [query]);
  return <a href={location.pathname}>All systems</a>;
}

export async function startSite(root: HTMLElement, site: SiteData) {
  let problem = missingFeature();
  // The download of the simulator goes on after a file has been found missing.
  const say = (step: string) => problem || render(<p class="banner working">{step}</p>, root);
  try {
    const tour = problem ? null : parseTourLink(location.search);
    if (tour) {
      const player = await openTour(site, tour, say);
      const controls = () => <TourControls name={tour.name} player={player} />;
      return showRun(root, { player, controls });
    }
    const link = problem ? null : parseLink(location.search);
    if (link) {
      const player = await openRun(site, link, say);
      const controls = () => <LinkControls site={site} link={link} player={player} />;
      return showRun(root, { player, controls });
    }
  } catch (error) {
    problem = (error as Error).message;
  }
  render(<StartPage site={site} problem={problem} />, root);
}
