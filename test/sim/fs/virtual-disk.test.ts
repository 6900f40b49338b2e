import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { OpenFlag, type FileHandle } from "../../../host/file-system.ts";
import { BufferInFlightError } from "../../../sim/fs/errno.ts";
import { NETWORK, NVME } from "../../../sim/fs/disk-profile.ts";
import { codeOf, contentOf, measureFastest, onDisk, text, World, writeFile } from "./support/world.ts";

const CREATE = OpenFlag.READ_WRITE | OpenFlag.CREATE;

describe("a virtual disk", () => {
  it("continues to serve a file that was unlinked while open", async () => {
    await onDisk(async (fs, _host, _world, disk) => {
      const handle = await fs.open("/a", CREATE);
      await handle.write(text("alive"), 0, 5, 0);
      await fs.unlink("/a");
      expect(await codeOf(fs.stat("/a"))).toBe("ENOENT");
      const buffer = new Uint8Array(5);
      expect(await handle.read(buffer, 0, 5, 0)).toBe(5);
      expect(new TextDecoder().decode(buffer)).toBe("alive");
      expect((await handle.stat()).links).toBe(0);
      const before = (await fs.statfs()).freeBytes;
      await handle.close();
      expect((await fs.statfs()).freeBytes).toBe(before + 4096);
      // An open file takes space even without a name. The disk records the most space ever used.
      expect([disk.volume.usedBytes, disk.volume.maxUsedBytes]).toEqual([0, 4096]);
      expect(disk.volume.inodes.size).toBe(2);
      // Neither the creation nor the removal is synced: a crash could still bring the name back.
      await fs.syncDirectory("/");
      expect(disk.volume.inodes.size).toBe(1);
    });
  });

  it("counts calls, and the bytes that its device transfers", async () => {
    const { disk } = await onDisk(async (fs) => {
      const handle = await fs.open("/a", CREATE);
      await handle.write(new Uint8Array(5000), 0, 5000, 0);
      await handle.sync();
      await handle.read(new Uint8Array(5000), 0, 5000, 0);
      await handle.close();
      await fs.syncDirectory("/");
      await fs.rename("/a", "/b");
      await fs.stat("/b");
    });
    expect(disk.counters).toMatchObject({ reads: 1, writes: 1, syncs: 2, metadata: 3, free: 1 });
    // Reads were served from the page cache; syncing a directory writes a page.
    expect([disk.queue.writtenBytes, disk.queue.readBytes, disk.volume.usedBytes]).toEqual([9096, 0, 8192]);
  });

  it("rejects a write whose buffer was changed in the meantime, and names the place", async () => {
    await onDisk(async (fs) => {
      const handle = await fs.open("/log", CREATE);
      const buffer = text("0123456789");
      const write = handle.write(buffer, 2, 4, 100);
      buffer[3] = 0;
      const error: unknown = await write.catch((reason: unknown) => reason);
      expect(error).toBeInstanceOf(BufferInFlightError);
      expect(error).toMatchObject({ path: "/log", position: 100, length: 4 });
      expect((await handle.stat()).size).toBe(0);
      // The caller may change bytes outside the range, and the whole buffer once the write has completed.
      const again = handle.write(buffer, 2, 4, 0);
      buffer[9] = 1;
      await again;
      buffer[2] = 1;
    });
  });

  it("reserves space for an allocated range, but not for one that a truncation has added", async () => {
    await onDisk(
      async (fs, _host, _world, disk) => {
        const handle = await fs.open("/a", CREATE);
        const block = new Uint8Array(4 * 4096);
        await handle.truncate(100 * 4096);
        expect(disk.volume.usedBytes).toBe(0);
        await handle.allocate?.(50 * 4096, 2 * 4096);
        expect(await handle.write(block, 0, block.length, 4096)).toBe(2 * 4096);
        expect(await codeOf(handle.write(block, 0, 1, 0))).toBe("ENOSPC");
        expect(await handle.write(block, 0, block.length, 50 * 4096)).toBe(2 * 4096);
        await handle.truncate(10 * 4096);
        expect(disk.volume.usedBytes).toBe(2 * 4096);
        await handle.close();
        await fs.unlink("/a");
        expect(disk.volume.usedBytes).toBe(0);
      },
      { capacity: 4 * 4096 },
    );
  });

  it("is full at its capacity, writes as much as fits, and recovers when files are removed", async () => {
    await onDisk(
      async (fs, _host, _world, disk) => {
        const handle = await fs.open("/a", CREATE);
        const block = new Uint8Array(3 * 4096);
        expect(await handle.write(block, 0, block.length, 0)).toBe(block.length);
        expect(await handle.write(block, 0, block.length, block.length)).toBe(4096);
        expect(await codeOf(handle.write(block, 0, 1, 4 * 4096))).toBe("ENOSPC");
        expect(await codeOf(handle.allocate?.(0, 5 * 4096) as Promise<void>)).toBe("ENOSPC");
        expect(await codeOf(fs.open("/b", CREATE))).toBe("ENOSPC");
        expect(await codeOf(fs.mkdir("/d"))).toBe("ENOSPC");
        expect(await handle.write(block, 0, 10, 0)).toBe(10);
        expect(await fs.statfs()).toEqual({ totalBytes: 4 * 4096, freeBytes: 0 });
        await handle.truncate(4096);
        await fs.mkdir("/d");
        disk.setCapacity(4096);
        expect(await codeOf(fs.open("/b", CREATE))).toBe("ENOSPC");
      },
      { capacity: 4 * 4096 },
    );
  });

  it("notifies watchers of changes in their directory until they are closed", async () => {
    await onDisk(async (fs, host) => {
      await fs.mkdir("/d");
      const events: string[] = [];
      const watcher = fs.watch("/d", (event) => events.push(`${event.type} ${event.name}`));
      await writeFile(fs, "/d/a", text("x"));
      await fs.rename("/d/a", "/d/b");
      await writeFile(fs, "/elsewhere", text("x"));
      await host.clock.sleep(10_000_000);
      expect(events.sort()).toEqual(["change a", "rename a", "rename b"].sort());
      watcher.close();
      await fs.unlink("/d/b");
      await host.clock.sleep(10_000_000);
      expect(events).toHaveLength(3);
      expect(() => fs.watch("/nowhere", () => undefined)).toThrow(/ENOENT/);
    });
  });
});

