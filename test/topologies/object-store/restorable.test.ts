import { expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { plantedDesignBugs } from "../../../scenarios/bugs/catalogue.ts";
import type { LogKey } from "../../../topologies/object-store/bucket.ts";
import { Checkpoints } from "../../../topologies/object-store/checkpoints.ts";
import {
  backupMode,
  objectStoreBackup,
  objectStoreWriter,
  writerMode,
} from "../../../topologies/object-store/object-store.ts";
import { defaultObjectStoreParts } from "../../../topologies/object-store/parts.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { clientDoing, planOf, runOn, write } from "../../runs/support/scripted.ts";

/** Returns the ids of the broken invariants in a run that has several checkpoints, and no fault or restore. */
async function violationsIn(topology: Topology) {
  const writes = Array.from({ length: 16 }, (_, key) => write(`${key}`.padEnd(200, "."), `${key}`));
  const plan = planOf([clientDoing("client", writes, { wait: 400 * MILLISECOND })], {
    cluster: { replicas: 1, engine: { writeBufferBytes: 512 } },
  });
  const { findings } = await runOn(topology, plan, { untilBroken: true });
  return findings.flatMap(({ kind, message }) => (kind === "invariant-broken" ? message.id : []));
}

/** Stores one bit of each table wrongly. */
class Garbling extends Checkpoints {
  protected override putFile(key: string, bytes: Uint8Array) {
    return super.putFile(key, key.endsWith(".sst") ? bytes.with(0, bytes[0]! ^ 1) : bytes);
  }
}

/** Deletes the first object after the older of the two checkpoints too. */
class Overreaching extends Checkpoints {
  protected override obsoleteLog(log: readonly LogKey[], floor: number) {
    return super.obsoleteLog(log, floor + 1);
  }
}

/** Deletes the newest object of the log, after which the rest has no hole. */
class Shortening extends Checkpoints {
  protected override obsoleteLog(log: readonly LogKey[]) {
    return log.slice(-1);
  }
}

test.each([objectStoreBackup, objectStoreWriter])(
  "$id can always be restored",
  { tags: ["slow"] },
  async (topology) => {
    expect(await violationsIn(topology)).toEqual([]);
  },
);

test.each(["OS-5", "OS-6"])("the file that %s loses is missed although no node needs it", async (id) => {
  expect(await violationsIn(plantedDesignBugs.get(id)!.topology)).toEqual(["invariant-published-file-missing"]);
});

test.each([
  ["a file with other content", Garbling, "invariant-published-file-differs"],
  ["a gap in the log", Overreaching, "invariant-published-log-broken"],
  ["a log that has lost its end", Shortening, "invariant-published-log-broken"],
])("%s is found in both modes", { tags: ["slow"] }, async (_, Faulty, id) => {
  for (const mode of [backupMode, writerMode])
    expect(await violationsIn(mode("faulty", { ...defaultObjectStoreParts, Checkpoints: Faulty }))).toEqual([id]);
});
