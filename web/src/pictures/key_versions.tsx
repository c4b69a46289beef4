// Replicated keys: a row for each key, with the versions that each server stores side by side.
import { Figure, type PictureProps, ServerName, fadedIfDown } from "./parts";
import { type Fields, byName, fieldsOf, integerOf, listOf, textOf } from "./servers";

const MAX_KEYS = 8;
const LEGEND = "≠: the servers that have the key differ.";
const LEGEND_OF_CLOCKS =
  " Below a value: its dot (server:counter), and the version vector that its writer had read. " +
  "Dashed: siblings, of which none supersedes another.";

const versionsOf = (row?: Fields) => listOf(row?.versions).map(fieldsOf);

function Versions({ row }: { row?: Fields }) {
  const versions = versionsOf(row);
  const count = Math.max(versions.length, integerOf(row?.siblings));
  const hints = listOf(row?.hints).map(textOf);
  return (
    <>
      {count > 1 && <small data-field="siblings">{count} siblings</small>}
      {versions.map(({ value, dot, after }) => {
        const clock = [dot, after].map(textOf).filter(Boolean).join(" after ");
        return (
          <div
            class={count > 1 ? "key-version sibling" : "key-version"}
            title={`${textOf(value)} ${clock}`.trim()}
          >
            <span data-field="value">{textOf(value)}</span>
            {clock && <small data-field="clock">{clock}</small>}
          </div>
        );
      })}
      {hints.length > 0 && <small>kept for {hints.join(", ")}</small>}
    </>
  );
}

export function KeyVersions({ servers }: PictureProps) {
  const stored = servers.map((server) => server.rows("replicated_key"));
  const keys = [...new Set(stored.flatMap((rows) => [...rows.keys()]))].sort(byName).map((key) => {
    const copies = stored.map((rows) => versionsOf(rows.get(key))).filter((copy) => copy.length);
    const hasClocks = copies.flat().some((version) => "dot" in version);
    return { key, hasClocks, differs: new Set(copies.map(textOf)).size > 1 };
  });
  const kept = new Set(keys.toSorted((a, b) => +b.differs - +a.differs).slice(0, MAX_KEYS));
  const legend =
    LEGEND +
    (keys.some(({ hasClocks }) => hasClocks) ? LEGEND_OF_CLOCKS : "") +
    (keys.length > kept.size ? ` Further keys: ${keys.length - kept.size}.` : "");
  return (
    <Figure name="keys" title="Keys" legend={legend}>
      <table class="picture-grid key-versions">
        <thead>
          <tr>
            <th scope="col">key</th>
            {servers.map((server) => (
              <th scope="col">
                <ServerName server={server} />
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {keys
            .filter((key) => kept.has(key))
            .map(({ key, differs }) => (
              <tr key={key} data-row={key}>
                <th scope="row" title={key}>
                  {differs && <b class="bad">≠ </b>}
                  {key}
                </th>
                {servers.map((server, column) => (
                  <td data-server={server.name} class={fadedIfDown(server)}>
                    <Versions row={stored[column].get(key)} />
                  </td>
                ))}
              </tr>
            ))}
        </tbody>
      </table>
    </Figure>
  );
}
