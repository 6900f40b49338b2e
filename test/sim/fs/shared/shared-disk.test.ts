import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { OpenFlag, type FileSystem } from "../../../../host/file-system.ts";
import type { Host } from "../../../../host/host.ts";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import { SharedDisk, type SharedDiskOptions } from "../../../../sim/fs/shared/shared-disk.ts";
import type { Machine } from "../../../../sim/machine.ts";
import type { RunResult } from "../../../../sim/simulation.ts";
import { DirectCarrier } from "../support/direct-carrier.ts";
import { carryOut, sequence } from "../support/operations.ts";
import { codeOf, contentOf, onDisk, readText, text, treeOf, World, writeFile } from "../support/world.ts";

const CREATE = OpenFlag.READ_WRITE | OpenFlag.CREATE;

/** Two machines on a shared disk that take turns. */
class Shared {
  readonly world: World;
  readonly carrier: DirectCarrier;
  readonly disk: SharedDisk;
  readonly machines = new Map<string, Machine>();

  constructor(options: SharedDiskOptions = {}, seed = "shared") {
    this.world = new World(seed);
    this.carrier = new DirectCarrier(this.world.simulation.kernel);
    this.disk = new SharedDisk(this.world.simulation.kernel, "shared", this.carrier, options);
  }

  node(name: string, body: (fs: FileSystem, host: Host) => Promise<void>): Machine {
    const start = (host: Host): Promise<void> => body(host.fs("shared"), host);
    const machine = this.world.simulation.host(name, start, { mounts: { shared: this.disk } });
    this.machines.set(name, machine);
    return machine;
  }

  at(seconds: number, action: () => void): void {
    this.world.simulation.at(Math.round(seconds * SECOND), action);
  }

  run(): Promise<RunResult> {
    return this.world.run();
  }
}

async function until(host: Host, seconds: number): Promise<void> {
  await host.clock.sleep(Math.max(0, Math.round(seconds * SECOND) - host.clock.monotonic()));
}

