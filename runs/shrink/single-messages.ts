/**
 * A fault with rates hits many messages, of which a failure needs few. Once each of those messages has a fault of
 * its own, shrinking can leave them out one by one, and a story can name those that remain.
 */

import type { PlannedFault } from "../faults/fault.ts";
import type { RunReport } from "../run.ts";

/** With more, the shrinking would spend all its tries on them. */
const MAX_MESSAGES = 1_000;

/**
 * Returns faults under which a run goes as it did, with one for each message that was hit at a rate. Returns
 * undefined if the run had no such rates, or too many such messages.
 */
export function itemizeFaults({ faults, faultsFrom = 0, time }: RunReport): PlannedFault[] | undefined {
  if (!faults.some(({ planned }) => isByRates(planned))) return undefined;
  const itemized = faults.flatMap(({ planned, injection }): PlannedFault[] => {
    if (!isByRates(planned)) return [planned];
    const isFromStart = planned.fromStart === true;
    return (injection?.messages ?? []).map(({ message, since, only }) => ({
      at: since - (isFromStart ? 0 : faultsFrom),
      ...(isFromStart && { fromStart: true }),
      lasts: Math.min(injection?.to ?? time, time) - since,
      duringWrite: false,
      on: planned.on,
      fault: { kind: "unreliable-messages", message, only },
    }));
  });
  return itemized.length - faults.length > MAX_MESSAGES ? undefined : itemized;
}

function isByRates({ fault }: PlannedFault): boolean {
  return fault.kind === "unreliable-messages" && fault.only === undefined && fault.reply === undefined;
}