describe("a watcher that throws", () => {
  it("crashes its node with that error, in the task that created the watcher", async () => {
    const world = new World();
    const disk = world.disk();
    const machine = world.simulation.host(
      "node",
      async (host) => {
        const fs = host.fs("local");
        host.spawn("watch", async () => {
          fs.watch("/", (event) => {
            throw new Error(`no ${event.name} here`);
          });
        });
        await host.clock.sleep(1_000_000);
        await fs.mkdir("/d");
        await host.clock.sleep(1_000_000_000);
        expect.unreachable();
      },
      { mounts: { local: disk } },
    );
    await expect(world.run()).rejects.toThrow("no d here");
    expect(machine.crashes).toMatchObject([{ host: "node", task: "watch", error: new Error("no d here") }]);
    expect(machine.running).toBe(false);
  });
});

describe("the faults of a virtual disk", () => {
  it.each([
    ["ENOSPC", ["create", "write", "sync", "allocate", "close writable", "rename", "mkdir"]],
    [
      "EIO",
      [
        "create",
        "open",
        "write",
        "read",
        "sync",
        "truncate",
        "allocate",
        "stat",
        "close",
        "close writable",
        "rename",
        "mkdir",
        "readdir",
        "unlink",
      ],
    ],
  ] as const)("give %s only to the calls that get it on Linux", async (code, expected) => {
    await onDisk(async (fs, _host, _world, disk) => {
      await writeFile(fs, "/a", text("x"));
      const writable = await fs.open("/a", CREATE);
      const readable = await fs.open("/a", OpenFlag.READ);
      const calls: Record<string, () => Promise<unknown>> = {
        create: () => fs.open("/b", CREATE),
        open: () => fs.open("/a", OpenFlag.READ_WRITE),
        write: () => writable.write(text("y"), 0, 1, 0),
        read: () => readable.read(new Uint8Array(1), 0, 1, 0),
        sync: () => writable.sync(),
        truncate: () => writable.truncate(9),
        allocate: async () => writable.allocate?.(0, 9),
        stat: () => fs.stat("/a"),
        fstat: () => readable.stat(false),
        "lock and unlock": async () => (await writable.lock?.(false))?.release(),
        close: () => readable.close(),
        "close writable": () => writable.close(),
        rename: () => fs.rename("/a", "/c"),
        mkdir: () => fs.mkdir("/d"),
        readdir: () => fs.readdir("/"),
        unlink: () => fs.unlink("/a"),
      };
      disk.faults.add({ fault: { kind: "error", code, when: "before", followsLinux: true } });
      const injected: string[] = [];
      for (const [name, call] of Object.entries(calls)) if ((await codeOf(call())) === code) injected.push(name);
      expect(injected).toEqual(expected);
    });
  });

  it("make a call fail before or after it takes effect", async () => {
    await onDisk(async (fs, _host, world, disk) => {
      const before = disk.faults.add({
        fault: { kind: "error", code: "EIO", when: "before" },
        calls: ["rename"],
        times: 1,
      });
      await writeFile(fs, "/a", text("x"));
      expect(await codeOf(fs.rename("/a", "/b"))).toBe("EIO");
      expect(await fs.readdir("/")).toEqual(["a"]);
      const after = disk.faults.add({
        fault: { kind: "error", code: "EIO", when: "after" },
        calls: ["rename"],
        path: /^\/c$/,
      });
      await fs.rename("/a", "/b");
      expect(await codeOf(fs.rename("/b", "/c"))).toBe("EIO");
      expect(await fs.readdir("/")).toEqual(["c"]);
      expect([before.fired, after.fired]).toEqual([1, 1]);
      expect(world.traced("rename-failed").map((event) => event["applied"])).toEqual([false, true]);
    });
  });

  it("hit any kind of call, selected by path, number or probability", async () => {
    await onDisk(async (fs, _host, _world, disk) => {
      const fail = (calls: readonly ["pread" | "pwrite" | "fsync" | "close" | "open"]) =>
        disk.faults.add({
          fault: { kind: "error", code: "EIO", when: "before" },
          calls,
          path: /\.log$/,
          skip: 1,
          times: 1,
        });
      fail(["open"]);
      await writeFile(fs, "/1.log", text("x"));
      expect(await codeOf(fs.open("/1.log", OpenFlag.READ))).toBe("EIO");
      const handle = await fs.open("/1.log", CREATE);
      const calls: [Parameters<typeof fail>[0], () => Promise<unknown>][] = [
        [["pread"], () => handle.read(new Uint8Array(1), 0, 1, 0)],
        [["pwrite"], () => handle.write(new Uint8Array(1), 0, 1, 0)],
        [["fsync"], () => handle.sync()],
      ];
      for (const [names, call] of calls) {
        fail(names);
        expect([await codeOf(call()), await codeOf(call()), await codeOf(call())]).toEqual(["ok", "EIO", "ok"]);
      }
      disk.faults.clear();
      disk.faults.add({ fault: { kind: "error", code: "EIO", when: "before" }, calls: ["close"] });
      expect(await codeOf(handle.close())).toBe("EIO");
      // A failed close still releases the handle.
      expect(await codeOf(handle.stat())).toBe("EBADF");
      disk.faults.clear();
      const rare = disk.faults.add({ fault: { kind: "error", code: "EIO", when: "before" }, perMillion: 250_000 });
      for (let round = 0; round < 400; round++) await codeOf(fs.stat("/1.log"));
      expect(rare.fired).toBeGreaterThan(50);
      expect(rare.fired).toBeLessThan(150);
      expect(() => disk.faults.add({ fault: rare.rule.fault, path: /x/g })).toThrow(RangeError);
    });
  });

  it("a sync that fails before it takes effect leaves the data unsynced", async () => {
    await onDisk(
      async (fs, _host, _world, disk) => {
        await writeFile(fs, "/a", text("first"), true);
        await fs.syncDirectory("/");
        disk.faults.add({ fault: { kind: "error", code: "EIO", when: "before" }, calls: ["fsync"] });
        const handle = await fs.open("/a", CREATE);
        await handle.write(text("other"), 0, 5, 0);
        expect(await codeOf(handle.sync())).toBe("EIO");
        disk.crash();
        expect(new TextDecoder().decode(contentOf(disk, "/a"))).toBe("first");
      },
      { crashModel: "lossy" },
    );
  });

  it("a stalled disk holds every call until it is released, and a slow disk is slow", async () => {
    await onDisk(async (fs, host, world, disk) => {
      await writeFile(fs, "/a", text("x"));
      const handle = await fs.open("/a", CREATE);
      disk.stall();
      world.simulation.at(5_000_000_000, () => disk.release());
      const from = host.clock.monotonic();
      const read = handle.read(new Uint8Array(1), 0, 1, 0);
      await host.clock.sleep(1_000_000_000);
      expect(disk.waits()).toEqual([{ host: "node", task: "main", what: "pread /a on stalled disk disk" }]);
      await read;
      expect(host.clock.monotonic() - from).toBeGreaterThan(5_000_000_000);
      const measureSync = () =>
        measureFastest(
          host,
          () => handle.sync(),
          () => handle.write(text("y"), 0, 1, 0),
        );
      const fast = await measureSync();
      disk.slowDown(1_000);
      expect(await measureSync()).toBeGreaterThan(20 * fast);
    });
  });

  it("if a node is killed during a stall, its calls may or may not take effect, and the disk remains usable", async () => {
    const outcomes = new Set<boolean>();
    for (let seed = 0; seed < 20; seed++) {
      const world = new World(`stall-${seed}`);
      const disk = world.disk();
      const machine = world.simulation.host(
        "node",
        async (host) => {
          const fs = host.fs("local");
          if (host.incarnation === 2) {
            outcomes.add((await fs.readdir("/")).includes("made"));
            return;
          }
          disk.stall();
          await fs.mkdir("/made");
          expect.unreachable();
        },
        { mounts: { local: disk } },
      );
      world.simulation.at(1_000_000_000, () => machine.kill());
      world.simulation.at(2_000_000_000, () => {
        disk.release();
        machine.restart();
      });
      await world.run();
    }
    expect(outcomes).toEqual(new Set([true, false]));
  });

  it(
    "if a node is killed during a large write, the file may get only the first pages of it",
    { tags: ["slow"] },
    async () => {
      const sizes = new Set<number>();
      for (let seed = 0; seed < 40; seed++) {
        const world = new World(`cut-${seed}`);
        const disk = world.disk();
        const machine = world.simulation.host(
          "node",
          async (host) => {
            const handle = await host.fs("local").open("/a", CREATE);
            if (host.incarnation === 2) {
              sizes.add((await handle.stat()).size);
              return;
            }
            disk.stall();
            await handle.write(new Uint8Array(10_000), 0, 10_000, 1_000);
            expect.unreachable();
          },
          { mounts: { local: disk } },
        );
        world.simulation.at(1_000_000_000, () => machine.kill());
        world.simulation.at(2_000_000_000, () => {
          disk.release();
          machine.restart();
        });
        await world.run();
      }
      expect([...sizes].sort((a, b) => a - b)).toEqual([0, 4_096, 8_192, 11_000]);
    },
  );
});

