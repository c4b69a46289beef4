// The table of an exercise's parts, with the points that the program has earned.
import type { Exercise, Part } from "./data";
import type { Grading } from "./grading";

interface PointsProps {
  exercise: Exercise;
  grading: Grading;
  program: string;
  /** The part whose failure is shown. */
  selected: string;
  onSelect(part: string): void;
  onGrade(parts: Part[]): void;
}

const sumOf = (parts: Part[]) => parts.reduce((sum, part) => sum + part.points, 0);

function Status({ part, grading, selected, onSelect }: PointsProps & { part: Part }) {
  const { running, results } = grading;
  if (running?.part === part.name) {
    return running.seeds === null ? (
      <span class="muted">Loading Python…</span>
    ) : (
      <progress max={part.seeds} value={running.seeds} aria-label="Seeds that have passed" />
    );
  }
  const result = results[part.name];
  if (!result) return <span class="muted">not tested</span>;
  if (result.passed) return <b class="good">passes</b>;
  return (
    <button class="bad" aria-pressed={selected === part.name} onClick={() => onSelect(part.name)}>
      fails {result.check}
    </button>
  );
}

export function Points(props: PointsProps) {
  const { exercise, grading, program } = props;
  const { parts } = exercise;
  const current = parts.filter(({ name }) => grading.results[name]?.program === program);
  const passed = current.filter(({ name }) => grading.results[name].passed);
  const untested = parts.length - current.length;
  return (
    <table class="points">
      <tbody>
        {parts.map((part) => (
          <tr class={grading.results[part.name] && !current.includes(part) ? "outdated" : ""}>
            <th scope="row">{part.name}</th>
            <td>
              <Status {...props} part={part} />
            </td>
            <td class="earned">
              {current.includes(part) ? (passed.includes(part) ? part.points : 0) : "–"} of{" "}
              {part.points}
            </td>
            <td>
              <button
                disabled={grading.running !== null}
                aria-label={`Test only ${part.name}`}
                onClick={() => props.onGrade([part])}
              >
                Test
              </button>
            </td>
          </tr>
        ))}
      </tbody>
      <tfoot>
        <tr>
          <th scope="row">Points</th>
          <td class="muted">
            {untested > 0 && `${untested} of ${parts.length} parts not tested with this code`}
          </td>
          <td class="earned" role="status">
            {sumOf(passed)} of {sumOf(parts)}
          </td>
          <td />
        </tr>
      </tfoot>
    </table>
  );
}
