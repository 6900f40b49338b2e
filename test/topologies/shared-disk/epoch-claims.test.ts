import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { OpenFlag, type FileSystem } from "../../../host/file-system.ts";
import type { Host } from "../../../host/host.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { SharedDisk } from "../../../sim/fs/shared/shared-disk.ts";
import { SimulatedNetwork } from "../../../sim/network/network.ts";
import { Simulation } from "../../../sim/simulation.ts";
import { ClaimError, EpochClaims } from "../../../topologies/shared-disk/epoch-claims.ts";
import { DeposedError, EpochFence } from "../../../topologies/shared-disk/fence.ts";

/** Hosts that share a disk, each with its own program. Their mounts cache attributes for a minute. */
class Hosts {
  readonly simulation: Simulation<SimulatedNetwork>;
  readonly disk: SharedDisk;

  constructor(seed: string) {
    this.simulation = new Simulation({ seed, network: (kernel) => new SimulatedNetwork(kernel) });
    const believed = { min: 60 * SECOND, max: 60 * SECOND };
    this.disk = new SharedDisk(this.simulation.kernel, "disk", this.simulation.network, {
      mount: { fileAttributes: believed, directoryAttributes: believed },
    });
  }

  add(name: string, program: (claims: EpochClaims, host: Host, fs: FileSystem) => Promise<void>): void {
    const start = (host: Host): Promise<void> =>
      program(new EpochClaims(host, host.fs("shared"), "/epochs"), host, host.fs("shared"));
    this.simulation.host(name, start, { mounts: { shared: this.disk } });
  }

  async run(): Promise<void> {
    const { failure, crashes } = await this.simulation.run({ drain: new NodeDrain(), deadline: 100 * SECOND });
    if (failure !== undefined) throw failure;
    for (const { error } of crashes) throw error;
  }
}

describe("epoch claims", () => {
  test("give every epoch to one host, in order, even if several hosts compete", async () => {
    for (let seed = 0; seed < 10; seed++) {
      const hosts = new Hosts(`claims/${seed}`);
      const claimed: string[] = [];
      for (const name of ["a", "b", "c"]) {
        hosts.add(name, async (claims) => {
          for (let round = 0; round < 4; round++) {
            const claim = await claims.claim();
            if (claim !== undefined) claimed.push(`${claim.epoch}`);
          }
        });
      }
      await hosts.run();
      expect(new Set(claimed).size).toBe(claimed.length);
      const numbers = claimed.map(Number).sort((x, y) => x - y);
      expect(numbers).toEqual(numbers.map((_, index) => index + 1));
    }
  });

  // A former primary would otherwise take its role back from a node that an operator has just promoted.
  test("let a host go on only if nobody else has claimed an epoch meanwhile", async () => {
    const hosts = new Hosts("restart");
    hosts.add("a", async (claims) => {
      await claims.claim();
      expect(await claims.claim(1)).toMatchObject({ epoch: 2 });
      expect(await claims.claim(1)).toBeUndefined();
      expect((await claims.newest())?.epoch).toBe(2);
    });
    await hosts.run();
  });

  test("lead from a sealed epoch to its successor once that one is ready", async () => {
    const hosts = new Hosts("chain");
    hosts.add("a", async (claims, host) => {
      expect(await claims.newest()).toBeUndefined();
      expect(await claims.current()).toBeUndefined();
      await claims.claim();
      expect(await claims.current()).toBeUndefined();
      await claims.markReady(1);
      expect(await claims.current()).toMatchObject({ epoch: 1, owner: "a", ready: true });
      await host.clock.sleep(SECOND);
    });
    hosts.add("b", async (claims, host) => {
      await host.clock.sleep(500 * MILLISECOND);
      expect((await claims.claim())?.epoch).toBe(2);
      expect(await claims.sealBefore(2)).toMatchObject({ epoch: 1, ready: true, sealedBy: 2 });
      expect(await claims.successor(await claims.read(1))).toBeUndefined();
      // This epoch never becomes ready, so the next claimant continues the one before it.
      expect((await claims.claim())?.epoch).toBe(3);
      expect(await claims.sealBefore(3)).toMatchObject({ epoch: 1 });
      await claims.markReady(3);
      expect(await claims.successor(await claims.read(1))).toMatchObject({ epoch: 3 });
      expect(await claims.current()).toMatchObject({ epoch: 3, owner: "b" });
    });
    await hosts.run();
  });

  test("are refused if they are damaged", async () => {
    const hosts = new Hosts("damage");
    hosts.add("a", async (claims, _host, fs) => {
      await claims.claim();
      const handle = await fs.open("/epochs/000001.claim", OpenFlag.WRITE);
      await handle.write(new Uint8Array(512), 0, 512, 0);
      await handle.close();
      await expect(claims.read(1)).rejects.toThrow(ClaimError);
    });
    await hosts.run();
  });
});

describe("the order of fencing", () => {
  /** Returns the writes that were acknowledged in the old epoch but are missing in the new one. */
  async function lost(seed: string, pauses: readonly number[], sealsAt: number, order: "after" | "before") {
    const hosts = new Hosts(seed);
    const acknowledged: number[] = [];
    let carried: readonly number[] = [];
    hosts.add("old", async (claims, host, fs) => {
      await claims.claim();
      await claims.markReady(1);
      const fence = new EpochFence(
        host,
        await claims.open(1),
        () => undefined,
        () => () => undefined,
      );
      const log = await fs.open("/log", OpenFlag.WRITE | OpenFlag.CREATE);
      try {
        for (const [index, pause] of pauses.entries()) {
          if (order === "before") await fence.confirm();
          await host.clock.sleep(pause * MILLISECOND);
          await log.write(new Uint8Array([index + 1]), 0, 1, index);
          await log.sync();
          if (order === "after") await fence.confirm();
          acknowledged.push(index + 1);
        }
      } catch (error) {
        if (!(error instanceof DeposedError)) throw error;
      }
    });
    hosts.add("new", async (claims, host, fs) => {
      await host.clock.sleep(200 * MILLISECOND);
      // The host reads the log early, so its mount has old attributes in its cache.
      await (await fs.open("/log", OpenFlag.READ)).close();
      await host.clock.sleep(sealsAt * MILLISECOND);
      await claims.claim();
      await claims.sealBefore(2);
      const log = await fs.open("/log", OpenFlag.READ);
      const buffer = new Uint8Array(1_000);
      carried = [...buffer.subarray(0, await log.read(buffer, 0, 1_000, 0))];
    });
    await hosts.run();
    return acknowledged.filter((write) => !carried.includes(write));
  }
  const pauses = fc.array(fc.integer({ min: 0, max: 60 }), { minLength: 20, maxLength: 40 });
  const sealsAt = fc.integer({ min: 0, max: 400 });

  test(
    "loses no acknowledged write if the fence is checked after the sync and before the answer",
    { tags: ["slow"] },
    async () => {
      await fc.assert(
        fc.asyncProperty(fc.string(), pauses, sealsAt, async (seed, waits, at) => {
          expect(await lost(seed, waits, at, "after")).toEqual([]);
        }),
        { numRuns: 60 },
      );
    },
  );

  test("loses acknowledged writes if the fence is checked before the write", async () => {
    let missed = 0;
    for (let at = 0; at < 20; at++)
      missed += (await lost("order", Array(30).fill(40) as number[], 7 * at, "before")).length;
    expect(missed).toBeGreaterThan(0);
  });
});
