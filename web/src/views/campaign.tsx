// The page about a hunt: verdicts, groups of findings, and faults and probes with the rarest first.
import type { CampaignData, Finding, Hunt } from "../data";
import { count, duration, percent, plural, tone } from "../format";
import { Command } from "../parts/command";
import { Controls, Evidence } from "../parts/evidence";
import { useTheme } from "../theme";

function Verdicts({ data: { hunt, lost } }: { data: CampaignData }) {
  const verdicts = Object.entries(hunt.verdicts).filter(([, runs]) => runs > 0);
  const total = verdicts.reduce((sum, [, runs]) => sum + runs, 0);
  const warnings = [
    hunt.failure,
    ...lost,
    hunt.interrupted && "The hunt was interrupted.",
    ...hunt.missing.map((gap) => `Gap: ${gap}`),
  ];
  return (
    <section class="card">
      <h2>
        Verdicts <span class="muted">of {plural(total, "run")}</span>
      </h2>
      <div class="shares" aria-hidden="true">
        {verdicts.map(([name, runs]) => (
          <div class={tone(name)} style={{ flexGrow: `${runs}` }} />
        ))}
      </div>
      <p class="legend">
        {verdicts.map(([name, runs]) => (
          <span>
            <b class={tone(name)}>
              {count(runs)} {name}
            </b>{" "}
            {percent(runs / total)}
          </span>
        ))}
        <span class="spacer" />
        <span>
          {plural(hunt.events, "event")}; {duration(hunt.wall_ns / 1e6)}; revision {hunt.revision}
        </span>
      </p>
      {warnings.map((warning) => warning && <p class="doubt">{warning}</p>)}
    </section>
  );
}

function Strategies({ strategies }: { strategies: NonNullable<Hunt["strategies"]> }) {
  return (
    <section class="card">
      <h2>Explorers</h2>
      <table>
        <thead>
          <tr>
            <th>Explorer</th>
            {["Runs", "Processor time", "Findings"].map((name) => (
              <th class="figure-cell">{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {strategies.map(({ name, runs, core_ns, findings }) => (
            <tr>
              <td>{name}</td>
              {[count(runs), duration(core_ns / 1e6), count(findings)].map((cell) => (
                <td class="figure-cell">{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function Estimate({ estimate }: { estimate: NonNullable<Hunt["estimate"]> }) {
  const bound = estimate.failure_rate_below;
  return (
    <section class="card">
      <h2>What more time would show</h2>
      <dl>
        <dt>Features seen</dt>
        <dd>{count(estimate.features)}</dd>
        <dt>In twice the time</dt>
        <dd>about {count(Math.round(estimate.new_in_twice_the_time))} more</dd>
        <dt>The next run</dt>
        <dd>shows a new one with a chance of {percent(estimate.new_per_run)}</dd>
      </dl>
      {bound !== null && (
        <p>
          Fewer than 1 uniform seed in {count(Math.floor(1 / bound + 1e-6))} fails, with 95%
          confidence.
        </p>
      )}
    </section>
  );
}

function Group({ group }: { group: Finding }) {
  const unit = group.guided ? "trial" : "seed";
  return (
    <div class="finding">
      <div class="title">
        <span class={`badge ${tone(group.verdict)}`}>{group.verdict.toUpperCase()}</span>
        <b>{group.check}</b>
        <span class="muted">
          {plural(group.count, "run")}; first in {group.scenario}, {unit} {group.seed}
        </span>
      </div>
      <p>{group.message}</p>
      {group.faults_of_all.length > 0 && (
        <p class="muted">Faults in all of these runs: {group.faults_of_all.join(", ")}</p>
      )}
      <Command text={group.reproduce} />
    </div>
  );
}

// The bars are logarithmic, because the counts span many orders of magnitude.
function Tally({ title, tally }: { title: string; tally: Record<string, number> }) {
  const entries = Object.entries(tally)
    .filter(([, times]) => times > 0)
    .sort((a, b) => a[1] - b[1]);
  const never = Object.keys(tally).filter((name) => tally[name] === 0);
  const most = Math.log1p(Math.max(1, entries.at(-1)?.[1] ?? 0));
  return (
    <section class="card">
      <h2>
        {title} <span class="muted">the rarest first</span>
      </h2>
      {never.length > 0 && (
        <details class="never" open={never.length <= 8}>
          <summary class="doubt">{count(never.length)} never occurred</summary>
          {never.map((name) => (
            <p>{name}</p>
          ))}
        </details>
      )}
      {entries.length + never.length === 0 && <p class="muted">None.</p>}
      <table class="tally">
        <tbody>
          {entries.map(([name, times]) => (
            <tr>
              <td>{name}</td>
              <td class="figure-cell">{count(times)}</td>
              <td>
                <div style={{ width: `${(100 * Math.log1p(times)) / most}%` }} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

export function CampaignView({ data }: { data: CampaignData }) {
  const { hunt } = data;
  const [, toggleTheme] = useTheme();
  return (
    <>
      <header class="plain">
        <div class="title">
          <span class="badge accent">HUNT</span>
          <h1>{data.title}</h1>
          <button onClick={toggleTheme}>Theme</button>
        </div>
      </header>
      <main class="document">
        <Verdicts data={data} />
        {hunt.groups.length > 0 && (
          <section class="card">
            <h2>
              Findings <span class="muted">in {plural(hunt.groups.length, "group")}</span>
            </h2>
            {hunt.groups.map((group) => (
              <Group group={group} />
            ))}
          </section>
        )}
        {hunt.controls && hunt.controls.length > 0 && <Controls controls={hunt.controls} />}
        {hunt.evidence.map((evidence) => (
          <Evidence evidence={evidence} />
        ))}
        <div class="sides">
          {hunt.strategies && <Strategies strategies={hunt.strategies} />}
          {hunt.estimate && <Estimate estimate={hunt.estimate} />}
        </div>
        <div class="sides">
          <Tally title="Faults" tally={hunt.faults} />
          <Tally title="Probes" tally={hunt.probes} />
        </div>
        <details class="card">
          <summary>The report as text</summary>
          <pre>{data.report}</pre>
        </details>
      </main>
    </>
  );
}
