/**
 * Replaces a fault that hits messages at a rate, such as "drop 10%", with one fault for each message that it hit in a run. A failure needs
 * few of these faults, so shrinking can then remove them one by one, and a story can name the messages that remain.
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
