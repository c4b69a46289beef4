// The data in the page of the static site. tools/wasm/write_site.mjs makes it.

export interface System {
  /** Its folder of scenarios, as in "raft". */
  name: string;
  scenarios: { name: string; description: string }[];
  /** `file` is a reproducer in which the bug shows. */
  bugs: { name: string; wrong: string; file?: string }[];
}

export interface ListedPuzzle {
  name: string;
  title: string;
  scenario: string;
  warm_up: boolean;
}

export interface ListedTour {
  /** That of its file. A system's own tour has the system's name. */
  name: string;
  title: string;
}

export interface SiteData {
  kind: "site";
  title: string;
  /** The version of Seedbed, and the revision of its source. */
  version: string;
  revision: string;
  /** The address of the manual, relative to the page; empty if it has none. */
  manual: string;
  systems: System[];
  puzzles: ListedPuzzle[];
  tours: ListedTour[];
}
