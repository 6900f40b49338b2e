/** Plans what makes a server use its disk. The profile and the items use the same steps, so they see the same calls. */

import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import { WRITE_CUT } from "../../runs/faults/trigger.ts";
import { PAGE_BYTES } from "../../sim/fs/page.ts";
import type { ProfiledDesign } from "../profile/design-profile.ts";
import type { Duration, Fault, WorkloadKind } from "../kit.ts";
import { PROFILED_KEYS } from "../storage-faults/profile.ts";
import {
  chooseMildestCrash,
  getMainWorkload,
  getsLargeValues,
  hasRegisterOperation,
  toleratesOnAll,
} from "./item-plan.ts";
import type { ItemPlan } from "./item-plan.ts";
import type { Timing } from "../definition/plan-builder.ts";

/**
 * A kind of change, which a server may store in its own way. An `overwrite` keeps about the size of the value, so it may
 * happen in place, whereas `grow` doubles the size. A workload stands for its simplest change.
 */
export type Change = "overwrite" | "grow" | "insert" | "delete" | "cas" | WorkloadKind;

/** The writes that bring a server to a compaction. */
export interface Filling {
  readonly writes: number;
  /** The writes go round this many keys. */
  readonly keys: number;
  readonly bytes: number;
}

/** Lists are short, so only a batch of many appends crosses a sector. */
const APPENDS_IN_BATCH = 20;
const OVERWRITE_GROWTH = 24;
const MAX_DOOMED_KEYS = 24;
/** A value of this size crosses the boundary of a page wherever it is stored. */
const OVER_A_PAGE = PAGE_BYTES + 900;
/** A record takes about this many bytes even if its value is tiny. */
const SMALLEST_RECORD = 16;

/** Cuts each write that crosses the boundary of a page, as a full disk or a kill does on Linux. */
export const CUT_BETWEEN_PAGES: Fault = { kind: "short-transfer", perMillion: 1_000_000, followsLinux: true };

export function listChanges(design: ProfiledDesign): Change[] {
  const ofRegisters = (["delete", "cas"] as const).filter((op) => hasRegisterOperation(design, op));
  return ["overwrite", "insert", ...ofRegisters, ...supportedWorkloads(design).slice(1)];
}

/** Whether a change stores a value of the size that {@link prepareChange} is given. */
export function hasValue(change: Change): boolean {
  return change === "overwrite" || change === "grow" || change === "insert" || change === "cas";
}

/** Plans what a change needs before, and returns the function that plans the change itself. */
export function prepareChange(builder: ItemPlan, change: Change, bytes: number): () => void {
  const key = builder.createKey();
  // Two values of the same size differ only in their first bytes, so a mixture of them would not show.
  if (change === "overwrite") builder.write(key, Math.max(0, bytes - OVERWRITE_GROWTH));
  if (change === "grow" || change === "delete") builder.write(key, Math.floor(bytes / 2));
  const isPlain = change === "overwrite" || change === "grow" || change === "insert";
  const workload = isPlain ? getMainWorkload(builder.design) : change;
  return () => {
    if (workload === "delete") return builder.perform({ op: "delete", key });
    if (workload === "cas") {
      builder.lastKey = key;
      return builder.perform({ op: "cas", key, from: null, to: `v${builder.createSerial()}`, bytes });
    }
    if (workload !== "list-append")
      return builder.perform(builder.createChange(key, bytes, workload), undefined, workload);
    const keys = [key, ...Array.from({ length: APPENDS_IN_BATCH - 1 }, () => builder.createKey())];
    const steps = keys.map((each) => ["append", each, builder.createSerial()] as const);
    builder.perform({ op: "txn", steps }, undefined, workload);
  };
}

/** Makes one change of each further workload. Unlike a register, those show a change that a recovery applies twice. */
export function changeOtherWorkloads(builder: ItemPlan): void {
  for (const workload of supportedWorkloads(builder.design).slice(1))
    builder.perform(builder.createChange(builder.createKey(), undefined, workload), undefined, workload);
}

/**
 * Plans writes that end at the next fault, because later ones would overwrite what it has lost.
 *
 * @param wait the pause between two writes, in which a compaction in the background can go on
 * @param doomed keys that are deleted one by one, at equal distances between the writes
 */
