import { afterEach, describe, expect, test, vi } from "vitest";
import { OpenFlag, type FileSystem } from "../../host/file-system.ts";
import { AssertionFailure } from "../../sim/failure.ts";
import { PageCache } from "../../sim/fs/page-cache.ts";
import { UnsyncedData } from "../../sim/fs/unsynced-data.ts";
import type { VirtualDisk } from "../../sim/fs/virtual-disk.ts";
import { OutgoingStream } from "../../sim/network/outgoing-stream.ts";
import { Segment } from "../../sim/network/segment.ts";
import { onDisk, text, writeFile } from "./fs/support/world.ts";
import { bytesOf, World } from "./network/support/world.ts";
import { run, simulation } from "./support/simulate.ts";

afterEach(() => void vi.restoreAllMocks());

test.each([-5, Number.NaN])("an event with the delay %d fails the run", async (delay) => {
  const world = simulation();
  world.at(10, () => world.at(delay, () => undefined));
  expect((await run(world)).failure).toBeInstanceOf(AssertionFailure);
});

test("a failed assertion ends the run at once, although a node has caught its error", async () => {
  const world = simulation();
  let hasGoneOn = false;
  world.host("n1", async (host) => {
    expect(() => world.kernel.assert(false, "this holds")).toThrow();
    await host.clock.sleep(10);
    hasGoneOn = true;
  });
  const { end, failure } = await run(world);
  expect({ end, hasGoneOn, host: failure.place.host }).toEqual({ end: "failed", hasGoneOn: false, host: "n1" });
  expect(failure).toBeInstanceOf(AssertionFailure);
});

describe("a mistake in the page cache fails the run", () => {
  const sync = (fs: FileSystem) => writeFile(fs, "/f", text("data"), true);

  test("a sync that writes nothing", async () => {
    vi.spyOn(UnsyncedData.prototype, "settle").mockReturnValue([]);
    await expect(onDisk(sync)).rejects.toThrow(AssertionFailure);
  });

  test("a sync that leaves the size behind", async () => {
    vi.spyOn(UnsyncedData.prototype, "durableSize", "get").mockReturnValue(0);
    await expect(onDisk(sync)).rejects.toThrow(AssertionFailure);
  });

  const losePowerAfter = (mistake: (disk: VirtualDisk) => void) =>
    onDisk(async (fs, _host, _world, disk) => {
      await writeFile(fs, "/f", text("data"), true);
      await fs.syncDirectory("/");
      await (await fs.open("/f", OpenFlag.READ_WRITE)).write(text("more"), 0, 4, 4);
      mistake(disk);
      disk.crash();
    });

  test("dirty data that a power loss would overlook", async () => {
    await expect(losePowerAfter(({ volume }) => volume.dirtyFiles.clear())).rejects.toThrow(AssertionFailure);
  });

  test("pages that outlast a power loss", async () => {
    const keepPages = () => void vi.spyOn(PageCache.prototype, "clear").mockReturnValue();
    await expect(losePowerAfter(keepPages)).rejects.toThrow(AssertionFailure);
  });
});

describe("a mistake in a connection fails the run", () => {
  function sendTwoMessages(): Promise<unknown> {
    const world = new World();
    world.host("server", async (host) => {
      const connection = await host.net.listen(80).accept();
      while ((await connection.receive()) !== undefined);
    });
    world.host("client", async (host) => {
      const connection = await host.net.connect({ host: "server", port: 80 });
      for (const byte of [1, 2]) await connection.send(bytesOf(byte));
      connection.close();
    });
    return world.run();
  }

  test("a message that has been delivered before", async () => {
    vi.spyOn(Segment.prototype, "content", "get").mockReturnValue(undefined);
    await expect(sendTwoMessages()).rejects.toThrow(AssertionFailure);
  });

  test("a FIN that overtakes a message", async () => {
    vi.spyOn(OutgoingStream.prototype, "segments", "get").mockReturnValue(5);
    await expect(sendTwoMessages()).rejects.toThrow(AssertionFailure);
  });
});
