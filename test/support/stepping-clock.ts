import { onTestFinished, vi } from "vitest";

/**
 * Until the test ends, `performance.now()` advances only by being read, so the machine's speed does not matter.
 *
 * @param step in milliseconds
 */
export function useSteppingClock(step: number, onRead: () => void = () => undefined): void {
  let now = performance.now();
  const clock = vi.spyOn(performance, "now").mockImplementation(() => {
    onRead();
    return (now += step);
  });
  onTestFinished(() => clock.mockRestore());
}
