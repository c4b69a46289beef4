// The puzzles that follow a tour or a puzzle.
import type { ComponentChildren } from "preact";
import type { Player } from "./player";

interface PuzzleLinkProps {
  player: Player;
  name: string;
  children: ComponentChildren;
}

/** The static site has an address for each puzzle. The server of `play` changes its run instead. */
export function PuzzleLink({ player, name, children }: PuzzleLinkProps) {
  return player.isOnSite ? (
    <a class="puzzle-link" href={`?puzzle=${encodeURIComponent(name)}`}>
      {children}
    </a>
  ) : (
    <button class="puzzle-link" onClick={() => player.openPuzzle(name)}>
      {children}
    </button>
  );
}