describe("a shared disk", () => {
  it.each([
    [{}, 1],
    [{ writeBack: "never" }, 0],
  ] as const)(
    "with the options %j, gets %i bytes that a machine has written and not synced",
    async (options, bytes) => {
      const both = new Shared(options);
      both.node("a", async (fs, host) => {
        await (await fs.open("/a", CREATE)).write(new Uint8Array(1), 0, 1, 0);
        await until(host, 3_600);
      });
      await both.run();
      expect(both.disk.volume.stat(both.disk.volume.resolve("/a")).size).toBe(bytes);
    },
  );

  it("counts only calls that its server carries out, not those answered from a client's cache", async () => {
    const both = new Shared();
    both.node("a", async (fs) => {
      const handle = await fs.open("/a", CREATE);
      await handle.write(new Uint8Array(5000), 0, 5000, 0);
      await handle.sync();
      await handle.read(new Uint8Array(5000), 0, 5000, 0);
      const asked = Object.entries(both.disk.counters);
      // Only the end of the last page was not cached.
      expect(both.disk.counters).toMatchObject({ reads: 1, writes: 1, syncs: 1 });
      expect(both.disk.counters.metadata).toBeGreaterThan(0);
      await handle.read(new Uint8Array(5000), 0, 5000, 0);
      await fs.stat("/a");
      expect(Object.entries(both.disk.counters)).toEqual(asked);
    });
    await both.run();
    expect(both.disk.queue.writtenBytes).toBeGreaterThanOrEqual(5000);
  });

  it("commits only uncommitted data (__nfs_commit_inode), and no directories (nfs_fsync_dir)", async () => {
    const both = new Shared();
    both.node("a", async (fs) => {
      const handle = await fs.open("/a", CREATE);
      await handle.sync();
      await handle.truncate(10);
      await handle.sync();
      await fs.syncDirectory("/");
      expect(both.disk.counters.syncs).toBe(0);
      await handle.write(text("x"), 0, 1, 0);
      await handle.sync();
      await handle.sync();
      expect(both.disk.counters.syncs).toBe(1);
    });
    await both.run();
  });

  it("writes and commits in a single request if the data fits (nfs_generic_pgio in Linux)", async () => {
    const both = new Shared({ mount: { transferBytes: 4096 } });
    const costs: [number, number][] = [];
    both.node("a", async (fs) => {
      const handle = await fs.open("/a", CREATE);
      for (const bytes of [4096, 4097]) {
        const { packets } = both.carrier;
        const { syncs } = both.disk.counters;
        await handle.write(new Uint8Array(bytes), 0, bytes, 0);
        await handle.sync();
        costs.push([(both.carrier.packets - packets) / 2, both.disk.counters.syncs - syncs]);
        both.disk.crashServer();
        expect(contentOf(both.disk, "/a")).toHaveLength(bytes);
        both.disk.restartServer();
      }
    });
    await both.run();
    // The longer one takes two writes and a commit.
    expect(costs).toEqual([
      [1, 1],
      [3, 1],
    ]);
  });

  it("shows other hosts a write while the server is still making it durable", async () => {
    const both = new Shared({ crashModel: "lossy", mount: { noAttributeCache: true } });
    const seen: string[] = [];
    both.node("writer", async (fs, host) => {
      const handle = await fs.open("/f", CREATE);
      await until(host, 1);
      both.disk.slowDown(1_000);
      await handle.write(text("new"), 0, 3, 0);
      await handle.sync();
      seen.push("synced");
    });
    both.node("reader", async (fs, host) => {
      const handle = await fs.open("/f", CREATE);
      await until(host, 1.1);
      seen.push(String((await handle.stat()).size));
      both.disk.crashServer();
      expect(contentOf(both.disk, "/f")).toHaveLength(0);
      both.disk.restartServer();
    });
    await both.run();
    expect(seen).toEqual(["3", "synced"]);
    expect(treeOf(both.disk)).toEqual({ "/f": "new" });
  });

  it("makes a file durable when it is closed (nfs_file_flush in Linux), and also by the client's write-back", async () => {
    const never = { min: 1_000 * SECOND, max: 1_000 * SECOND };
    const both = new Shared({ crashModel: "lossy", writeBack: never });
    both.node("a", async (fs, host) => {
      await writeFile(fs, "/closed", text("closed"));
      const open = await fs.open("/open", CREATE);
      await open.write(text("open"), 0, 4, 0);
      both.disk.crashServer();
      expect(treeOf(both.disk)).toEqual({ "/closed": "closed", "/open": "" });
      both.disk.restartServer();
      await until(host, 40);
      both.disk.crashServer();
    });
    await both.run();
    expect(treeOf(both.disk)).toEqual({ "/closed": "closed", "/open": "open" });
  });

  it("does not let a late answer to a read hide a newer write of the same machine", async () => {
    const both = new Shared({ rememberedReplies: 1_024 });
    let seen = "";
    both.node("a", async (fs, host) => {
      await writeFile(fs, "/f", text("old"));
      const handle = await fs.open("/f", CREATE);
      let lost = false;
      both.carrier.rule = (from) => {
        if (from !== "disk" || lost) return 1;
        lost = true;
        return 0;
      };
      const early = handle.read(new Uint8Array(3), 0, 3, 0);
      await until(host, 0.1);
      await handle.write(text("new"), 0, 3, 0);
      await handle.sync();
      await early;
      seen = await readText(fs, "/f");
    });
    await both.run();
    expect(seen).toBe("new");
  });

  it("behaves like a local disk if it has a single client", { tags: ["slow"] }, async () => {
    const sample = fc.sample(sequence, { numRuns: 300, seed: 5 });
    const local: string[][] = [];
    const shared: string[][] = [];
    for (const operations of sample) {
      await onDisk(async (fs) => {
        local.push(await carryOut(fs, operations));
      });
      const both = new Shared();
      both.node("a", async (fs) => {
        shared.push(await carryOut(fs, operations));
      });
      await both.run();
    }
    for (const [index, expected] of local.entries()) {
      expect({ operations: sample[index], results: shared[index] }).toEqual({
        operations: sample[index],
        results: expected,
      });
    }
  });

  it("is close-to-open consistent: a file that is opened shows everything written before another host closed it", async () => {
    const both = new Shared();
    const seen: string[] = [];
    both.node("writer", async (fs, host) => {
      await writeFile(fs, "/f", text("first"));
      await until(host, 1);
      const handle = await fs.open("/f", CREATE);
      await handle.write(text("second"), 0, 6, 0);
      await until(host, 1.5);
      await handle.close();
    });
    both.node("reader", async (fs, host) => {
      await until(host, 0.5);
      seen.push(await readText(fs, "/f"));
      await until(host, 1.3);
      seen.push(await readText(fs, "/f"));
      await until(host, 2);
      seen.push(await readText(fs, "/f"));
    });
    await both.run();
    expect(seen).toEqual(["first", "first", "second"]);
  });

  it("shows an open file and its attributes as they were until the cached attributes expire", async () => {
    const both = new Shared();
    const seen: [number, string, number][] = [];
    both.node("writer", async (fs, host) => {
      await writeFile(fs, "/log", text("1"));
      await until(host, 1);
      await writeFile(fs, "/log", text("22"));
    });
    both.node("reader", async (fs, host) => {
      await until(host, 0.5);
      const handle = await fs.open("/log", OpenFlag.READ);
      for (const second of [0.5, 1.5, 3.2, 4]) {
        await until(host, second);
        const buffer = new Uint8Array(2);
        const count = await handle.read(buffer, 0, 2, 0);
        seen.push([second, new TextDecoder().decode(buffer.subarray(0, count)), (await handle.stat()).size]);
      }
    });
    await both.run();
    expect(seen).toEqual([
      [0.5, "1", 1],
      [1.5, "1", 1],
      [3.2, "1", 1],
      [4, "22", 2],
    ]);
    expect(both.world.traced("stale-read").length).toBeGreaterThan(0);
    expect(both.world.traced("stale-attributes").length).toBeGreaterThan(0);
  });

  it("shows a directory, and names missing from it, as they were until its cached attributes expire", async () => {
    const both = new Shared();
    const seen: [number, string, string][] = [];
    both.node("writer", async (fs, host) => {
      await until(host, 1);
      await writeFile(fs, "/new", text("x"));
    });
    both.node("reader", async (fs, host) => {
      for (const second of [0.5, 2, 29, 32]) {
        await until(host, second);
        seen.push([second, await codeOf(fs.stat("/new")), (await fs.readdir("/")).join(" ")]);
      }
    });
    await both.run();
    expect(seen).toEqual([
      [0.5, "ENOENT", ""],
      [2, "ENOENT", ""],
      [29, "ENOENT", ""],
      [32, "ok", "new"],
    ]);
    expect(both.world.traced("stale-lookup")[0]).toMatchObject({ path: "/new", found: false });
    expect(both.world.traced("stale-listing").length).toBeGreaterThan(0);
  });

  it("shows current attributes if the attribute cache is disabled", async () => {
    const both = new Shared({ mount: { noAttributeCache: true } });
    const seen: string[] = [];
    both.node("writer", async (fs, host) => {
      const handle = await fs.open("/log", CREATE);
      await until(host, 1);
      await handle.write(text("now"), 0, 3, 0);
    });
    both.node("reader", async (fs, host) => {
      await until(host, 0.5);
      const handle = await fs.open("/log", OpenFlag.READ);
      seen.push(await codeOf(fs.stat("/other")), String((await handle.stat()).size));
      await until(host, 1.1);
      seen.push(String((await handle.stat()).size));
    });
    await both.run();
    expect(seen).toEqual(["ENOENT", "0", "3"]);
    expect(both.world.traced("stale-attributes")).toEqual([]);
  });

  it("fails reads of a file that another host deleted with ESTALE, once the cached data has expired", async () => {
    const both = new Shared();
    const seen: string[] = [];
    both.node("writer", async (fs, host) => {
      await writeFile(fs, "/sst", new Uint8Array(3 * 4096).fill(1));
      await until(host, 1);
      await fs.unlink("/sst");
      // This deletes the inode for good. Its deletion must still be remembered as the cause of later errors.
      await fs.syncDirectory("/");
    });
    both.node("reader", async (fs, host) => {
      await until(host, 0.5);
      const handle = await fs.open("/sst", OpenFlag.READ);
      const read = (page: number): Promise<number> => handle.read(new Uint8Array(4096), 0, 4096, page * 4096);
      seen.push(await codeOf(read(0)));
      await until(host, 1.5);
      seen.push(await codeOf(read(0)), await codeOf(read(1)));
      await until(host, 10);
      seen.push(await codeOf(read(0)), await codeOf(fs.open("/sst", OpenFlag.READ)));
    });
    await both.run();
    expect(seen).toEqual(["ok", "ok", "ESTALE", "ESTALE", "ENOENT"]);
    // The failed read is causally after the unlink on the other host.
    const failed = both.world.trace.records.find((record) => record.data.kind === "pread-failed");
    const unlinked = both.disk.volume.root.vanished.get("sst") ?? -1;
    expect(both.world.trace.causalPast(failed?.event ?? 0).has(unlinked)).toBe(true);
    const reported = both.world.trace.records.find((record) => record.data.kind === "file-unlinked");
    expect(reported).toMatchObject({ host: "disk", event: unlinked });
  });

  it("hides an open file under another name if the same host deletes it, until it is closed", async () => {
    const both = new Shared();
    const seen: string[] = [];
    both.node("a", async (fs, host) => {
      await writeFile(fs, "/f", text("kept"));
      const handle = await fs.open("/f", OpenFlag.READ);
      await fs.unlink("/f");
      seen.push(await codeOf(fs.stat("/f")), (await fs.readdir("/")).join(" ").replace(/[0-9a-f]{24}/, "#"));
      await until(host, 100);
      const buffer = new Uint8Array(4);
      seen.push(String(await handle.read(buffer, 0, 4, 0)), new TextDecoder().decode(buffer));
      await handle.close();
    });
    await both.run();
    expect(seen).toEqual(["ENOENT", ".nfs#", "4", "kept"]);
    expect(treeOf(both.disk)).toEqual({});
  });

  it("finds the new file after another host replaced it by a rename", async () => {
    const both = new Shared();
    const seen: string[] = [];
    both.node("writer", async (fs, host) => {
      await writeFile(fs, "/CURRENT", text("old"));
      await until(host, 1);
      await writeFile(fs, "/tmp", text("new"));
      await fs.rename("/tmp", "/CURRENT");
    });
    both.node("reader", async (fs, host) => {
      await until(host, 0.5);
      seen.push(await readText(fs, "/CURRENT"));
      await until(host, 2);
      seen.push(await readText(fs, "/CURRENT"));
    });
    await both.run();
    expect(seen).toEqual(["old", "new"]);
  });
});