describe("the time of a virtual disk", () => {
  async function timeOf(options: Parameters<typeof onDisk>[1], calls: (handle: FileHandle) => Promise<unknown>) {
    let elapsed = 0;
    await onDisk(async (fs, host) => {
      const handle = await fs.open("/a", CREATE | OpenFlag.DIRECT);
      const from = host.clock.monotonic();
      await calls(handle);
      elapsed = host.clock.monotonic() - from;
    }, options);
    return elapsed;
  }

  it(
    "is limited by the bandwidth and by the operations per second, which all callers share",
    { tags: ["slow"] },
    async () => {
      const megabyte = new Uint8Array(1024 * 1024);
      const bulk = await timeOf({ profile: NETWORK }, async (handle) => {
        await Promise.all(
          Array.from({ length: 30 }, (_, at) => handle.write(megabyte, 0, megabyte.length, at * megabyte.length)),
        );
      });
      expect(bulk).toBeGreaterThan((30 * megabyte.length * 1e9) / NETWORK.bandwidth);
      expect(bulk).toBeLessThan((30 * megabyte.length * 1e9) / NETWORK.bandwidth + 20_000_000);
      const small = await timeOf({ profile: NETWORK }, async (handle) => {
        await Promise.all(Array.from({ length: 3_000 }, (_, at) => handle.write(megabyte, 0, 512, at * 512)));
      });
      expect(3_000 / (small / 1e9)).toBeLessThan(NETWORK.iops * 1.05);
      expect(3_000 / (small / 1e9)).toBeGreaterThan(NETWORK.iops * 0.5);
    },
  );

  it("is short for cached data and long for other data", async () => {
    await onDisk(async (fs, host, _world, disk) => {
      await writeFile(fs, "/a", new Uint8Array(8192), true);
      const handle = await fs.open("/a", OpenFlag.READ);
      const read = (position: number) => handle.read(new Uint8Array(512), 0, 512, position);
      const clear = () => disk.volume.cache.clear();
      const readFirstPage = async () => {
        clear();
        await read(0);
      };
      const warm = await measureFastest(host, () => read(0));
      const cold = await measureFastest(host, () => read(0), clear);
      const warmAgain = await measureFastest(host, () => read(100), readFirstPage);
      const nextPage = await measureFastest(host, () => read(4096), readFirstPage);
      expect(Math.min(cold, nextPage)).toBeGreaterThan(NVME.readLatency[0] as number);
      expect(Math.max(warm, warmAgain)).toBeLessThan(NVME.readLatency[0] as number);
    });
  });
});

