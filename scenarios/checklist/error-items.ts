/** The items in which each kind of disk call fails or is cut short, before more writes and a restart. */

import { meetsDroppedPages } from "../../runs/faults/dropped-pages.ts";
import { needOfFault } from "../../runs/faults/needs.ts";
import { meetsPosixTransfers } from "../../runs/plans/linux-transfers.ts";
import { INJECTED_ERRORS, type DiskCall } from "../../sim/fs/disk-fault.ts";
import type { Duration, Fault } from "../kit.ts";
import { PARTIAL_WRITES } from "../storage-faults/faults.ts";
import { choosePageFilling, CUT_BETWEEN_PAGES, fill, hasValue, killBetweenPages, tearWrite } from "./activities.ts";
import type { Filling } from "./activities.ts";
import { isSameFile, type CallPoint } from "./call-points.ts";
import { chooseHardestCrash, getsLargeValues, toleratesOnAll, type ItemPlan } from "./item-plan.ts";
import type { Timing } from "../definition/plan-builder.ts";
import { aimAt, describeAim, enterPhase, worsen, writeAndRestart, type Item, type DiskSubject } from "./item.ts";
import type { Phase } from "./phases.ts";

/** A call of a phase. */
interface Aim {
  readonly phase: Phase;
  readonly point: CallPoint;
}

/**
 * What follows an error. Each shows what the other hides.
 *
 * - `read`: a client reads, and the nodes crash before a later write or sync repairs what the server has ignored.
 * - `writes`: more writes follow, which a server may put behind a half-written record.
 */
type Sequel = "read" | "writes";

/** Adds the faults that kill a process in the middle of a write. */
type Tear = (builder: ItemPlan, timing: Timing) => void;

const ONCE = { perMillion: 1_000_000, times: 1 } as const;
/** An error lasts for this many operations, so that a full disk refuses the next writes too. */
const PERIODS = 4;
/** An error of these calls leaves data unwritten or unread. Most other errors end the work at hand. */
const TRANSFERS: ReadonlySet<DiskCall> = new Set(["pwrite", "pread", "fsync"]);
const RANK_OF_PHASE: Readonly<Record<Phase["kind"], Item["rank"]>> = {
  write: 0,
  action: 2,
  compaction: 1,
  recovery: 1,
  timer: 1,
  stop: 2,
  "first-start": 3,
};

function listAims({ phases }: DiskSubject, isAffected: (point: CallPoint) => boolean): Aim[] {
  return phases.flatMap((phase) =>
    phase.points.filter((point) => isAffected(point) && !isCovered(phase, point)).map((point) => ({ phase, point })),
  );
}

/**
 * A first start has no data that a failed read could lose, and nothing relies on the closing of a file there. An action
 * repeats its calls for each of its batches.
 */
function isCovered({ kind }: Phase, point: CallPoint): boolean {
  if (kind === "first-start" || kind === "action") return !point.isChange || point.isRepeat;
  return point.kind.call === "close" && (point.isRepeat || point.isOnFolder || kind === "recovery");
}

function rankAim({ phase, point }: Aim): Item["rank"] {
  const { call } = point.kind;
  if (call === "close") return 3;
  // A recovery that takes an error for a missing file starts without its data.
  const isVital = TRANSFERS.has(call) || (phase.kind === "recovery" && !point.isChange && !point.isOnFolder);
  const isRewrite = phase.kind === "recovery" && point.isChange;
  return worsen(RANK_OF_PHASE[phase.kind], Number(!isVital || isRewrite) + Number(point.isRepeat));
}

/** Disk errors need an unbounded plan, in which a crash beyond the fault model would hit too, and excuse any loss. */
function allowsErrors({ design }: DiskSubject): boolean {
  const crash = chooseHardestCrash(design);
  return crash !== undefined && toleratesOnAll(design, crash.kind);
}