export function fill(
  builder: ItemPlan,
  { writes, keys, bytes }: Filling,
  wait: Duration = builder.period,
  doomed: readonly string[] = [],
): void {
  const count = Math.min(keys, writes);
  const names =
    keys > PROFILED_KEYS ? Array.from({ length: count }, () => builder.createKey()) : builder.reuseKeys(count);
  const distance = Math.ceil(writes / (doomed.length + 1));
  builder.write(names[0], bytes);
  for (let place = 1; place < writes; place++) {
    const operation = builder.createChange(names[place % names.length] as string, bytes);
    builder.addStep({ wait, untilFault: true, operation });
    const key = place % distance === 0 ? doomed[place / distance - 1] : undefined;
    if (key !== undefined) builder.addStep({ wait, untilFault: true, operation: { op: "delete", key } });
  }
  builder.now += (writes + doomed.length) * (wait + builder.period);
}

/**
 * Writes the keys that {@link fill} will delete. Whenever a compaction begins, one of them then has its value in an old
 * file and its deletion in a new one, which the compaction must drop together.
 */
export function writeDoomedKeys(builder: ItemPlan, { writes }: Filling): string[] {
  const count = hasRegisterOperation(builder.design, "delete") ? Math.min(MAX_DOOMED_KEYS, Math.floor(writes / 4)) : 0;
  return Array.from({ length: count }, () => builder.write(undefined, SMALLEST_RECORD));
}

/**
 * Returns the writes to new keys that fill more than a page together. One is enough for most servers.
 *
 * @param valueBytes the largest size of a value that the server takes
 */
export function choosePageFilling(design: ProfiledDesign, valueBytes: number): Filling {
  const bytes = getsLargeValues(design) ? valueBytes : SMALLEST_RECORD;
  return { writes: Math.floor(PAGE_BYTES / bytes) + 1, keys: Infinity, bytes };
}

/** The process is killed in the first write that crosses the boundary of a page, if one comes in time. */
export function killBetweenPages(builder: ItemPlan, within: Duration, timing: Timing = {}): void {
  builder.injectIntoStores(CUT_BETWEEN_PAGES, within, timing);
  builder.crash({ kind: "kill" }, { ...timing, afterPrevious: true, trigger: { step: WRITE_CUT, nth: 1 } });
}

/** The process dies after its next write, before it can write the rest that `cut` may have left. */
export function tearWrite(builder: ItemPlan, cut: Fault, timing: Timing): void {
  const trigger = { step: { call: "pwrite", edge: "ends" }, nth: 1 } as const;
  builder.injectIntoStores(cut, builder.period, timing);
  builder.crash({ kind: "kill" }, { ...timing, afterPrevious: true, trigger });
}

/** Kills the nodes between a write and its sync if possible, and reads what their recovery has made of that write. */
export function killBeforeSync(builder: ItemPlan): void {
  if (!writesEachChange(builder)) return builder.restart();
  builder.crash({ kind: "kill" }, { trigger: { step: { call: "pwrite", edge: "ends" }, nth: 1 } });
  const key = builder.write();
  builder.awaitRecovery();
  builder.perform(builder.createRead(key));
}

function writesEachChange({ speeds: { storage } }: ItemPlan): boolean {
  return storage.working.some(({ call, count }) => call === "pwrite" && 2 * count >= storage.writes);
}

/**
 * Crashes the nodes in the middle of a write if possible, so that their recovery has something to repair.
 *
 * @param addFaults adds the faults that wait for this crash
 */
export function crashInWrite(builder: ItemPlan, addFaults?: () => void): void {
  const { design } = builder;
  if (writesEachChange(builder) && toleratesOnAll(design, "short-transfer") && toleratesOnAll(design, "kill")) {
    tearWrite(builder, CUT_BETWEEN_PAGES, { trigger: { step: { call: "pwrite", edge: "begins" }, nth: 1 } });
    addFaults?.();
    builder.write(builder.createKey(), getsLargeValues(design) ? OVER_A_PAGE : undefined);
    // A server may refuse so large a value without a write, and the kill must still come.
    builder.addStep({ wait: 0, untilFault: true, operation: builder.createChange(builder.createKey()) });
    return;
  }
  const crash = chooseMildestCrash(design);
  if (crash !== undefined) builder.crash(crash);
  addFaults?.();
}
