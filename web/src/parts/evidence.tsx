// What a hunt of programs did to each node, what its checks could see, and how its controls ended.
import type { Control, Evidence as ScenarioEvidence, NodeEvidence } from "../data";
import { count, plural } from "../format";

const FIGURES = {
  connections: "Connections",
  messages: "Messages",
  exits: "Exits",
  log_lines: "Lines of log",
} as const;

function NodeRow({ node }: { node: NodeEvidence }) {
  const faults = Object.entries(node.faults).map(([name, times]) => `${name} ${count(times)}`);
  return (
    <tr>
      <td>
        {node.role} {node.client && <span class="muted">client</span>}
      </td>
      <td>{node.node}</td>
      <td class={faults.length > 0 ? "" : "muted"}>{faults.join(", ") || "none"}</td>
      {(Object.keys(FIGURES) as (keyof typeof FIGURES)[]).map((key) => (
        <td class="figure-cell">{node[key] === null ? "" : count(node[key])}</td>
      ))}
    </tr>
  );
}

export function Evidence({ evidence }: { evidence: ScenarioEvidence }) {
  const names = evidence.unresolved_names.map(
    ({ name, roles, look_ups }) => `${name} (${plural(look_ups, "time")}, for ${roles.join(", ")})`,
  );
  return (
    <section class="card evidence">
      <h2>
        Evidence <span class="muted">of {evidence.scenario}</span>
      </h2>
      <table>
        <thead>
          <tr>
            <th>Role</th>
            <th>Node</th>
            <th>Faults that struck it</th>
            {Object.values(FIGURES).map((name) => (
              <th class="figure-cell">{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {evidence.nodes.map((node) => (
            <NodeRow node={node} />
          ))}
        </tbody>
      </table>
      <dl>
        <dt>Writes read back after a fault</dt>
        <dd>
          {count(evidence.read_back)} of {count(evidence.writes)}
        </dd>
        <dt>Operations that ended unknown</dt>
        <dd>
          {count(evidence.unknown)}
          {evidence.unknown_error &&
            `; the commonest error (${plural(evidence.unknown_error_count, "time")}): ` +
              evidence.unknown_error}
        </dd>
        <dt>Names that did not resolve</dt>
        <dd>{names.join("; ") || "none"}</dd>
        <dt>Empty tables that a query read</dt>
        <dd>{evidence.empty_tables.join(", ") || "none"}</dd>
      </dl>
      {evidence.doubts.map((doubt) => (
        <p>Doubt: {doubt}.</p>
      ))}
      {evidence.notes.map((note) => (
        <p class="muted">Note: {note}.</p>
      ))}
    </section>
  );
}

export function Controls({ controls }: { controls: Control[] }) {
  return (
    <section class="card controls">
      <h2>
        Controls <span class="muted">extra runs that test the test</span>
      </h2>
      <table>
        <thead>
          <tr>
            {["Scenario", "Control", "Outcome", "Check"].map((name) => (
              <th>{name}</th>
            ))}
            <th class="figure-cell">Runs</th>
            <th>Summary</th>
          </tr>
        </thead>
        <tbody>
          {controls.map(({ scenario, control, outcome, check, runs, summary }) => (
            <tr>
              {[scenario, control, outcome, check].map((cell) => (
                <td>{cell}</td>
              ))}
              <td class="figure-cell">{count(runs)}</td>
              <td>{summary}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
