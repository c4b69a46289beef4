// The short words of reports, as a lecturer would write them on a board. The other views and the
// command keep the short words, which must fit into the columns of a diagram.
import type { Model } from "../model/model";

/** The user's third request writes a value such as "r3.17". That becomes v3. */
export const boardValues = (text: string) => text.replace(/"?\br(\d+)\.\d+\b"?/g, "v$1");

const REPLACEMENTS: [RegExp, string][] = [
  [/\bLEADER t(\d+)/, "leader, term $1"],
  [/\b(follower|candidate|of) t(\d+)/g, "$1 term $2"],
  [/\b(follower|candidate) term/, "$1, term"],
  [/^t(\d+) has (\d+), round \d+/, "has the log up to entry $2, term $1"],
  [/^t(\d+) heartbeat, round \d+/, "heartbeat, term $1"],
  [/^(RequestVoteResponse )?t(\d+) /, "$1term $2, "],
  [/^t(\d+)$/, "term $1"],
];

/** A program's own words stay as they are. */
export function boardWords({ data }: Model, text: string): string {
  if (data.runs_programs) return text;
  return REPLACEMENTS.reduce((words, [from, to]) => words.replace(from, to), boardValues(text));
}