describe("requests to a shared disk", () => {
  /** Loses the first answer that the server sends after a delay. */
  function loseOneAnswer(both: Shared, after: number): void {
    both.at(after, () => {
      let lost = false;
      both.carrier.rule = (from) => {
        if (from !== "disk" || lost) return 1;
        lost = true;
        return 0;
      };
    });
  }

  const calls: [string, (fs: FileSystem) => Promise<unknown>, string, object][] = [
    ["mkdir", (fs) => fs.mkdir("/d/made"), "EEXIST", { kind: "directory-created", path: "/d/made" }],
    ["unlink", (fs) => fs.unlink("/d/f"), "ENOENT", { kind: "file-unlinked", path: "/d/f" }],
    ["rename", (fs) => fs.rename("/d/f", "/d/g"), "ENOENT", { kind: "file-renamed", path: "/d/f", to: "/d/g" }],
    ["link", (fs) => fs.link("/d/f", "/d/g"), "EEXIST", { kind: "file-linked", path: "/d/f", to: "/d/g" }],
    [
      "open O_EXCL (RFC 1813, 3.3.8)",
      (fs) => fs.open("/d/made", CREATE | OpenFlag.EXCLUSIVE),
      "ok",
      { kind: "file-created", path: "/d/made" },
    ],
  ];

  it.each(calls)(
    "%s is repeated after a lost answer: only an exclusive create succeeds, and the change is traced once",
    async (_name, call, code, event) => {
      for (const rememberedReplies of [0, 1_024]) {
        const both = new Shared({ rememberedReplies });
        let seen = "";
        both.node("a", async (fs, host) => {
          await fs.mkdir("/d");
          await writeFile(fs, "/d/f", text("x"));
          await fs.stat("/d/f");
          await until(host, 1);
          seen = await codeOf(call(fs));
        });
        loseOneAnswer(both, 0.9);
        await both.run();
        expect(seen).toBe(rememberedReplies === 0 ? code : "ok");
        expect(both.world.traced("request-executed-again")).toHaveLength(rememberedReplies === 0 ? 1 : 0);
        expect(both.world.traced("request-retransmitted")).toHaveLength(1);
        const changes = both.world.trace.records.filter(
          ({ time, data }) => time >= SECOND && /^(file|directory)-/.test(data.kind),
        );
        expect(changes).toHaveLength(1);
        expect(changes[0]).toMatchObject({ host: "disk", data: event });
      }
    },
  );

  it("a lost packet costs 200 ms, after which TCP sends it again (Linux mounts NFS over TCP, nfs(5))", async () => {
    const both = new Shared();
    let took = 0;
    both.node("a", async (fs, host) => {
      await until(host, 1);
      await fs.mkdir("/d");
      took = host.clock.monotonic() / SECOND - 1;
    });
    both.at(0.9, () => (both.carrier.rule = () => 0));
    both.at(1.1, () => (both.carrier.rule = () => 1));
    await both.run();
    expect(took).toBeGreaterThan(0.2);
    expect(took).toBeLessThan(0.25);
  });

  it(
    "the server answers a duplicate request from memory, and the client ignores duplicate answers",
    { tags: ["slow"] },
    async () => {
      const both = new Shared();
      both.carrier.rule = () => 3;
      const sample = fc.sample(sequence, { numRuns: 40, seed: 9 });
      const local: string[][] = [];
      const shared: string[][] = [];
      await onDisk(async (fs) => {
        for (const operations of sample) local.push(await carryOut(fs, operations));
      });
      both.node("a", async (fs) => {
        for (const operations of sample) shared.push(await carryOut(fs, operations));
      });
      await both.run();
      expect(shared).toEqual(local);
    },
  );

  it("a hard mount waits as long as necessary, and a soft one fails with EIO (nfs(5), soft)", async () => {
    for (const mode of ["hard", "soft"] as const) {
      const both = new Shared({ mount: { mode, retransmissions: 2, timeout: SECOND } });
      let seen = "";
      let took = 0;
      both.node("a", async (fs, host) => {
        await until(host, 1);
        seen = await codeOf(fs.mkdir("/d"));
        took = host.clock.monotonic() / SECOND - 1;
      });
      both.at(0.5, () => (both.carrier.rule = () => 0));
      both.at(300, () => (both.carrier.rule = () => 1));
      await both.run();
      expect(seen).toBe(mode === "hard" ? "ok" : "EIO");
      if (mode === "hard") expect(took).toBeGreaterThan(299);
      else expect(Math.round(took)).toBe(7);
    }
  });

  it("all clients share the server's processor", async () => {
    const both = new Shared({ cpuPerRequest: 10 * MILLISECOND });
    const done: number[] = [];
    for (let index = 0; index < 10; index++) {
      both.node(`n${index}`, async (fs, host) => {
        for (let round = 0; round < 10; round++) await fs.statfs();
        done.push(host.clock.monotonic());
      });
    }
    await both.run();
    expect(Math.max(...done)).toBeGreaterThan(100 * 10 * MILLISECOND * 0.99);
  });

  it("clients see the faults of the server's disk", async () => {
    const both = new Shared();
    const seen: string[] = [];
    both.node("a", async (fs) => {
      const handle = await fs.open("/f", CREATE);
      both.disk.faults.add({ fault: { kind: "error", code: "EIO", when: "before" }, calls: ["fsync"], times: 1 });
      await handle.write(text("x"), 0, 1, 0);
      seen.push(await codeOf(handle.sync()), await codeOf(handle.sync()));
      both.disk.setCapacity(4096);
      // The client accepts the write and the server refuses it, so the next sync reports the error.
      seen.push(await codeOf(handle.write(new Uint8Array(8192), 0, 8192, 0)), await codeOf(handle.sync()));
      seen.push(await codeOf(handle.sync()));
    });
    await both.run();
    expect(seen).toEqual(["EIO", "ok", "ok", "ENOSPC", "ok"]);
  });
});

