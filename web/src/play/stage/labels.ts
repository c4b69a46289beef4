// The lines of text beside a node: its part, its state, and its accounts with their balances.
import { boardWords } from "../../pictures/board_words";
import { nodeSummary } from "../node_summary";
import type { Player } from "../player";
import type { Account } from "../requests";

export const LINE_HEIGHT = 17;
export const CHARACTER_WIDTH = 7;
const MAX_LABELLED_CLIENTS = 4;

export interface Line {
  kind: "part" | "state" | "accounts";
  text: string;
}

const accountsOn = ({ play }: Player, node: number) =>
  play.accounts.filter(({ servers }) => servers.includes(node));

const accountsInALine = (accounts: Account[]) => (accounts.length > 2 ? 2 : 1);

/** "a1: 92", or "a1: 92 → 179?" while the transaction that changes it is undecided. */
function accountText(
  { balances, cursor }: Player,
  node: number,
  account: Account,
  hasRoom: boolean,
) {
  const { balance, prepared } = balances.findLast(
    (one) => one.event <= cursor.event && one.server === node && one.account === account.name,
  ) ?? { balance: account.opening, prepared: null };
  const promise = prepared === null ? "" : hasRoom ? ` → ${prepared}?` : "?";
  return `${account.name}: ${balance ?? "?"}${promise}`;
}

export function linesOf(player: Player, node: number): Line[] {
  const { part, is_server } = player.model.nodes[node];
  const { status, role } = nodeSummary(player, node);
  const state = status === "up" ? boardWords(player.model, role) : status;
  const clients = player.model.nodes.filter(({ name }) => /^c\d+$/.test(name));
  const isLabelled =
    clients.length <= MAX_LABELLED_CLIENTS && clients.includes(player.model.nodes[node]);
  const lines: Line[] = [
    { kind: "part", text: is_server ? part : isLabelled ? "client" : "" },
    { kind: "state", text: is_server || status !== "not started" ? state : "" },
  ];
  const accounts = accountsOn(player, node);
  const inLine = accountsInALine(accounts);
  for (let i = 0; i < accounts.length; i += inLine) {
    const texts = accounts
      .slice(i, i + inLine)
      .map((account) => accountText(player, node, account, inLine === 1));
    lines.push({ kind: "accounts", text: texts.join(" · ") });
  }
  return lines.filter(({ text }) => text);
}

/** The most lines that any server has in the run. */
export function maxLines(player: Player): number {
  const count = (part: string, node: number) => {
    const accounts = accountsOn(player, node);
    return (part ? 2 : 1) + Math.ceil(accounts.length / accountsInALine(accounts));
  };
  return Math.max(...player.model.nodes.map(({ part }, node) => count(part, node)));
}
