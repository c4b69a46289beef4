// The picture of the system's state, scaled so that all of it is in view.
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { Picture } from "../pictures/picture";
import type { Player } from "./player";
import { useSize } from "./size";

const MIN_ZOOM = 0.7;
const ZOOM_STEP = 0.05;

const overflows = (box: HTMLElement) =>
  box.scrollHeight > box.clientHeight + 1 ||
  [...box.querySelectorAll(".picture-body")].some((one) => one.scrollWidth > one.clientWidth + 1);

/** The scale only shrinks until its room changes, so that a running picture does not pulse. */
export function FittedPicture({ player, maxZoom = 1 }: { player: Player; maxZoom?: number }) {
  const { model, cursor } = player;
  const box = useRef<HTMLElement>(null);
  const { width, height } = useSize(() => box.current!.parentElement!);
  const scale = useMemo(() => ({ zoom: maxZoom }), [width, height]);
  // Most frames only move messages, and leave the picture unchanged.
  const picture = useMemo(
    () => <Picture session={{ model, place: cursor }} />,
    [model, cursor.event, scale],
  );
  useLayoutEffect(() => {
    const { style } = box.current!.firstElementChild as HTMLElement;
    style.zoom = `${scale.zoom}`;
    while (scale.zoom > MIN_ZOOM + ZOOM_STEP / 2 && overflows(box.current!))
      style.zoom = `${(scale.zoom -= ZOOM_STEP)}`;
  }, [picture]);
  return (
    <section ref={box} class="play-picture" aria-label="State of the system" tabIndex={0}>
      {picture}
    </section>
  );
}
