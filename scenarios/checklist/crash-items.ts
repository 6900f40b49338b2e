/** The items in which the power fails, or a process is killed, at each kind of disk call of a phase. */

import type { DiskCall } from "../../sim/fs/disk-fault.ts";
import type { KeptPart } from "../../sim/fs/power-loss/kept-part.ts";
import type { CallStep } from "../../runs/faults/trigger.ts";
import { fill, type Filling } from "./activities.ts";
import type { CallPoint } from "./call-points.ts";
import type { ItemPlan } from "./item-plan.ts";
import type { Timing } from "../definition/plan-builder.ts";
import {
  aimAt,
  chooseStrictestNeed,
  countRounds,
  describeAim,
  enterPhase,
  withReserve,
  worsen,
  writeAndRestart,
  type Item,
  type DiskSubject,
} from "./item.ts";
import type { Phase } from "./phases.ts";

/** A power loss at one edge of a call. */
type Loss = readonly [edge: CallStep["edge"], keeps: KeptPart];

const NAMING: ReadonlySet<DiskCall> = new Set(["rename", "link", "unlink"]);
/** A kill after these calls leaves a file empty, incomplete or missing. */
const DESTRUCTIVE: ReadonlySet<DiskCall> = new Set(["open", "ftruncate", "rename", "unlink"]);

/** Just before a sync, the most is at stake. Just after it, the file is ahead of everything that is not synced. */
const AT_FILE_SYNC: readonly Loss[] = [
  ["begins", "all-but-last-sector"],
  ["begins", "first-page"],
  ["ends", "nothing"],
  ["begins", "garbage"],
  ["begins", "all-but-first-sector"],
  ["begins", "sizes"],
];
/** The name may reach the disk before the data, or before an earlier name. */
const AT_NAMING: readonly Loss[] = [
  ["ends", "names"],
  ["ends", "last-name"],
];
/** The other phases mostly write new files, for which fewer outcomes differ. */
const MAX_LOSSES_OUTSIDE_WRITES = 4;

export function listCrashItems(subject: DiskSubject, kind: Phase["kind"]): Item[] {
  const { within } = subject.design.faultModel;
  return subject.phases
    .filter((phase) => phase.kind === kind)
    .flatMap((phase) =>
      phase.points
        .filter(({ isChange }) => isChange)
        .flatMap((point) => [
          ...(within.has("power-loss") ? listPowerLosses(subject, phase, point) : []),
          ...(within.has("power-loss") ? listLossesInGrowth(subject, phase, point) : []),
          ...(within.has("kill") ? [createKill(subject, phase, point)] : []),
          ...(within.has("kill") && within.has("power-loss") ? listLossesAfterKill(subject, phase, point) : []),
        ]),
    );
}

function chooseLosses(phase: Phase, { kind: { call }, isOnFolder }: CallPoint): [Item["rank"], readonly Loss[]] {
  if (NAMING.has(call)) return [1, AT_NAMING];
  if (call !== "fsync") return [3, [["ends", "sizes"]]];
  if (isOnFolder) return [2, [["ends", "nothing"]]];
  return [1, phase.kind === "write" ? AT_FILE_SYNC : AT_FILE_SYNC.slice(0, MAX_LOSSES_OUTSIDE_WRITES)];
}

function listPowerLosses(subject: DiskSubject, phase: Phase, point: CallPoint): Item[] {
  const [best, losses] = chooseLosses(phase, point);
  // The names of files reach the disk of ext4 in their order, so the two losses at a new name need different disks.
  const size = NAMING.has(point.kind.call) ? 1 : countRounds(phase);
  return Array.from({ length: Math.ceil(losses.length / size) }, (_, part): Item => {
    const isLater = part * size >= 2 || phase.kind === "recovery" || (point.isRepeat && phase.kind !== "write");
    const chosen = losses.slice(part * size, (part + 1) * size);
    return {
      rank: worsen(best, Number(isLater)),
      needs: chosen.some(([, keeps]) => keeps === "last-name") ? chooseStrictestNeed(subject) : "power-loss",
      aim: describeAim(phase, point, "power-loss"),
      plan(builder) {
        for (const [edge, keeps] of chosen) {
          enterPhase(
            builder,
            subject,
            phase,
            (due) => builder.crash({ kind: "power-loss", keeps }, aimAt(builder, point, edge, due)),
            point,
          );
          builder.awaitRecovery();
        }
        writeAndRestart(builder);
      },
    };
  });
}

/** A value that outgrows its place may make the same calls as any other, and still free that place too early. */
function listLossesInGrowth(subject: DiskSubject, phase: Phase, point: CallPoint): Item[] {
  if (phase.kind !== "write" || phase.change !== "overwrite" || point.kind.call !== "fsync") return [];
  return listPowerLosses(subject, { ...phase, change: "grow" }, point).map((item) => ({ ...item, rank: 2 }));
}

function createKill(subject: DiskSubject, phase: Phase, point: CallPoint): Item {
  const { call } = point.kind;
  const best = DESTRUCTIVE.has(call) || (call === "pwrite" && phase.kind === "write") ? 1 : 2;
  const endsStepOfAction = phase.kind === "action" && (call === "fsync" || NAMING.has(call));
  return {
    // A sync changes nothing that a kill leaves.
    rank: endsStepOfAction ? 0 : call === "fsync" ? 3 : worsen(best, Number(point.isRepeat)),
    aim: describeAim(phase, point, "kill"),
    plan(builder) {
      killAfterCall(builder, subject, phase, point);
      writeAndRestart(builder);
      if (phase.kind === "compaction" && call !== "fsync" && countRounds(phase) > 1)
        compactAgain(builder, phase.filling);
    },
  };
}

/** A kill leaves unsynced data in the cache. A recovery that serves it without a sync shows what it can still lose. */
function listLossesAfterKill(subject: DiskSubject, phase: Phase, point: CallPoint): Item[] {
  if (phase.kind !== "write" || point.kind.call === "fsync") return [];
  const plan = (builder: ItemPlan): void => {
    killAfterCall(builder, subject, phase, point);
    builder.perform(builder.createRead(builder.lastKey));
    builder.losePower();
  };
  return [{ rank: worsen(1, Number(point.isRepeat)), needs: "power-loss", plan }];
}

function killAfterCall(builder: ItemPlan, subject: DiskSubject, phase: Phase, point: CallPoint): void {
  const addKill = (due: Timing): void => builder.crash({ kind: "kill" }, aimAt(builder, point, "ends", due));
  enterPhase(builder, subject, phase, addKill, point);
  builder.awaitRecovery();
}

/** The next compaction meets what the interrupted one has left. With smaller values, it overwrites only a part of that. */
function compactAgain(builder: ItemPlan, filling: Filling): void {
  fill(builder, withReserve({ ...filling, bytes: Math.floor((2 * filling.bytes) / 3) }));
  builder.restart();
}