describe("crashes of a shared disk", () => {
  it("a client that loses power loses its unsent writes, but one that is killed does not", async () => {
    for (const how of ["kill", "powerLoss"] as const) {
      const both = new Shared();
      const machine = both.node("a", async (fs, host) => {
        if (host.incarnation > 1) return;
        const handle = await fs.open("/f", CREATE);
        await handle.write(text("sent"), 0, 4, 0);
        await handle.sync();
        await handle.write(text("lost"), 0, 4, 4);
        await host.clock.sleep(100 * SECOND);
      });
      both.at(1, () => machine[how]());
      await both.run();
      expect(treeOf(both.disk)["/f"]).toBe(how === "kill" ? "sentlost" : "sent");
      expect(both.world.traced("write-back-lost")).toHaveLength(how === "kill" ? 0 : 1);
    }
  });

  it("calls wait while the server is down, and the client sends uncommitted data again", async () => {
    const never = { min: 1_000 * SECOND, max: 1_000 * SECOND };
    for (let seed = 0; seed < 10; seed++) {
      const both = new Shared({ crashModel: "lossy", writeBack: never }, `crash-${seed}`);
      const seen: string[] = [];
      both.node("a", async (fs, host) => {
        await writeFile(fs, "/f", text("synced"), true);
        await fs.syncDirectory("/");
        const handle = await fs.open("/f", CREATE);
        // Two ranges take two requests, so a commit follows them.
        await handle.write(text("SE"), 0, 2, 0);
        await handle.write(text("ED"), 0, 2, 4);
        const sync = codeOf(handle.sync());
        while (both.disk.counters.writes < 3) await host.clock.sleep(MILLISECOND / 100);
        expect(new TextDecoder().decode(contentOf(both.disk, "/f"))).toBe("SEncED");
        both.disk.crashServer();
        expect(new TextDecoder().decode(contentOf(both.disk, "/f"))).toBe("synced");
        seen.push(await codeOf(fs.statfs()));
        expect(host.clock.monotonic()).toBeGreaterThan(50 * SECOND);
        seen.push(await sync);
        both.disk.crashServer();
      });
      both.at(50, () => both.disk.restartServer());
      await both.run();
      expect(seen).toEqual(["ok", "ok"]);
      expect(treeOf(both.disk)).toEqual({ "/f": "SEncED" });
    }
  });

  it("a server crash loses names and synced data of an async export, but not of a sync one (exports(5))", async () => {
    const both = new Shared({ crashModel: "lossy", export: "async" });
    const seen: string[] = [];
    both.node("a", async (fs, host) => {
      const handle = await fs.open("/f", CREATE);
      await handle.write(text("x"), 0, 1, 0);
      await handle.sync();
      both.disk.crashServer();
      both.disk.restartServer();
      await until(host, 61);
      seen.push(await codeOf(handle.stat()), (await fs.readdir("/")).join(" "));
    });
    await both.run();
    expect(seen).toEqual(["ESTALE", ""]);
    const safe = new Shared({ crashModel: "lossy" });
    safe.node("a", async (fs) => {
      const handle = await fs.open("/f", CREATE);
      await handle.write(text("data"), 0, 4, 0);
      await handle.sync();
      await handle.truncate(2);
      safe.disk.crashServer();
    });
    await safe.run();
    expect(treeOf(safe.disk)).toEqual({ "/f": "da" });
  });

  it("a stalled server answers no calls until it is released", async () => {
    const both = new Shared();
    let took = 0;
    both.node("a", async (fs, host) => {
      both.disk.stall();
      const call = fs.mkdir("/d");
      await until(host, 0.5);
      expect(both.disk.waits()).toEqual([{ host: "a", task: "main", what: "mkdir /d from disk" }]);
      await call;
      took = host.clock.monotonic();
    });
    both.at(20, () => both.disk.release());
    await both.run();
    expect(took).toBeGreaterThan(20 * SECOND);
    expect(treeOf(both.disk)).toEqual({ "/d": undefined });
  });
});

