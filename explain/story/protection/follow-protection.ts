import { isDown, isTakeover } from "../events.ts";
import { stillLeads } from "../leaders.ts";
import { lineagesOf, replicaOf } from "../lineage.ts";
import type { ToldRun } from "../told-run.ts";
import { heldBackRead, heldBackWrite } from "./held-back.ts";
import { keptTable } from "./kept-table.ts";
import { keptInCatchUp, keptInCompaction, keptInMove, keptThrough } from "./kept-write.ts";
import { isOutage, type Protection } from "./protection.ts";

/**
 * Finds the moments at which the data of a safe run came closest to harm. The searches know no design and no scenario. They
 * come in the order of the danger: a node with an acknowledged write goes down; a leader, or else another node, is asked
 * although it was down or cut off; a replica catches up; a key moves; a table is replaced; a node that merely lags is asked; any other fault strikes.
 */
export function* followProtection(base: ToldRun): Generator<Protection> {
  const run = { ...base, lineageOf: lineagesOf(base) };
  const ofNodes = run.trace.records.filter(({ host }) => run.machines.nodes.includes(host));
  const outages = ofNodes.filter(isOutage);
  const takeovers = ofNodes.filter(isTakeover);
  const ofLeaders = outages.filter(({ host, time }) =>
    takeovers.some((each) => each.host === host && stillLeads(run, replicaOf(each), time - 1)),
  );
  const faults = ofNodes.filter(({ data }) => data.kind === "fault-began" && data.fault !== "operator");
  const searches = [
    () => keptThrough(run, outages.filter(isDown)),
    () => heldBackRead(run, ofLeaders),
    () => heldBackWrite(run, ofLeaders),
    () => heldBackRead(run, outages),
    () => keptThrough(run, outages),
    () => keptInCatchUp(run, outages),
    () => keptInMove(run),
    () => keptTable(run),
    () => keptInCompaction(run),
    () => heldBackRead(run),
    () => keptThrough(run, faults),
  ];
  for (const search of searches) {
    const found = search();
    if (found !== undefined) yield found;
  }
}
