/** The items that pass the default limits of buffers, length fields and tables, each before a restart. */

import type { Need } from "../../runs/faults/needs.ts";
import { chooseSmallestSettings } from "../../runs/plans/drawn-settings.ts";
import { LARGEST_VALUE } from "../../runs/plans/plan.ts";
import { toleratesKind } from "../../topologies/definition/fault-model.ts";
import { OPERATION_LIMITS } from "../../topologies/operations/operation-fields.ts";
import { ADAPTER_CHECK_KEYS } from "../../topologies/definition/real-program.ts";
import { SECOND } from "../kit.ts";
import { listSafeActions } from "../operator-actions/scenario.ts";
import { performActions } from "./action-profile.ts";
import {
  chooseHardestCrash,
  getMainWorkload,
  getsLargeValues,
  hasRegisterOperation,
  type ItemPlan,
} from "./item-plan.ts";
import { writeAndRestart, type Item, type Subject } from "./item.ts";
import { pickInTurn } from "./replication/members.ts";

/** A record's key and header take up to this many bytes, so one of the sizes below a limit fills it exactly. */
const MAX_OVERHEAD = 40;
/** Each eighth change goes to one key, whose version then outgrows a byte. */
const HOT_EVERY = 8;
const DELETE_EVERY = 50;
const EMPTIED_KEYS = 4;
const MAX_CHANGES_TO_COMPACT = 400;

export function listLargeValueItems({ design }: Subject): Item[] {
  if (!getsLargeValues(design)) return [];
  const losesPower = design.faultModel.within.has("power-loss");
  // Each item begins with a size that every scenario uses. A refusal before the first fault could break a promise.
  return [
    exceedLimits(0, [1_024, 4_096, 65_536]),
    exceedLimits(1, [256, 8_192, 16_384, 32_768]),
    exceedLimits(2, [512, 131_072, LARGEST_VALUE]),
    // A large value may get a file of its own, which needs its own sync.
    ...(losesPower ? [exceedLimits(2, [4_096, 131_072], "power-loss")] : []),
    approachLimits(2, [256, 1_024, 4_096]),
    approachLimits(3, [512, 65_536]),
  ];
}

/** A larger value may cause a compaction that repairs the log, so each value gets its own restart. */
function exceedLimits(rank: Item["rank"], limits: readonly number[], needs: Need = "kill-or-network"): Item {
  return {
    rank,
    needs,
    plan(builder) {
      builder.timeout = Math.max(builder.timeout, SECOND);
      builder.writeOldData();
      endFaultFree(builder);
      for (const limit of limits) {
        const key = builder.write(undefined, Math.min(LARGEST_VALUE, limit + builder.random.between(8, 200)));
        builder.perform(builder.createRead(key));
        builder.write();
        builder.now += builder.timeout;
        if (needs === "power-loss") builder.losePower();
        else builder.restart();
      }
    },
  };
}

function approachLimits(rank: Item["rank"], limits: readonly number[]): Item {
  return {
    rank,
    plan(builder) {
      builder.timeout = Math.max(builder.timeout, SECOND);
      endFaultFree(builder);
      for (const limit of limits) {
        for (let bytes = limit - MAX_OVERHEAD; bytes <= limit + 1; bytes++) builder.write(undefined, bytes);
        builder.now += builder.timeout;
        builder.restart();
      }
    },
  };
}

/** A design that tolerates no crash gets no restart. Without any fault, its refusals would break `serves-when-calm`. */
function endFaultFree(builder: ItemPlan): void {
  const { design, period } = builder;
  if (chooseHardestCrash(design) !== undefined || !toleratesKind(design.faultModel, "pause")) return;
  builder.injectInto(builder.node, { kind: "pause" }, period);
  builder.now += 2 * period;
}

/**
 * Deletes every key, also those of the adapter check, and goes on deleting until the server has compacted. A compaction
 * that has nothing to write may otherwise never be tested.
 */
export function listEmptyStoreItems({ design, storage }: Subject): Item[] {
  if (!hasRegisterOperation(design, "delete")) return [];
  const changes = Math.min(MAX_CHANGES_TO_COMPACT, storage.writesUntilCleanup ?? 0) + EMPTIED_KEYS;
  const plan = (builder: ItemPlan): void => {
    const settings = chooseSmallestSettings(design);
    if (settings.drawn.length > 0) builder.settings = settings;
    // The changes that end a wait would leave a key in the store.
    builder.endsWaitsEarly = false;
    const keys = builder.reuseKeys(EMPTIED_KEYS);
    const compactAndRestart = (): void => {
      performActions(builder, builder.node, listSafeActions(design));
      builder.now += builder.timeout;
      builder.restart();
    };
    for (let place = 0; place < changes; place++) builder.write(pickInTurn(keys, place), storage.valueBytes);
    compactAndRestart();
    // The first request after a restart may meet a dead connection, so it deletes a key that is deleted again later.
    for (const key of [pickInTurn(keys, 0), ...ADAPTER_CHECK_KEYS]) builder.perform({ op: "delete", key });
    for (let place = 0; place < changes; place++) builder.perform({ op: "delete", key: pickInTurn(keys, place) });
    compactAndRestart();
    builder.reuseKeys(EMPTIED_KEYS);
    writeAndRestart(builder);
  };
  return [{ rank: 1, plan }];
}

/** The operations of a cluster cost several times as much as those of one node. */
export function listManyKeyItems({ design, nodes }: Subject): Item[] {
  // The end of a run reads all accounts, including the hot one, in one operation. Nodes refuse that above the limit.
  const most = getMainWorkload(design) === "bank" ? OPERATION_LIMITS.keys - 1 : Infinity;
  const counts = (nodes === 1 ? [2_100, 4_200] : [300, 2_100]).map((count) => Math.min(count, most));
  return [...new Set(counts)].map((count, place) => ({
    rank: place === 0 ? 0 : 4,
    plan: (builder) => writeKeys(builder, count),
  }));
}

function writeKeys(builder: ItemPlan, count: number): void {
  const hot = builder.write();
  const keys: string[] = [];
  const deletes = hasRegisterOperation(builder.design, "delete");
  for (let place = 1; place <= count; place++) {
    keys.push(builder.createKey());
    builder.addStep({
      wait: 0,
      operation: builder.createChange(keys.at(-1) as string, builder.random.between(12, 60)),
    });
    if (place % HOT_EVERY === 0) builder.addStep({ wait: 0, operation: builder.createChange(hot, 12) });
    // A deletion in a crowded table may cut off the keys behind it. Few enough are deleted to stay above 2,048 keys.
    if (deletes && place % DELETE_EVERY === 0)
      builder.addStep({ wait: 0, operation: { op: "delete", key: builder.random.pick(keys) } });
  }
  builder.now += count * builder.period;
  builder.restart();
}
