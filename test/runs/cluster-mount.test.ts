import { expect, it } from "vitest";
import { OpenFlag } from "../../host/file-system.ts";
import { SECOND } from "../../host/time.ts";
import { attributeTimes } from "../../runs/cluster.ts";
import { LINUX_MOUNT } from "../../scenarios/definition/machines.ts";
import { SharedDisk } from "../../sim/fs/shared/shared-disk.ts";
import { DirectCarrier } from "../sim/fs/support/direct-carrier.ts";
import { World } from "../sim/fs/support/world.ts";

/** Measures after how many seconds a listed directory shows a file that another host has created since. */
async function secondsUntilListed(plan: typeof LINUX_MOUNT): Promise<number> {
  const world = new World();
  const { simulation } = world;
  const disk = new SharedDisk(simulation.kernel, "shared", new DirectCarrier(simulation.kernel), {
    mount: attributeTimes(plan),
  });
  let seen = 0;
  simulation.host(
    "reader",
    async (host) => {
      while ((await host.fs("shared").readdir("/")).length === 0) await host.clock.sleep(SECOND);
      seen = Math.round(host.clock.monotonic() / SECOND);
    },
    { mounts: { shared: disk } },
  );
  simulation.host(
    "writer",
    async (host) => {
      await host.clock.sleep(SECOND / 2);
      await host.fs("shared").open("/new", OpenFlag.WRITE | OpenFlag.CREATE);
    },
    { mounts: { shared: disk } },
  );
  await world.run();
  return seen;
}

it("a mount caches directories for 30 s unless actimeo is set (see acdirmin and actimeo in nfs(5))", async () => {
  expect(await secondsUntilListed(LINUX_MOUNT)).toBe(30);
  expect(await secondsUntilListed({ attributeCacheMin: 3 * SECOND, attributeCacheMax: 3 * SECOND })).toBe(3);
});
