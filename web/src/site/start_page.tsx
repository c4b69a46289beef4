// The start page of the static site: a picture for each system's tour.
// The puzzles, planted bugs and scenarios are folded away.
import { useTheme } from "../theme";
import type { SiteData, System } from "./data";
import { SYSTEM_PICTURES } from "./system_pictures";

interface Introduction {
  title: string;
  text: string;
  /** The query of its first run. */
  run: string;
}

const INTRODUCTIONS = new Map<string, Introduction>(
  Object.entries({
    raft: {
      title: "Raft",
      text: "Five servers elect a leader, and agree on a log of commands while any two are down.",
      run: "scenario=raft/calm",
    },
    two_phase_commit: {
      title: "Two-phase commit",
      text: "A coordinator collects votes, so that a transfer happens on all servers or on none.",
      run: "scenario=two_phase_commit/calm",
    },
    calvin: {
      title: "Calvin",
      text: "Servers first agree on an order of transactions, and then commit them without votes.",
      run: "scenario=calvin/calm",
    },
    saga: {
      title: "Sagas",
      text: "An order passes through four services. If a step fails, the earlier ones are undone.",
      run: "scenario=saga/calm",
    },
    crdt: {
      title: "CRDTs",
      text: "Each replica changes shopping carts on its own, and the replicas merge them later.",
      run: "scenario=crdt/cart&set=faults.dose[partition].slots=0&set=faults.dose[crash].slots=0",
    },
  }),
);

const introductionOf = ({ name, scenarios }: System): Introduction =>
  INTRODUCTIONS.get(name) ?? {
    title: name,
    text: scenarios[0].description,
    run: `scenario=${scenarios[0].name}`,
  };

function SystemCard({ site, system }: { site: SiteData; system: System }) {
  const { name, scenarios, bugs } = system;
  const { title, run } = introductionOf(system);
  const puzzles = site.puzzles
    .filter(({ scenario }) => scenario.startsWith(`${name}/`))
    .toSorted((a, b) => +b.warm_up - +a.warm_up);
  return (
    <section class="card" aria-label={title}>
      <h2>{title}</h2>
      <p class="ways">
        <a href={`?${run}&quiet=1`}>Send your own requests</a>
        <a href={`?${run}`}>Watch busy clients</a>
      </p>
      <h3>Puzzles</h3>
      <ul>
        {puzzles.map((puzzle) => (
          <li>
            <a href={`?puzzle=${puzzle.name}`}>{puzzle.title}</a>
            {puzzle.warm_up && <span class="muted"> (warm-up)</span>}
          </li>
        ))}
      </ul>
      <details>
        <summary>{bugs.length} planted bugs</summary>
        <p class="muted">Each link opens a run with the faults that bring the bug out.</p>
        <ul>
          {bugs.map((bug) => (
            <li>
              <a href={`?${bug.file ? "bug" : `${run}&mutant`}=${bug.name}`}>{bug.name}</a>:{" "}
              {bug.wrong}
            </li>
          ))}
        </ul>
      </details>
      <details>
        <summary>{scenarios.length} scenarios</summary>
        <ul>
          {scenarios.map((scenario) => (
            <li>
              <a href={`?scenario=${scenario.name}`}>{scenario.name}</a>: {scenario.description}
            </li>
          ))}
        </ul>
      </details>
    </section>
  );
}

function TourCard({ system }: { system: System }) {
  const { title, text } = introductionOf(system);
  const Picture = SYSTEM_PICTURES.get(system.name);
  return (
    <a class="tour-card" href={`?tour=${system.name}`}>
      {Picture && <Picture />}
      <h2>{title}</h2>
      <p>{text}</p>
      <b>Take the tour</b>
    </a>
  );
}

/** `problem` says why the page cannot show a run; it may be empty. */
export function StartPage({ site, problem }: { site: SiteData; problem: string }) {
  const [, toggleTheme] = useTheme();
  const hasTour = (system: System) => site.tours.some(({ name }) => name === system.name);
  const otherTours = site.tours.filter(
    ({ name }) => !site.systems.some((one) => one.name === name),
  );
  return (
    <main class="start">
      <div class="title">
        <h1>Play with distributed systems</h1>
        {site.manual && <a href={site.manual}>Manual</a>}
        <button onClick={toggleTheme}>Theme</button>
      </div>
      {problem && (
        <p class="banner" role="alert">
          {problem}
        </p>
      )}
      <p>
        Real implementations of five protocols run in your browser, on a simulated network. Choose
        one, and a short tour shows you how it works and what happens when it fails.
      </p>
      <div class="tour-cards">
        {site.systems.filter(hasTour).map((system) => (
          <TourCard system={system} />
        ))}
      </div>
      <p class="ways further">
        {otherTours.map(({ name, title }) => (
          <a href={`?tour=${name}`}>{title}</a>
        ))}
        <a href="course/index.html">A course on Raft</a>
        <a href="exercise.html">Exercises in Python</a>
      </p>
      <details class="everything">
        <summary>Free play, and all puzzles, planted bugs and scenarios</summary>
        <div class="systems">
          {site.systems.map((system) => (
            <SystemCard site={site} system={system} />
          ))}
        </div>
      </details>
      <p class="muted">
        Seedbed {site.version} · <a href="licenses.txt">Licenses</a>
      </p>
    </main>
  );
}
