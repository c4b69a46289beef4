// A card for each server, for the state that has no picture of its own.
import { valueAt } from "../model/states";
import { Figure, type PictureProps, ServerName, fadedIfDown } from "./parts";
import { type Server, isTimer, textOf } from "./servers";

const MAX_PROBES = 8;

type Line = [name: string, value: string];

function Card({ server, lines }: { server: Server; lines: Line[] }) {
  return (
    <div class={`picture-card ${fadedIfDown(server)}`} data-server={server.name}>
      <ServerName server={server} /> <small class="muted">{server.part}</small>{" "}
      <small class={server.summary.leads ? "is-leader" : ""}>{server.summary.role}</small>
      {lines.map(([name, value]) => (
        <p class="picture-line" title={value}>
          <span class="muted">{name}</span> <code data-field={name}>{value}</code>
        </p>
      ))}
    </div>
  );
}

/** The fields that the servers show, except those in `drawn`. */
export function OtherFields({ servers, drawn }: PictureProps & { drawn: string[] }) {
  const linesOf = (server: Server) =>
    server
      .fields()
      .filter(({ name }) => !drawn.includes(name))
      .map(({ name }): Line => [name, textOf(server.field(name))]);
  const lines = servers.map(linesOf);
  if (lines.every((ofServer) => ofServer.length === 0)) return null;
  return (
    <Figure name="fields" title="State">
      <div class="picture-cards">
        {servers.map((server, i) => (
          <Card server={server} lines={lines[i]} />
        ))}
      </div>
    </Figure>
  );
}

// The latest probe of each type, by its caption if it has one, and the last write to each file.
function latestReports(server: Server): Line[] {
  const groups = new Map<string, Line[]>();
  for (const track of server.tracks) {
    const isWrite = track.name === "last durable write";
    const value = (isWrite || track.section === "probe") && valueAt(track, server.event);
    if (!value || track.name.endsWith("hash") || isTimer(track)) continue;
    groups.set(track.group, [
      ...(groups.get(track.group) ?? []),
      [isWrite ? "" : track.name, value],
    ]);
  }
  return [...groups].slice(0, MAX_PROBES).map(([group, fields]) => {
    const caption = fields.find(([name]) => name === "")?.[1];
    return [group, caption ?? fields.map((field) => field.join(": ")).join(", ")];
  });
}

export function LatestReports({ servers }: PictureProps) {
  return (
    <Figure name="servers" title="Servers">
      <div class="picture-cards">
        {servers.map((server) => (
          <Card server={server} lines={latestReports(server)} />
        ))}
      </div>
    </Figure>
  );
}
