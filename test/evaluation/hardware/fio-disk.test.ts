import { describe, expect, test } from "vitest";
import { diskOfFio } from "../../../evaluation/hardware/fio-disk.ts";

const times = (p50: number, p99 = 4 * p50) => ({ percentile: { "50.000000": p50, "99.000000": p99 } });
const did = (p50: number, more = {}) => ({ total_ios: 500, clat_ns: times(p50), ...more });
const synced = (p50: number, N = 500) => ({ write: did(10_000), sync: { total_ios: 0, lat_ns: { N, ...times(p50) } } });
const job = (jobname: string, options: object, results: object) => ({ jobname, "job options": options, ...results });
const report = (jobs: object[], more = {}) => `${JSON.stringify({ ...more, jobs }, undefined, 2)}\n`;
const disk = (...jobs: object[]) => diskOfFio(report(jobs));

describe("a durable write in fio's JSON", () => {
  test("is the write and its sync", () => {
    expect(disk(job("wal", { fdatasync: "1" }, synced(600_000)))).toEqual({
      sync: { job: "wal", latency: { p50: 610_000, p99: 2_440_000 }, bytes: 4_096, caveats: [] },
      read: undefined,
    });
  });

  test.each(["1", "sync", "dsync"])("is the write alone with sync=%s, even as a global option", (sync) => {
    const output = report([job("wal", {}, { write: did(900_000) })], { "global options": { sync } });
    expect(diskOfFio(output).sync).toMatchObject({ latency: { p50: 900_000 } });
  });

  test("includes the submission, in which buffered libaio does its work", () => {
    const write = did(1_000, { slat_ns: { mean: 700_000 } });
    expect(disk(job("aio", { sync: "1" }, { write })).sync).toMatchObject({ latency: { p50: 701_000 } });
  });

  test("is read in microseconds from version 2", () => {
    const write = { total_ios: 9, clat: { percentile: { "50.00": 800, "99.00": 950 } } };
    expect(disk(job("old", { sync: "1" }, { write })).sync).toMatchObject({ latency: { p50: 800_000, p99: 950_000 } });
  });

  test.each([
    ["zeros for syncs that never ran", {}, synced(0), "fio-not-synced"],
    ["O_DIRECT alone", { direct: "1", sync: "0" }, { write: did(80_000) }, "fio-not-synced"],
    ["one sync at the end", { end_fsync: "1" }, { write: did(8_000) }, "fio-not-synced"],
    ["sync_file_range", { sync_file_range: "write:1" }, synced(20_000), "fio-not-synced"],
    ["a version that does not time syncs", { fsync: "1" }, { write: did(8_000) }, "fio-no-percentiles"],
    ["a sync after many writes", { fsync: "256" }, synced(9_000_000, 2), "fio-large"],
    ["large writes", { bs: "4k,1MiB", fsync: "1" }, synced(9_000_000), "fio-large"],
    ["a job that failed", { fsync: "1" }, { ...synced(50_000), error: 28 }, "fio-failed"],
    ["tmpfs", { sync: "1" }, { write: did(1_500) }, "fio-memory"],
  ])("is not taken from %s", (_, options, results, id) => {
    expect(disk(job("j", options, results)).sync).toMatchObject({ id });
  });
});

