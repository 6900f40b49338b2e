import { useLayoutEffect } from "preact/hooks";

/** The keys that presenters' clickers send, and the way each goes. */
const WAYS: Readonly<Record<string, 1 | -1>> = {
  PageDown: 1,
  ArrowRight: 1,
  ArrowDown: 1,
  " ": 1,
  PageUp: -1,
  ArrowLeft: -1,
  ArrowUp: -1,
};

/** Steps with a clicker or the keyboard, wherever the focus is, unless the key means something else there. */
export function useClicker(step: (by: 1 | -1) => void, fits: () => boolean): void {
  useLayoutEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      const { key, target } = event;
      const way = WAYS[key];
      if (way === undefined || event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
      const isIn = (selector: string): boolean => target instanceof Element && target.closest(selector) !== null;
      if (key === " " && isIn("button, summary, input")) return;
      if (key.startsWith("Arrow") && isIn("input, select, [role=region]")) return;
      // In a small window, the keyboard must still be able to scroll.
      if ((key === "ArrowDown" || key === "ArrowUp") && !fits()) return;
      event.preventDefault();
      step(key === " " && event.shiftKey ? -1 : way);
    };
    addEventListener("keydown", onKeyDown);
    return () => removeEventListener("keydown", onKeyDown);
  });
}
