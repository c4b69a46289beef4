// The steps and compensations of the recent sagas, as their orchestrator knows them.
import { Figure, type PictureProps, ServerName, Tag, fadedIfDown, recentRows } from "./parts";
import { type Server, fieldsOf, integerOf, textOf } from "./servers";

const LEGEND =
  "Steps run from left to right. After an abort, compensations undo them in reverse. " +
  "Once a pivot is done, its saga must complete.";

// Six steps must fit into half of a screen.
const shortened = (state: string) =>
  state.replace("compensating", "undoing").replace("compensated", "undone");

function SagaTable({ server }: { server: Server }) {
  const sagas = recentRows(
    [...server.rows("saga")].map(([id, row]) => ({
      id,
      row,
      steps: new Map(Object.entries(fieldsOf(row.steps))),
      began: integerOf(row.first_event),
      isOpen: !row.outcome,
    })),
  );
  const names = [...new Set(sagas.flatMap(({ steps }) => [...steps.keys()]))];
  return (
    <table class="picture-grid saga-steps" data-server={server.name}>
      <thead>
        <tr>
          <th scope="col">
            <ServerName server={server} />
          </th>
          {names.map((name) => (
            <th scope="col">
              {name}
              {sagas.some(({ row }) => row.pivot === name) && " (pivot)"}
            </th>
          ))}
          {sagas.length === 0 && <td class="muted">has no sagas</td>}
        </tr>
      </thead>
      <tbody class={fadedIfDown(server)}>
        {sagas.map(({ id, row, steps }) => (
          <tr key={id} data-row={id}>
            <th scope="row" title={textOf(row.reason)}>
              {id}
              <div data-field="outcome">
                <Tag word={textOf(row.outcome)} />
              </div>
            </th>
            {names.map((name) => (
              <td data-step={name}>
                {steps.get(name) === "idle" ? (
                  "·"
                ) : (
                  <Tag word={shortened(textOf(steps.get(name)))} />
                )}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function Sagas({ servers }: PictureProps) {
  const withSagas = servers.filter((server) => server.group("saga").length > 0);
  const orchestrators =
    withSagas.length > 0 ? withSagas : servers.filter(({ part }) => part === "orchestrator");
  return (
    <Figure name="saga" title="Steps and compensations" legend={LEGEND}>
      {orchestrators.map((server) => (
        <SagaTable server={server} />
      ))}
    </Figure>
  );
}