describe("locks on a shared disk", () => {
  it("exclude every other holder, and are released when their process is killed or their machine reboots", async () => {
    for (const how of ["kill", "powerLoss"] as const) {
      const both = new Shared();
      const seen: string[] = [];
      const holder = both.node("holder", async (fs, host) => {
        const lock = await fs.lock("/LOCK");
        seen.push(`${host.incarnation} ${lock.held}`);
      });
      both.node("other", async (fs, host) => {
        await until(host, 1);
        seen.push(await codeOf(fs.lock("/LOCK")));
        await until(host, 3);
        seen.push(await codeOf(fs.lock("/LOCK")));
      });
      both.at(2, () => holder[how]());
      if (how === "powerLoss") both.at(4, () => holder.restart());
      await both.run();
      expect(seen).toEqual(how === "kill" ? ["1 true", "EAGAIN", "ok"] : ["1 true", "EAGAIN", "EAGAIN", "2 true"]);
    }
  });

  it("can only be reclaimed during the first 50 s after the server restarts (nlmsvc_lock, get_lockd_grace_period)", async () => {
    const both = new Shared();
    const seen: string[] = [];
    both.node("holder", async (fs, host) => {
      const lock = await fs.lock("/LOCK");
      await until(host, 100);
      seen.push(`still held: ${lock.held}`);
    });
    both.node("other", async (fs, host) => {
      await until(host, 12);
      seen.push(await codeOf(fs.lock("/LOCK")));
      seen.push(`after ${Math.round(host.clock.monotonic() / SECOND)} s`);
    });
    both.at(10, () => both.disk.crashServer());
    both.at(11, () => both.disk.restartServer());
    await both.run();
    expect(seen).toEqual(["EAGAIN", "after 62 s", "still held: true"]);
  });

  it("are lost if their holder learns of the restart too late, and need no grace period if there were none", async () => {
    const both = new Shared();
    const seen: string[] = [];
    both.node("holder", async (fs, host) => {
      await fs.lock("/LOCK");
      await until(host, 200);
    });
    both.node("other", async (fs, host) => {
      await until(host, 190);
      seen.push(await codeOf(fs.lock("/LOCK").then((lock) => lock.release())));
    });
    both.at(10, () => {
      both.disk.crashServer();
      both.carrier.rule = () => 0;
      both.disk.restartServer();
    });
    both.at(70, () => (both.carrier.rule = () => 1));
    await both.run();
    expect(seen).toEqual(["ok"]);

    const idle = new Shared();
    idle.node("a", async (fs, host) => {
      await fs.mkdir("/d");
      idle.disk.crashServer();
      idle.disk.restartServer();
      await fs.lock("/LOCK");
      expect(host.clock.monotonic()).toBeLessThan(SECOND);
    });
    await idle.run();
  });

  it("can be taken when the lease of a silent holder expires, and the holder is not told", async () => {
    const both = new Shared({ leaseTime: 10 * SECOND });
    const seen: string[] = [];
    both.node("holder", async (fs, host) => {
      const lock = await fs.lock("/LOCK");
      await until(host, 30);
      seen.push(`kept ${lock.held}`);
      await until(host, 100);
      seen.push(`believes ${lock.held}`);
    });
    both.node("other", async (fs, host) => {
      await until(host, 31);
      seen.push(await codeOf(fs.lock("/LOCK")));
      both.carrier.rule = (from, to) => (from === "holder" || to === "holder" ? 0 : 1);
      await until(host, 50);
      const lock = await fs.lock("/LOCK");
      both.carrier.rule = () => 1;
      await until(host, 110);
      seen.push(`other ${lock.held}`);
      await lock.release();
    });
    await both.run();
    expect(seen).toEqual(["kept true", "EAGAIN", "believes true", "other true"]);
  });

  it("never expire without a lease, however long their holder is silent", async () => {
    const both = new Shared();
    let code = "";
    both.node("holder", async (fs) => {
      await fs.lock("/LOCK");
      both.carrier.rule = (from, to) => (from === "holder" || to === "holder" ? 0 : 1);
    });
    both.node("other", async (fs, host) => {
      await until(host, 3_600);
      code = await codeOf(fs.lock("/LOCK"));
    });
    await both.run();
    expect(code).toBe("EAGAIN");
  });

  it("do not make calls on their file fail once they are lost", async () => {
    const both = new Shared({ leaseTime: 10 * SECOND });
    let seen: unknown[] = [];
    both.node("holder", async (fs, host) => {
      const lock = await fs.lock("/LOCK");
      const handle = await fs.open("/LOCK", CREATE);
      both.carrier.rule = (from, to) => (from === "holder" || to === "holder" ? 0 : 1);
      await until(host, 100);
      seen = [lock.held, await codeOf(handle.write(new Uint8Array(1), 0, 1, 0)), await codeOf(handle.sync())];
      await handle.close();
    });
    both.node("other", async (fs, host) => {
      await until(host, 20);
      await (await fs.lock("/LOCK")).release();
      both.carrier.rule = () => 1;
    });
    await both.run();
    expect(seen).toEqual([true, "ok", "ok"]);
  });

  it("stay lost after their lease has expired, even if nobody holds them when the holder returns", async () => {
    const both = new Shared({ leaseTime: 10 * SECOND });
    let code = "";
    both.node("holder", async (fs, host) => {
      await fs.lock("/LOCK");
      both.carrier.rule = (from, to) => (from === "holder" || to === "holder" ? 0 : 1);
      await until(host, 200);
    });
    both.node("other", async (fs, host) => {
      await until(host, 20);
      await (await fs.lock("/LOCK")).release();
      both.carrier.rule = () => 1;
      await until(host, 100);
      code = await codeOf(fs.lock("/LOCK").then((lock) => lock.release()));
    });
    await both.run();
    expect(code).toBe("ok");
  });

  it("can be lost without notice", async () => {
    const both = new Shared();
    const seen: string[] = [];
    both.node("holder", async (fs, host) => {
      const lock = await fs.lock("/LOCK");
      await until(host, 2);
      seen.push(`believes ${lock.held}`);
    });
    both.node("other", async (fs, host) => {
      await until(host, 1);
      both.disk.loseLocks("holder");
      seen.push(await codeOf(fs.lock("/LOCK")));
    });
    await both.run();
    expect(seen).toEqual(["ok", "believes true"]);
  });
});

