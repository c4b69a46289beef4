// The keys of the Play view. A control declares its own key with `shortcut`.
import { handleKey } from "../keys";
import type { Session } from "../session";
import type { Player } from "./player";

export const PLAY_KEY_HELP = [
  ["k", "run or pause; Space does the same outside a button"],
  ["← →", "step back and forward"],
  ["Home End", "rewind to the start; skip to the result"],
  ["− +", "slower, faster"],
  ["g", "type a time to go to"],
  ["n m", "select the next node; the next message of the list"],
  ["x z i", "crash or restart, pause or resume, isolate or heal the node"],
  ["r o", "send the server a request; make its timer fire"],
  ["x z", "drop or delay the message"],
  ["p", "cut the links between two groups"],
  ["u", "undo the last action"],
  ["h", "show the next hint of a puzzle"],
  ["Tab Enter Esc", "go to any control, use it, leave it"],
  ["1 … 6", "choose a view"],
  ["t", "light or dark"],
  ["?", "this list"],
];

/** The attributes of a control that `key` operates. */
export const shortcut = (key: string, title: string) => ({
  "aria-keyshortcuts": key,
  title: `${title} (${key})`,
});

function operate(control: HTMLElement | null): boolean {
  if (control instanceof HTMLInputElement) control.focus();
  else control?.click();
  return control !== null;
}

function selectNext(selector: string) {
  const all = [...document.querySelectorAll<HTMLElement | SVGElement>(selector)];
  const next = all[(all.findIndex((one) => one.ariaPressed === "true") + 1) % all.length];
  next?.focus();
  next?.dispatchEvent(new MouseEvent("click"));
}

/** Returns false if the key means nothing here. */
export function handlePlayKey(
  player: Player,
  session: Session,
  { key, target }: KeyboardEvent,
): boolean {
  if (/^\d$/.test(key)) return handleKey(session, key);
  if (key === " " && (target as Element).matches("button, summary")) return false;
  if (key === "n") selectNext(".stage-node");
  else if (key === "m") selectNext(".message-list button");
  else if (key === "-") player.setSpeed(player.speed - 1);
  else if (key === "+" || key === "=") player.setSpeed(player.speed + 1);
  else {
    const name = key === " " ? "k" : CSS.escape(key);
    return operate(document.querySelector(`[aria-keyshortcuts="${name}"]`));
  }
  return true;
}
