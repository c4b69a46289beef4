// The logs of all servers, as in figures 6 to 8 of the Raft paper.
import { lastAtMost } from "../model/search";
import { boardValues } from "./board_words";
import { Figure, type PictureProps, ServerName, fadedIfDown } from "./parts";
import { type Server, integerOf, listOf, textOf } from "./servers";

const COLUMNS = 14;
const COLUMNS_WITH_COMMANDS = 8;
// A projector and a phone have room for fewer entries of a legible size.
const COLUMNS_IN_NARROW_WINDOW = 5;
const NARROW_WINDOW = 1100;
const MAX_REPORTS_OF_ENTRIES = 500;
const TERM_COLOURS = 5;
const MAX_APPLIED_ENTRIES = 500;

/** Consecutive entries of one term. */
interface Run {
  first: number;
  last: number;
  term: number;
}

interface Command {
  brief: string;
  full: string;
}

interface Log {
  server: Server;
  role: string;
  term: string;
  vote: string;
  commit: number;
  snapshot: number;
  runs: Run[];
}

const lastIndex = (log: Log) => log.runs.at(-1)?.last ?? log.snapshot;
const termAt = (log: Log, index: number) =>
  log.runs.find(({ first, last }) => first <= index && index <= last)?.term;

function shownLog(server: Server): Log {
  return {
    server,
    role: textOf(server.field("role")),
    term: textOf(server.field("term")),
    vote: textOf(server.field("voted_for")),
    commit: integerOf(server.field("commit_index")),
    snapshot: integerOf(server.field("snapshot_index")),
    runs: listOf(server.field("log_runs")).map((run) => {
      const [first = 0, last = 0, term = 0] = listOf(run).map(integerOf);
      return { first, last, term };
    }),
  };
}

const numberIn = (entryId: string, pattern: RegExp) => Number(pattern.exec(entryId)?.[1] ?? 0);
const indexIn = (entryId: string) => numberIn(entryId, /index: (\d+)/);

// Without show_state, only the entries that a server has applied since its start are known.
function appliedLog(server: Server): Log {
  const { events = [], values = [] } = server.track("Applied", "entry") ?? {};
  const latest = lastAtMost(events, server.event);
  const runs: Run[] = [];
  for (let at = latest; values[at] && at > latest - MAX_APPLIED_ENTRIES; at--) {
    const [index, term] = [indexIn(values[at]), numberIn(values[at], /term: (\d+)/)];
    if (runs[0]?.term === term) runs[0].first = index;
    else runs.unshift({ first: index, last: index, term });
  }
  return {
    server,
    role: server.probe("RoleChanged", "role"),
    term: server.probe("RoleChanged", "term"),
    vote: "",
    commit: indexIn(server.probe("CommitAdvanced", "through")),
    snapshot: indexIn(server.probe("Restored", "last")),
    runs,
  };
}

const differAt = (logs: Log[], index: number) =>
  new Set(logs.flatMap((log) => termAt(log, index) ?? [])).size > 1;

// The first conflict, each log's end and commit index, and then the newest entries.
function chooseIndexes(logs: Log[], columns: number): number[] {
  const starts = logs.flatMap((log) => log.runs.map((run) => run.first)).sort((a, b) => a - b);
  const conflict = [...new Set(starts)].find((index) => differAt(logs, index)) ?? 0;
  const ends = logs.map(lastIndex);
  const top = Math.max(columns, ...ends);
  const newest = Array.from({ length: columns }, (_, back) => top - back);
  const wanted = [conflict, conflict - 1, ...ends, ...logs.map((log) => log.commit), ...newest];
  return [...new Set(wanted.filter((index) => index > 0))].slice(0, columns).sort((a, b) => a - b);
}

const entryKey = (index: number, term: number) => `${index} ${term}`;

