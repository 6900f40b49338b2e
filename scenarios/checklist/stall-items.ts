/**
 * The items in which clients read and write while a sync is under way. A server that answers too early is wrong only
 * for some microseconds, which a stalled disk prolongs until the power fails.
 */

import { MILLISECOND, SECOND, type Duration } from "../kit.ts";
import type { CallPoint } from "./call-points.ts";
import { toleratesOnAll, type ItemPlan } from "./item-plan.ts";
import { aimAt, awaitAnswer, enterPhase, type Item, type DiskSubject } from "./item.ts";
import type { Phase } from "./phases.ts";

/** A server may stop waiting for its disk after a few seconds. */
const LONG_STALL: Duration = 12 * SECOND;
/** With this factor, a call that the cache answers takes about 12 ms, and a sync at least 170 ms. */
const SLOW = { factor: 10_000, readEvery: 30 * MILLISECOND, reads: 6, patience: 3 * SECOND } as const;

export function listStallItems(subject: DiskSubject): Item[] {
  const { design, phases } = subject;
  const phase = phases.find(({ kind }) => kind === "write");
  if (phase === undefined || !toleratesOnAll(design, "power-loss")) return [];
  const syncs = phase.points.filter(({ kind }) => kind.call === "fsync");
  // A file that was opened with O_SYNC needs no call for its sync.
  const points = syncs.length > 0 ? syncs : phase.points.filter(({ kind }) => kind.call === "pwrite").slice(0, 1);
  const last = points.at(-1);
  if (last === undefined || !toleratesOnAll(design, "disk-stall")) return [];
  const stall = (builder: ItemPlan, point: CallPoint, lasts: Duration, failsAfter: Duration): void => {
    enterPhase(builder, subject, phase, (due) =>
      builder.injectIntoStores({ kind: "disk-stall" }, lasts, aimAt(builder, point, "begins", due)),
    );
    builder.perform(builder.createRead(builder.lastKey), "reader");
    for (const client of ["writer-2", "writer-3"]) builder.perform(builder.createChange(builder.createKey()), client);
    builder.now += failsAfter;
    builder.losePower();
  };
  return [
    {
      rank: 0,
      needs: "power-loss",
      plan(builder) {
        for (const point of points) stall(builder, point, 6 * builder.period, builder.period);
        // The writes that have waited for the sync must not be acknowledged by it.
        stall(builder, last, 4 * builder.period, 6 * builder.period);
        if (toleratesOnAll(design, "disk-slow")) readDuringSlowSync(builder, subject, phase);
      },
    },
    ...(toleratesOnAll(design, "disk-slow") ? [writeDuringSlowSync(subject, phase)] : []),
    {
      rank: 2,
      needs: "power-loss",
      plan(builder) {
        builder.timeout = LONG_STALL;
        stall(builder, last, LONG_STALL + 5 * builder.period, LONG_STALL);
      },
    },
  ];
}

/**
 * A stall also holds up the writes of other threads until the sync has ended. On a slow disk, they reach the cache during
 * the sync, which does not cover them.
 */
function writeDuringSlowSync(subject: DiskSubject, phase: Phase): Item {
  return {
    rank: 0,
    needs: "power-loss",
    plan(builder) {
      builder.timeout = Math.max(builder.timeout, SLOW.patience);
      enterPhase(builder, subject, phase, () => {
        builder.injectIntoStores({ kind: "disk-slow", factor: SLOW.factor }, SLOW.reads * SLOW.readEvery);
        builder.crash({ kind: "power-loss", keeps: "nothing" }, { trigger: awaitAnswer(2) });
      });
      builder.now += 2 * SLOW.readEvery;
      builder.perform(builder.createChange(builder.createKey()), "writer-2");
      builder.awaitRecovery();
    },
  };
}

/** A stall also blocks a server that reads its values from files. A slow disk lets it read from the cache. */
function readDuringSlowSync(builder: ItemPlan, subject: DiskSubject, phase: Phase): void {
  const lasts = SLOW.reads * SLOW.readEvery;
  enterPhase(builder, subject, phase, () =>
    builder.injectIntoStores({ kind: "disk-slow", factor: SLOW.factor }, lasts + builder.period),
  );
  const end = builder.now - builder.period + lasts;
  for (let at = builder.now; at < end; at += SLOW.readEvery)
    builder.addStep({ at, wait: 0, operation: builder.createRead(builder.lastKey) }, "reader");
  builder.now = end;
  builder.losePower();
}
