import { isDown } from "../clues.ts";
import { lineagesOf } from "../lineage.ts";
import type { ToldRun } from "../told-run.ts";
import { heldBackRead, heldBackWrite } from "./held-back.ts";
import { keptTable } from "./kept-table.ts";
import { keptInCompaction, keptInMove, keptThrough } from "./kept-write.ts";
import { isOutage, type Protection } from "./protection.ts";

/**
 * Finds the moment at which the data of a safe run came closest to harm. The searches know no design and no scenario. They
 * come in the order of the danger: a node with an acknowledged write goes down, a node that was down or cut off is asked, a
 * key moves, a table is replaced under a reader, a node that merely lags is asked, the table with a write is
 * replaced, any other fault strikes.
 *
 * @returns undefined if the trace proves no such moment
 */
export function followProtection(told: ToldRun): Protection | undefined {
  const run = { ...told, lineageOf: lineagesOf(told) };
  const ofNodes = run.trace.records.filter(({ host }) => run.machines.nodes.includes(host));
  const outages = ofNodes.filter(isOutage);
  const faults = ofNodes.filter(({ data }) => data.kind === "fault-began" && data["fault"] !== "operator");
  return (
    keptThrough(run, outages.filter(isDown)) ??
    heldBackRead(run, outages) ??
    heldBackWrite(run, outages) ??
    keptThrough(run, outages) ??
    keptInMove(run) ??
    keptTable(run) ??
    heldBackRead(run) ??
    keptInCompaction(run) ??
    keptThrough(run, faults)
  );
}
