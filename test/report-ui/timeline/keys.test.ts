import { expect, test } from "vitest";
import { signal } from "@preact/signals";
import { onKey } from "../../../report-ui/timeline/keys.ts";
import type { RunView } from "../../../report-ui/timeline/run-view.ts";

test("Escape clears the selection, and without one is left to the page", () => {
  const selected = signal<number | undefined>(3);
  const view = { selected, clear: () => (selected.value = undefined) } as unknown as RunView;
  const press = (): boolean => {
    let taken = false;
    onKey({ key: "Escape", preventDefault: () => (taken = true) } as unknown as KeyboardEvent, view);
    return taken;
  };
  expect(press()).toBe(true);
  expect(selected.value).toBeUndefined();
  expect(press()).toBe(false);
});