describe("the determinism of a virtual disk", () => {
  async function fingerprintOf(seed: string, traced: boolean, content: string): Promise<string> {
    const world = new World(seed, traced);
    const disk = world.disk();
    const machine = world.simulation.host(
      "node",
      async (host) => {
        const fs = host.fs("local");
        const write = async (name: string): Promise<void> => {
          const handle = await fs.open(`/${name}-${host.incarnation}`, CREATE);
          for (let at = 0; at < 50; at++) {
            await handle.write(text(`${content}${at}`), 0, content.length + String(at).length, at * 100);
            if (at % 7 === 0) await handle.sync();
          }
        };
        await Promise.all(["a", "b", "c"].map((name) => write(name)));
      },
      { mounts: { local: disk } },
    );
    world.simulation.at(700_000, () => machine.kill());
    world.simulation.at(800_000, () => machine.restart());
    world.simulation.at(1_500_000, () => machine.powerLoss());
    world.simulation.at(1_600_000, () => machine.restart());
    return (await world.run()).fingerprint;
  }

  it(
    "the same seed gives the same fingerprint, with or without a trace; different content gives another one",
    { tags: ["slow"] },
    async () => {
      await fc.assert(
        fc.asyncProperty(fc.nat(), async (seed) => {
          const first = await fingerprintOf(`d-${seed}`, true, "one");
          expect(await fingerprintOf(`d-${seed}`, false, "one")).toBe(first);
          expect(await fingerprintOf(`d-${seed}`, true, "two")).not.toBe(first);
          expect(await fingerprintOf(`e-${seed}`, true, "one")).not.toBe(first);
        }),
        { numRuns: 10, seed: 1 },
      );
    },
  );
});