describe("of several jobs", () => {
  const scan = job("scan", { rw: "randread", bs: "1m" }, { read: did(7_000_000) });
  const cached = job("cached", { rw: "read" }, { read: did(6_000) });
  const deep = job("deep", { rw: "randread", ioengine: "io_uring", iodepth: "32" }, { read: did(900_000) });
  const point = job("point", { rw: "randread", ioengine: "psync", iodepth: "32" }, { read: did(120_000) });
  const baseline = job("twin", { rw: "randread" }, { read: did(100_000) });

  test("small random reads without a queue count, and the slowest of them, in any order", () => {
    const jobs = [scan, cached, deep, baseline, point];
    for (const order of [jobs, jobs.toReversed()]) expect(disk(...order).read).toMatchObject({ job: "point" });
  });

  test("a queue is mentioned if there is nothing better, and read-ahead is not taken", () => {
    expect(disk(scan, deep).read).toMatchObject({ job: "deep", caveats: [{ id: "fio-queued" }] });
    expect(disk(cached).read).toMatchObject({ id: "fio-sequential" });
  });

  test("the transferred bytes count for more than the options of a group", () => {
    const group = job("all", { rw: "randread", bs: "4k" }, { read: did(5_000_000, { io_kbytes: 256_000 }) });
    expect(disk(group).read).toMatchObject({ id: "fio-large", params: { size: 512 } });
  });

  test("appended runs all count, but of interim reports only the last", () => {
    const wal = (p50: number) => report([job("wal", { fsync: "1" }, synced(p50))]);
    const found = diskOfFio(`note: both iodepth >= 1 and…\n${wal(900_000)}${wal(300_000)}${report([point])}`);
    expect(found).toMatchObject({ sync: { latency: { p50: 310_000 } }, read: { job: "point" } });
  });

  test("those of remote clients are read", () => {
    const output = JSON.stringify({ client_stats: [baseline, { jobname: "All clients", read: did(500_000) }] });
    expect(diskOfFio(output).read).toMatchObject({ job: "twin" });
  });
});

describe("fio's default text", () => {
  const output = `big: (g=0): rw=randread, bs=(R) 1024KiB-1024KiB, (W) 1024KiB-1024KiB, (T) 1024KiB-1024KiB, ioengine=psync, iodepth=1
mix: (g=1): rw=randrw, bs=(R) 4096B-4096B, (W) 4096B-4096B, (T) 4096B-4096B, ioengine=psync, iodepth=1
fio-3.33
big: (groupid=0, jobs=1): err= 0: pid=7: Sat Jan  3 10:00:00 2026
  read: IOPS=50, BW=50MiB/s
    clat percentiles (msec):
     | 50.00th=[   19], 99.00th=[   40]
mix: (groupid=1, jobs=1): err= 0: pid=8: Sat Jan  3 10:00:01 2026
  read: IOPS=387, BW=1551KiB/s
    clat (usec): min=2, max=4986, avg=335.54, stdev=911.46
    clat percentiles (usec):
     |  1.00th=[   40], 50.00th=[   60],
     | 99.00th=[ 2802], 99.50th=[ 5014]
  write: IOPS=482, BW=1932KiB/s; 0 zone resets
    clat percentiles (nsec):
     | 50.00th=[14784], 99.00th=[39680]
  fsync/fdatasync/sync_file_range:
    sync percentiles (msec):
     | 50.00th=[    3], 99.00th=[   12]
     issued rwts: total=57,71,0,70 short=0,0,0,0 dropped=0,0,0,0
`;

  test.each(["\n", "\r\n"])("has a unit for each table, with the line ending %j", (ending) => {
    expect(diskOfFio(output.replaceAll("\n", ending))).toMatchObject({
      read: { job: "mix", latency: { p50: 60_000, p99: 2_802_000 } },
      sync: { job: "mix", latency: { p50: 3_014_784, p99: 12_039_680 } },
    });
  });

  test("shows rare syncs by their number", () => {
    expect(diskOfFio(output.replace("57,71,0,70", "57,7100,0,7")).sync).toMatchObject({ id: "fio-large" });
  });

  test("shows sync_file_range by the number of short writes", () => {
    expect(diskOfFio(output.replace("0,70 short=0,0", "0,0 short=0,70")).sync).toMatchObject({ id: "fio-not-synced" });
    expect(diskOfFio(output.replace("0,70 short=0,0", "0,0 short=70,0")).sync).toMatchObject({ job: "mix" });
  });

  test("without syncs has no durable write", () => {
    expect(diskOfFio(output.slice(0, output.indexOf("  fsync/"))).sync).toMatchObject({ id: "fio-not-synced" });
  });
});

test.each(["", "3;fio-3.33;a;0;0;0", '{"jobs":[null,7,{"read":[]}]}', '{\n"jobs": [{'])(
  "%j has no latencies",
  (text) => {
    expect(diskOfFio(text)).toEqual({ sync: undefined, read: undefined });
  },
);
