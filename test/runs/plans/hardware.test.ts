import { expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { diskProfile, linkProfile } from "../../../runs/plans/hardware.ts";
import { NVME, SSD } from "../../../sim/fs/disk-profile.ts";
import { networkProfiles } from "../../../sim/network/profile.ts";

test("a disk takes numbers, and has all others from the profile that it is like", () => {
  expect(diskProfile("nvme")).toBe(NVME);
  const disk = diskProfile({ like: "nvme", sync: 5 * MILLISECOND, iops: 100 });
  expect(disk).toMatchObject({ iops: 100, bandwidth: NVME.bandwidth, readLatency: NVME.readLatency });
  const { flushLatency = [] } = disk ?? {};
  expect(flushLatency[4]).toBe(5 * MILLISECOND);
  // Rare operations stay as much slower than the median.
  expect((flushLatency.at(-1) ?? 0) / (flushLatency[4] ?? 1)).toBeCloseTo(
    (NVME.flushLatency.at(-1) ?? 0) / (NVME.flushLatency[4] ?? 1),
  );
  expect(diskProfile({ read: MILLISECOND })?.writeLatency).toBe(SSD.writeLatency);
  expect(diskProfile({ like: "network", sync: MILLISECOND })?.flushLatency).toContain(MILLISECOND);
});

test("one operation in a hundred takes longer than the given latency, and the median stays", () => {
  const { flushLatency = [] } = diskProfile({ like: "nvme", sync: MILLISECOND, syncP99: 20 * MILLISECOND }) ?? {};
  expect([flushLatency[50], flushLatency[99]]).toEqual([MILLISECOND, 20 * MILLISECOND]);
  expect(flushLatency).toEqual([...flushLatency].sort((a, b) => a - b));
});

test("measured syncs replace the latencies of writes and syncs", () => {
  const syncTimes = [100, 200, 900].map((microseconds) => microseconds * 1_000);
  const disk = diskProfile({ like: "nvme", syncTimes });
  expect(disk).toMatchObject({ writeLatency: [0, 0], flushLatency: syncTimes, readLatency: NVME.readLatency });
});

test("a network takes numbers too", () => {
  expect(linkProfile("region")).toBe(networkProfiles.region);
  expect(linkProfile({ latency: 3 * MILLISECOND })).toEqual({ ...networkProfiles.rack, latency: 3 * MILLISECOND });
});
