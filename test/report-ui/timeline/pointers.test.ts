import { signal } from "@preact/signals";
import { expect, test } from "vitest";
import { followPointers } from "../../../report-ui/timeline/pointers.ts";
import type { RunView } from "../../../report-ui/timeline/run-view.ts";

test("a button that is released outside of the timeline no longer moves it", () => {
  const surface = Object.assign(new EventTarget(), {
    getBoundingClientRect: () => ({ left: 0, top: 0, width: 100 }),
    setPointerCapture: () => undefined,
  }) as unknown as HTMLElement;
  const panned: number[] = [];
  const view = { range: signal({ from: 0, to: 1 }), pan: (share: number) => panned.push(share) } as unknown as RunView;
  const stop = followPointers(surface, view, { width: 100, hover: () => undefined, choose: () => undefined });
  const point = (name: string, clientX: number, buttons: number): void =>
    void surface.dispatchEvent(
      Object.assign(new Event(name), { pointerId: 1, pointerType: "mouse", button: 0, buttons, clientX, clientY: 5 }),
    );
  point("pointerdown", 50, 1);
  point("pointermove", 40, 1);
  expect(panned).toEqual([0.1]);
  point("pointerup", 40, 0);
  point("pointerdown", 1, 1);
  point("pointermove", 50, 0);
  expect(panned).toEqual([0.1]);
  stop();
});
