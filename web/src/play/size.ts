// The size of an element, as state.
import { useLayoutEffect, useState } from "preact/hooks";

export interface Size {
  width: number;
  height: number;
}

/** The height is 0 on a narrow screen, where elements grow with their content, unless `isFixed`. */
export function useSize(element: () => Element, isFixed = false): Size {
  const [size, setSize] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const observed = element();
    const measure = () => {
      const width = observed.clientWidth;
      const height = isFixed || !isNarrow() ? observed.clientHeight : 0;
      setSize((old) => (old.width === width && old.height === height ? old : { width, height }));
    };
    const observer = new ResizeObserver(measure);
    observer.observe(observed);
    measure();
    return () => observer.disconnect();
  }, []);
  return size;
}

/** The styles have the same limit. */
export const isNarrow = () => matchMedia("(max-width: 860px)").matches;