describe("the determinism of a shared disk", () => {
  it(
    "the same seed gives the same fingerprint, even with packet loss, duplicates and crashes",
    { tags: ["slow"] },
    async () => {
      const run = async (seed: string): Promise<string> => {
        const both = new Shared({}, seed);
        const random = both.world.simulation.kernel.random("test/loss");
        both.carrier.rule = () => random.pick([0, 1, 1, 1, 1, 2]);
        for (const name of ["a", "b"]) {
          both.node(name, async (fs, host) => {
            const draws = host.random("operations");
            for (let round = 0; round < 30; round++) {
              const path = `/${draws.below(3)}`;
              const which = draws.below(4);
              if (which === 0) await codeOf(writeFile(fs, path, text(`${name}${round}`), true));
              else if (which === 1) await codeOf(fs.unlink(path));
              else if (which === 2) await codeOf(readText(fs, path));
              else await fs.readdir("/");
            }
          });
        }
        both.at(5, () => both.disk.crashServer());
        both.at(6, () => both.disk.restartServer());
        return (await both.run()).fingerprint;
      };
      for (let seed = 0; seed < 5; seed++) {
        const first = await run(`s${seed}`);
        expect(await run(`s${seed}`)).toBe(first);
        expect(await run(`t${seed}`)).not.toBe(first);
      }
    },
  );
});

