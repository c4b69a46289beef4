// The version vectors of all replicas, and how they are ordered.
import { Figure, type PictureProps, ServerName, fadedIfDown } from "./parts";
import { type Server, byName, fieldsOf, integerOf } from "./servers";

const LEGEND =
  "A row counts the updates that a replica has from each origin. Dashed: another has more. " +
  "Two replicas are concurrent if each has updates that the other lacks.";

type Vector = Map<string, number>;

function vectorOf(server: Server): Vector {
  const seen = /replicas: \[(.*)\], numbers: \[(.*)\]/.exec(server.probe("Shown", "seen"));
  if (!seen) {
    const shown = Object.entries(fieldsOf(server.field("version_vector")));
    return new Map(shown.map(([origin, count]) => [origin, integerOf(count)]));
  }
  const counts = seen[2].split(", ").map(Number);
  return new Map(seen[1].split(", ").map((origin, i) => [origin, integerOf(counts[i])]));
}

const lacksUpdates = (own: Vector, other: Vector) =>
  [...other].some(([origin, count]) => count > (own.get(origin) ?? 0));

function orderOf(own: Vector, replicas: { server: Server; vector: Vector }[]): string {
  const ahead = replicas.filter(({ vector }) => lacksUpdates(own, vector));
  if (ahead.length === 0) return "up to date";
  const concurrent = ahead.filter(({ vector }) => lacksUpdates(vector, own));
  const names = (some: typeof replicas) => some.map(({ server }) => server.name).join(", ");
  return concurrent.length > 0 ? `concurrent with ${names(concurrent)}` : `behind ${names(ahead)}`;
}

function Count({ count, highest }: { count: number; highest: number }) {
  return (
    <span class={count < highest ? "vector-count" : "vector-count complete"}>
      {count}
      {count < highest && <small> of {highest}</small>}
    </span>
  );
}

export function VersionVectors({ servers }: PictureProps) {
  const replicas = servers.map((server) => ({ server, vector: vectorOf(server) }));
  const origins = [...new Set(replicas.flatMap(({ vector }) => [...vector.keys()]))].sort(byName);
  const highest = origins.map((origin) =>
    Math.max(...replicas.map(({ vector }) => vector.get(origin) ?? 0)),
  );
  return (
    <Figure name="crdt" title="Version vectors" legend={LEGEND}>
      <table class="picture-grid">
        <thead>
          <tr>
            <th scope="col">replica</th>
            {origins.map((origin) => (
              <th scope="col">from {origin}</th>
            ))}
            <td />
          </tr>
        </thead>
        <tbody>
          {replicas.map(({ server, vector }) => (
            <tr data-server={server.name} class={fadedIfDown(server)}>
              <th scope="row">
                <ServerName server={server} />
              </th>
              {origins.map((origin, column) => (
                <td data-origin={origin}>
                  <Count count={vector.get(origin) ?? 0} highest={highest[column]} />
                </td>
              ))}
              <td class="vector-order">
                <div data-field="order">{orderOf(vector, replicas)}</div>
                <small title={server.probe("Shown", "")}>{server.probe("Shown", "")}</small>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Figure>
  );
}
