// Calvin's lock queues: a row for each partition, with its replicas side by side.
import { Figure, type PictureProps, ServerName, fadedIfDown } from "./parts";
import { type Fields, type Server, byName, fieldsOf, integerOf, listOf, textOf } from "./servers";

const LEGEND =
  "Transactions (epoch.partition.index) queue for each key in log order. " +
  "Filled: holds the lock. Dashed: waits. R: shared. W: exclusive.";

// Calvin's own records of a client's last request, which every transaction locks too.
const OWN_RECORD = /^(again|last)\/c\d+@\d+$/;

function Queue({ queue }: { queue: Fields }) {
  const requests = listOf(queue.requests).map(fieldsOf);
  const omitted = integerOf(queue.length) - requests.length;
  return (
    <>
      <dt title={textOf(queue.key)}>{textOf(queue.key)}</dt>
      <dd class="lock-queue">
        {requests.map(({ id, writes, granted }) => (
          <span
            class={granted ? "lock granted" : "lock"}
            title={granted ? "holds the lock" : "waits"}
          >
            {writes ? "W" : "R"} {textOf(id)}
          </span>
        ))}
        {omitted > 0 && `+${omitted}`}
      </dd>
    </>
  );
}

function Replica({ server }: { server: Server }) {
  const reported = listOf(server.field("lock_queues")).map(fieldsOf);
  const queues = reported.filter(({ key }) => !OWN_RECORD.test(textOf(key)));
  const omitted = integerOf(server.field("locked_keys")) - reported.length;
  const epoch = server.probe("Entered", "epoch");
  return (
    <div class={`picture-card ${fadedIfDown(server)}`} data-server={server.name}>
      <ServerName server={server} />
      {server.summary.leads && <small class="is-leader"> leader</small>}
      {epoch && <small class="muted"> epoch {epoch}</small>}
      <dl>
        {queues.map((queue) => (
          <Queue queue={queue} />
        ))}
      </dl>
      {queues.length === 0 && <small class="muted">no locks</small>}
      {omitted > 0 && <small class="muted">and {omitted} more</small>}
    </div>
  );
}

// A server's partition never changes, so its first report holds at every event.
const partitionOf = (server: Server) => server.track("state", "partition")?.values.find(Boolean);

export function LockQueues({ servers }: PictureProps) {
  const partitions = [...new Set(servers.flatMap((server) => partitionOf(server) ?? []))];
  return (
    <Figure name="calvin" title="Lock queues" legend={LEGEND}>
      {partitions.sort(byName).map((partition) => (
        <>
          <h3>Partition {partition}</h3>
          <div class="picture-cards">
            {servers
              .filter((server) => partitionOf(server) === partition)
              .map((server) => (
                <Replica server={server} />
              ))}
          </div>
        </>
      ))}
    </Figure>
  );
}