// A server reports each entry once, when it appends it. Returns those from `first` on.
function commandsOf(server: Server, first: number): Map<string, Command> {
  const commands = new Map<string, Command>();
  let reports = 0;
  for (const report of server.history("new_entries")) {
    const entries = listOf(report).map(listOf);
    for (const [index, term, brief, full] of entries) {
      const key = entryKey(integerOf(index), integerOf(term));
      if (!commands.has(key)) commands.set(key, { brief: textOf(brief), full: textOf(full) });
    }
    const isComplete = entries.some(([index]) => integerOf(index) <= first);
    if (isComplete || ++reports === MAX_REPORTS_OF_ENTRIES) break;
  }
  return commands;
}

interface EntryProps {
  log: Log;
  index: number;
  /** Where to look for the command: a server that catches up reports only its last entries. */
  commands: Map<string, Command>[];
}

function Entry({ log, index, commands }: EntryProps) {
  const term = termAt(log, index);
  if (index <= log.snapshot) return <span title={`entry ${index} is in a snapshot`}>S</span>;
  if (term === undefined)
    return index < lastIndex(log) ? <span title="not reported">·</span> : null;
  const state = index <= log.commit ? "committed" : "uncommitted";
  const command = commands.map((known) => known.get(entryKey(index, term))).find(Boolean);
  return (
    <span
      class={`log-entry ${state} term-${Math.abs(term) % TERM_COLOURS}`}
      title={`entry ${index} of term ${term}, ${state}${command ? `: ${command.full}` : ""}`}
    >
      <span class="log-term">{term}</span>
      {command && <small class="log-command">{boardValues(command.brief)}</small>}
    </span>
  );
}

function Role({ log }: { log: Log }) {
  const role = log.role && log.server.summary.status === "down" ? `was ${log.role}` : log.role;
  return (
    <div data-field="role" class={role === "leader" ? "is-leader" : "muted"}>
      {role}
    </div>
  );
}

function LogTable({ logs, hasVotes }: { logs: Log[]; hasVotes: boolean }) {
  const hasCommands = logs.some(({ server }) => server.track("state", "new_entries"));
  const withCommands =
    innerWidth <= NARROW_WINDOW ? COLUMNS_IN_NARROW_WINDOW : COLUMNS_WITH_COMMANDS;
  const indexes = chooseIndexes(logs, hasCommands ? withCommands : COLUMNS);
  const commands = logs.map(({ server }) => commandsOf(server, indexes[0]));
  const classes = indexes.map((index, column) =>
    index > (indexes[column - 1] ?? 0) + 1 ? "log-cell after-gap" : "log-cell",
  );
  return (
    <table class={hasCommands ? "raft-logs with-commands" : "raft-logs"}>
      <thead>
        <tr>
          <td />
          <th scope="col">term</th>
          {hasVotes && <th scope="col">vote</th>}
          <th scope="col">commit</th>
          {indexes.map((index, column) => (
            <th scope="col" class={classes[column]}>
              {differAt(logs, index) && <div class="bad">≠</div>}
              {index}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {logs.map((log, row) => (
          <tr data-server={log.server.name} class={fadedIfDown(log.server)}>
            <th scope="row">
              <ServerName server={log.server} />
              <Role log={log} />
            </th>
            <td data-field="term">{log.term}</td>
            {hasVotes && <td data-field="voted_for">{log.vote || "–"}</td>}
            <td data-field="commit_index">{log.commit}</td>
            {indexes.map((index, column) => (
              <td class={classes[column]} data-index={index}>
                <Entry log={log} index={index} commands={[commands[row], ...commands]} />
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function RaftLogs({ servers }: PictureProps) {
  const logs = servers.map(shownLog);
  const legend =
    "Each box is an entry, with its term. Filled: committed. Dashed: not yet. ≠: logs differ." +
    (logs.some((log) => log.snapshot > 0) ? " S: in a snapshot." : "");
  return (
    <Figure name="raft" title="Logs" legend={legend}>
      <LogTable logs={logs} hasVotes />
    </Figure>
  );
}

export function AppliedLogs({ servers }: PictureProps) {
  const legend =
    "Each box is an applied entry, with its term. " +
    "Run with --set show_state=true to see the other entries and the votes.";
  return (
    <Figure name="raft" title="Logs, as far as applied" legend={legend}>
      <LogTable logs={servers.map(appliedLog)} hasVotes={false} />
    </Figure>
  );
}