export function listFullDiskItems(subject: DiskSubject): Item[] {
  if (!allowsErrors(subject)) return [];
  const needsSpace = ({ kind: { call }, isChange }: CallPoint): boolean =>
    isChange && call !== "fsync" && INJECTED_ERRORS[call].includes("ENOSPC");
  // A full disk refuses only new pages, which a large value or a new file needs. With copy-on-write, it can refuse any call.
  const refusal: Fault = { kind: "disk-error", code: "ENOSPC", when: "before", ...ONCE };
  const needsPage = ({ phase, point: { kind } }: Aim): boolean =>
    kind.call === "pwrite" &&
    (phase.kind === "write"
      ? getsLargeValues(subject.design)
      : phase.points.some((other) => other.kind.call === "open" && isSameFile(other.kind, kind)));
  return listAims(subject, needsSpace).flatMap((aim) => {
    const refused = createItem(subject, aim, refusal);
    if (!needsPage(aim) || aim.point.isRepeat) return [refused];
    const filled = createItem(subject, aim, { kind: "disk-full" });
    // A server may have reserved its pages, or compress its values.
    return aim.phase.kind === "write" ? [filled, { ...refused, rank: worsen(refused.rank, 2) }] : [filled];
  });
}

export function listIoErrorItems(subject: DiskSubject): Item[] {
  if (!allowsErrors(subject)) return [];
  const canFail = ({ kind: { call } }: CallPoint): boolean =>
    call !== "fsync" && call !== "statfs" && INJECTED_ERRORS[call].includes("EIO");
  const error: Fault = { kind: "disk-error", code: "EIO", when: "before", ...ONCE };
  return listAims(subject, canFail).map((aim) => createItem(subject, aim, error));
}

export function listFailedSyncItems(subject: DiskSubject): Item[] {
  const { design } = subject;
  if (!allowsErrors(subject)) return [];
  const dropsPages = meetsDroppedPages(design) || toleratesOnAll(design, "sync-failure");
  return listAims(subject, ({ kind }) => kind.call === "fsync").flatMap((aim) => {
    const keeping = createItem(subject, aim, { kind: "sync-failure", mode: "stays-dirty", ...ONCE });
    if (!dropsPages || aim.point.isOnFolder) return [keeping];
    // Linux may keep the pages in its cache for the next process, or evict them.
    const dropping = (meetsDroppedPages(design) ? [true, false] : [true]).map((keepsPages) =>
      createItem(subject, aim, { kind: "sync-failure", mode: "marked-clean", keepsPages, ...ONCE }),
    );
    // Dropped pages excuse a server that does not start again, which only the other mode shows.
    return aim.phase.kind === "write" ? [...dropping, { ...keeping, rank: worsen(keeping.rank, 2) }] : dropping;
  });
}

export function listShortWriteItems(subject: DiskSubject): Item[] {
  const { design } = subject;
  if (!toleratesOnAll(design, "short-transfer") || chooseHardestCrash(design) === undefined) return [];
  return [...listCutsBetweenPages(subject), ...(meetsPosixTransfers(design) ? listCutsAtAnyByte(subject) : [])];
}

/** Linux cuts only a write that crosses the boundary of a page, so each of these items brings such a write about. */
function listCutsBetweenPages(subject: DiskSubject): Item[] {
  const filling = choosePageFilling(subject.design, subject.valueBytes);
  // A kill does not cut what a machine sends to a shared disk.
  const canKill = toleratesOnAll(subject.design, "kill") && subject.storage.isShared !== true;
  const writes = listAims(subject, ({ kind }) => kind.call === "pwrite");
  const ofLargeValues = writes.filter(
    ({ phase }) => filling.writes === 1 && phase.kind === "write" && hasValue(phase.change),
  );
  const hasOnlySmallRecords = ofLargeValues.length === 0 && writes.some(({ phase }) => phase.kind === "write");
  // No client can enlarge the files of a first start.
  const ofStoredData = writes.filter(({ phase }) => phase.kind !== "write" && phase.kind !== "first-start");
  const kill: Tear = (builder, timing) => killBetweenPages(builder, PERIODS * builder.period, timing);
  const listFor = (aim: Aim): Item[] => [
    // The fault also cuts the calls that follow, up to the last.
    ...(aim.point.isRepeat ? [] : [createItem(subject, aim, CUT_BETWEEN_PAGES)]),
    ...(canKill ? [createTornWrite(subject, aim, kill)] : []),
  ];
  const fillFirst = (item: Item): Item => ({
    ...item,
    rank: getsLargeValues(subject.design) ? item.rank : 4,
    plan(builder) {
      fill(builder, filling);
      item.plan(builder);
    },
  });
  return [
    ...ofLargeValues.flatMap(listFor),
    ...(hasOnlySmallRecords ? listCutsOfSmallRecords(filling, canKill) : []),
    ...ofStoredData.flatMap(listFor).map(fillFirst),
  ];
}

