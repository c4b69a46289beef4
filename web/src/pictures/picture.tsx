// Picture: the servers' state after the selected event, as a textbook draws it. The slots that a
// run has choose the picture, so a user's program gets the same one as a built-in system.
import type { FunctionComponent } from "preact";
import type { Model } from "../model/model";
import { Counters } from "./counters";
import { GlobalOrder } from "./global_order";
import { KeyVersions } from "./key_versions";
import { LockQueues } from "./lock_queues";
import type { PictureProps } from "./parts";
import { AppliedLogs, RaftLogs } from "./raft";
import { Sagas } from "./sagas";
import { type Server, componentsOf, serversAt } from "./servers";
import { LatestReports, OtherFields } from "./side_by_side";
import { Transactions } from "./two_phase_commit";
import { VersionVectors } from "./version_vectors";

/** A Session is one. */
interface Moment {
  model: Model;
  place: { event: number };
}

interface Kind {
  Draw: FunctionComponent<PictureProps>;
  fits(server: Server): unknown;
  /** The fields of the shown state that it draws. */
  fields?: string[];
}

const hasOrder = (server: Server) => server.group("sequenced_transaction").length > 0;
const hasKeys = (server: Server) => server.group("replicated_key").length > 0;

function OrderAndLocks({ servers }: PictureProps) {
  return (
    <>
      {servers.some(hasOrder) && <GlobalOrder servers={servers} />}
      <LockQueues servers={servers} />
    </>
  );
}

function KeysAndVectors({ servers }: PictureProps) {
  return (
    <>
      {servers.some(hasKeys) && <KeyVersions servers={servers} />}
      <VersionVectors servers={servers} />
    </>
  );
}

// The first kind that fits any server is drawn.
const KINDS: Kind[] = [
  {
    Draw: OrderAndLocks,
    fits: (server) => server.track("state", "lock_queues") && server.track("state", "partition"),
    fields: ["partition", "locked_keys", "lock_queues"],
  },
  { Draw: Transactions, fits: (server) => server.group("transaction").length },
  { Draw: Sagas, fits: (server) => server.group("saga").length },
  {
    Draw: RaftLogs,
    fits: (server) => server.track("state", "log_runs") ?? server.track("state", "term"),
    fields: [
      "role",
      "term",
      "voted_for",
      "commit_index",
      "snapshot_index",
      "log_runs",
      "new_entries",
    ],
  },
  {
    Draw: KeysAndVectors,
    fits: (server) => server.track("Shown", "seen") ?? server.track("state", "version_vector"),
    fields: ["version_vector"],
  },
  { Draw: KeyVersions, fits: hasKeys },
  {
    Draw: Counters,
    fits: (server) => server.track("state", "pn_counters"),
    fields: ["pn_counters"],
  },
  {
    Draw: AppliedLogs,
    fits: (server) => server.track("Applied", "entry") && server.track("CommitAdvanced", "through"),
  },
];

// A played run always shows its state, so its table can stand ready before the first request.
const KINDS_BEFORE_REQUESTS: Kind[] = [
  {
    Draw: Transactions,
    fits: (server) => server.part === "coordinator" && server.track("Opened", "incarnation"),
  },
  {
    Draw: Sagas,
    fits: (server) => server.part === "orchestrator" && server.track("Leads", "token"),
  },
];

// The probes of Calvin, two-phase commit, sagas and counters that every run has.
const hasHiddenPicture = (server: Server) =>
  server.track("Entered", "order") ??
  server.track("Opened", "incarnation") ??
  server.track("StateReport", "counters") ??
  server.track("Leads", "token");

function drawComponent({ model, place }: Moment, component: string, besideTable = false) {
  const all = serversAt(model, place.event, component);
  const kinds = model.views.includes("Play") ? [...KINDS, ...KINDS_BEFORE_REQUESTS] : KINDS;
  const kind = kinds.find(({ fits }) => all.some(fits));
  if (!kind && all.every((server) => server.fields().length === 0)) return null;
  // A system may run Raft on only some of its servers, such as its configuration service.
  const isOfSome = kind && (component || kind.Draw === RaftLogs || kind.Draw === AppliedLogs);
  const parts = new Set((isOfSome ? all.filter(kind.fits) : all).map(({ part }) => part));
  const servers = all.filter(({ part }) => parts.has(part));
  const others = component || besideTable ? [] : all.filter(({ part }) => !parts.has(part));
  return (
    <div key={component}>
      {component && <h3>{component.slice(0, -1)}</h3>}
      {others.length > 0 && <LatestReports servers={others} />}
      {kind && <kind.Draw servers={servers} />}
      <OtherFields servers={servers} drawn={kind?.fields ?? []} />
    </div>
  );
}

/** With `besideTable`, leaves out the latest probes, which the table of states has already. */
export function Picture({ session, besideTable }: { session: Moment; besideTable?: boolean }) {
  const { model, place } = session;
  const [own, ...ofComponents] = componentsOf(model).map((name) =>
    drawComponent(session, name, besideTable),
  );
  const servers = own ? [] : serversAt(model, place.event, "");
  return (
    <div class="picture">
      {own}
      {ofComponents}
      {!own && !besideTable && <LatestReports servers={servers} />}
      {besideTable && servers.some(hasHiddenPicture) && (
        <p class="picture-note">Run with --set show_state=true to see a picture of this system.</p>
      )}
    </div>
  );
}