describe("a lock on an open file of a shared disk", () => {
  it("can be shared by two machines, and then excludes an exclusive one", async () => {
    const all = new Shared();
    const codes: string[] = [];
    for (const [index, isShared] of [true, true, false].entries())
      all.node(`n${index}`, async (fs, host) => {
        await until(host, index);
        const handle = await fs.open("/a", CREATE);
        codes.push(await codeOf(Promise.resolve(handle.lock?.(isShared))));
      });
    await all.run();
    expect(codes).toEqual(["ok", "ok", "EAGAIN"]);
  });

  it.each(["release", "kill"])("shows the next holder all unsent writes after a %s", async (ending) => {
    const both = new Shared({ mount: { transferBytes: 4096 } });
    let size: number | undefined;
    const first = both.node("a", async (fs, host) => {
      const handle = await fs.open("/a", CREATE);
      const lock = await handle.lock?.(false);
      await handle.write(new Uint8Array(100_000), 0, 100_000, 0);
      await until(host, 0.11);
      await lock?.release();
    });
    if (ending === "kill") both.at(0.1, () => first.kill());
    both.node("b", async (fs, host) => {
      await until(host, 0.09);
      const handle = await fs.open("/a", CREATE);
      while ((await codeOf(Promise.resolve(handle.lock?.(false)))) !== "ok") await host.clock.sleep(MILLISECOND / 10);
      ({ size } = await handle.stat());
    });
    await both.run();
    expect(size).toBe(100_000);
  });
});
