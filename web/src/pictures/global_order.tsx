// Calvin's global order: the latest transactions by epoch, and how far each server is with them.
import { Figure, type PictureProps, ServerName, Tag, fadedIfDown, recentRows } from "./parts";
import { type Fields, byName, textOf } from "./servers";

const MAX_ROWS = 6;
const LEGEND =
  "An epoch's batches run in this order on every replica. Locked: waits for remote reads. " +
  "Read: only served reads. Empty: not involved, or not there yet.";

const epochOf = (id: string) => id.split(".")[0];
const stateOf = (row?: Fields) => textOf(row?.outcome ?? row?.phase);

export function GlobalOrder({ servers }: PictureProps) {
  const known = servers.map((server) => server.rows("sequenced_transaction"));
  const ids = [...new Set(known.flatMap((rows) => [...rows.keys()]))].sort(byName);
  const transactions = ids.map((id, position) => {
    const rows = known.map((ofServer) => ofServer.get(id));
    const isPending = (row: Fields | undefined, column: number) =>
      row !== undefined && !row.outcome && servers[column].summary.status !== "down";
    const operation = textOf(rows.find((row) => row?.operation)?.operation);
    return { id, rows, operation, began: position, isOpen: rows.some(isPending) };
  });
  const shown = recentRows(transactions, MAX_ROWS);
  return (
    <Figure name="global-order" title="Agreed order" legend={LEGEND}>
      <table class="picture-grid global-order">
        <thead>
          <tr>
            <th scope="col" class="epoch">
              epoch
            </th>
            <th scope="col">transaction</th>
            {servers.map((server) => (
              <th scope="col">
                <ServerName server={server} />
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map(({ id, rows, operation }, i) => {
            const beginsEpoch = i === 0 || epochOf(shown[i - 1].id) !== epochOf(id);
            return (
              <tr key={id} data-row={id} class={beginsEpoch ? "" : "same-epoch"}>
                <td class="epoch">{beginsEpoch && epochOf(id)}</td>
                <th scope="row" title={operation}>
                  <span class="muted">{id}</span> <span data-field="operation">{operation}</span>
                </th>
                {servers.map((server, column) => (
                  <td data-server={server.name} class={fadedIfDown(server)}>
                    <Tag word={stateOf(rows[column])} />
                  </td>
                ))}
              </tr>
            );
          })}
        </tbody>
      </table>
    </Figure>
  );
}
