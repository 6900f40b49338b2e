import { formatMoment } from "../../messages/format.ts";
import type { RecentEvent } from "../../sim/recent-events.ts";
import type { Terminal } from "../../terminal/terminal.ts";

/** Prints the last events of a failed run, one per line. */
export function printLastEvents(terminal: Terminal, events: readonly RecentEvent[]): void {
  if (events.length === 0) return;
  terminal.write(`  ${terminal.say("run-last-events")}\n`);
  for (const { event, time, host, task, kind } of events) {
    const who = host === "" ? "world" : `${host} (${task})`;
    terminal.write(
      terminal.dim(`  ${String(event).padStart(10)}  ${formatMoment(time).padStart(12)}  ${kind}, ${who}\n`),
    );
  }
}