/** Nobody knows which of many small records crosses the boundary, so the fault lasts for all of them. */
function listCutsOfSmallRecords(filling: Filling, canKill: boolean): Item[] {
  const planWith = (builder: ItemPlan, addFaults: (lasts: Duration) => void): void => {
    builder.writeOldData();
    addFaults((2 * filling.writes + 1) * builder.period);
    // The writes end at the next fault, which must not be the short transfer itself.
    builder.now += builder.period;
    fill(builder, filling);
    builder.awaitRecovery();
    writeAndRestart(builder);
  };
  const shortCount: Item = {
    rank: 0,
    needs: needOfFault(CUT_BETWEEN_PAGES),
    plan: (builder) => planWith(builder, (lasts) => builder.injectIntoStores(CUT_BETWEEN_PAGES, lasts)),
  };
  const kill: Item = { rank: 1, plan: (builder) => planWith(builder, (lasts) => killBetweenPages(builder, lasts)) };
  return canKill ? [shortCount, kill] : [shortCount];
}

function listCutsAtAnyByte(subject: DiskSubject): Item[] {
  const isTransfer = ({ kind: { call } }: CallPoint): boolean => call === "pwrite" || call === "pread";
  const tear: Tear = (builder, timing) => tearWrite(builder, PARTIAL_WRITES, timing);
  return listAims(subject, isTransfer)
    .flatMap((aim) => [
      ...(aim.point.isRepeat ? [] : [createItem(subject, aim, PARTIAL_WRITES)]),
      ...(aim.point.isChange && toleratesOnAll(subject.design, "kill") ? [createTornWrite(subject, aim, tear)] : []),
    ])
    .map((item) => ({ ...item, needs: "strict-posix" }));
}

function createItem(subject: DiskSubject, aim: Aim, fault: Fault): Item {
  const { phase, point } = aim;
  const sequels: Sequel[] =
    phase.kind === "write" ? ["read", "writes"] : [point.kind.call === "fsync" ? "read" : "writes"];
  return {
    rank: rankAim(aim),
    needs: needOfFault(fault),
    aim: describeAim(phase, point, fault.kind),
    plan(builder) {
      builder.unbounded =
        fault.kind !== "short-transfer" && !(fault.kind === "sync-failure" && fault.mode === "marked-clean");
      const addError = (due: Timing): void =>
        builder.injectIntoStores(fault, PERIODS * builder.period, aimAt(builder, point, "begins", due));
      for (const sequel of sequels) {
        enterPhase(builder, subject, phase, addError, point);
        if (sequel === "read") readAfterError(builder);
        else writeAfterError(builder);
        // What a failed sync has left is still in the cache, where it would survive a kill.
        if (fault.kind === "sync-failure") builder.losePower();
        else builder.restart();
      }
    },
  };
}

/** A server that has refused the write may still show its value, at once or after it has stopped and recovered. */
function readAfterError(builder: ItemPlan): void {
  const read = builder.createRead(builder.lastKey === "" ? builder.createKey() : builder.lastKey);
  builder.perform(read);
  builder.now += PERIODS * builder.period;
  builder.awaitRecovery();
  builder.perform(read);
}

function writeAfterError(builder: ItemPlan): void {
  for (let left = 2; left > 0; left--)
    builder.addStep({ wait: 0, operation: builder.createChange(builder.createKey()) });
  builder.now += PERIODS * builder.period;
  builder.awaitRecovery();
  builder.write();
  builder.write();
}

function createTornWrite(subject: DiskSubject, aim: Aim, tear: Tear): Item {
  const { phase, point } = aim;
  return {
    rank: worsen(rankAim(aim), Number(phase.kind !== "first-start")),
    aim: describeAim(phase, point, "kill"),
    plan(builder) {
      enterPhase(builder, subject, phase, (due) => tear(builder, aimAt(builder, point, "begins", due)), point);
      builder.awaitRecovery();
      writeAndRestart(builder);
    },
  };
}
