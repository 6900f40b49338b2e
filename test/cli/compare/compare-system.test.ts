// @module-tag slow
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { build } from "../../../files/build.ts";
import { compareSystem } from "../../../cli/compare/compare-system.ts";
import type { measureInto } from "../../../cli/compare/measure-designs.ts";
import { readSystemFile } from "../../../cli/compare/system-file.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { SYSTEM_FIELDS, valueOfField, withValue } from "../../../evaluation/choice/system-fields.ts";
import { DEFAULT_SYSTEM, isSameTrial } from "../../../evaluation/system.ts";
import { MILLISECOND, MINUTE } from "../../../host/time.ts";
import type { Language } from "../../../messages/render.ts";
import { measured, named } from "../../evaluation/support/measured.ts";
import { answer } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-system-"));
const home = process.cwd();
afterAll(() => {
  process.chdir(home);
  rmSync(folder, { recursive: true });
});

/** Writes a system file into an empty folder, where the command also saves its results. */
function systemFile(name: string, content: string): string {
  process.chdir(folder);
  writeFileSync(name, content);
  return name;
}

/**
 * Stands in for runs: writes take one round trip, or two in WAL streaming; a single node is down for ten minutes, and
 * nothing survives the loss of one of two zones.
 */
const measure: typeof measureInto = (_path, { system }, request) => {
  const changes = request.designs.map(({ id }) => {
    const trips = { single: 0, "raft:read-index": 1, "wal-stream:semi:supervised": 2 }[id] ?? 1;
    const writeP50 = MILLISECOND + trips * system.roundTrip["node-node"];
    const load = { writeP50, writeP99: 2 * writeP50 };
    const failure = id === "single" ? { machine: { down: 10 * MINUTE, lost: 5 } } : {};
    const zone = system.machines.zones === 2 ? { down: system.repair.zone, assumed: 1 } : {};
    return [id, { load, replicaLoad: load, zone, ...failure }] as const;
  });
  const all = measured(Object.fromEntries(changes), system);
  return Promise.resolve({ ...all, batches: all.batches.map((batch) => ({ ...batch, build })) });
};

const designs = ["single", "wal-stream:semi:supervised", "raft:read-index"].map(named);

async function compare(
  file: string,
  sweep?: string,
  language: Language = "en",
  /** The number of designs that are measured before an interruption. */
  until?: number,
): Promise<string> {
  const request = { ...readSystemFile(file), designs, size: "quick", seeds: 6, workers: 1, sweep } as const;
  const out = textTerminal(language);
  const user = new AbortController();
  const context = { out, err: textTerminal(), interrupted: user.signal, commands: new Map() };
  await compareSystem(request, context, (path, before, wanted) => {
    if (until !== undefined) user.abort();
    return measure(path, before, { ...wanted, designs: wanted.designs.slice(0, until) }, context);
  });
  return out.text;
}

const flowing = (text: string): string => text.replaceAll(/\s+/g, " ");

describe("faultline compare --system", () => {
  test("names the design to choose, what the others miss, and the defaults", async () => {
    const file = systemFile(
      "far.json5",
      `{ roundTrip: { "node-node": "20ms" }, needs: { lost: 0, writeP99: "60ms" }, } // far`,
    );
    const text = await compare(file);
    expect(text).toContain("Choose raft:read-index: it is the simplest design that meets the needs.");
    expect(flowing(text)).toContain(
      "single: 5 acknowledged writes are lost when the machine loses power (lag up to 100 ms); allowed: 0 proof:",
    );
    expect(text).toMatch(/wal-stream:semi:supervised: 1 of 100 writes takes longer than 82 ms; allowed: 60 ms/);
    expect(text).toContain("roundTrip: client-primary 120us, within-zone 120us\n");
    const [, plan = ""] = /npx faultline replay (\S+single\S+)/.exec(text) ?? [];
    expect(JSON.parse(readFileSync(plan, "utf8"))).toMatchObject({ topology: "single", seed: 1 });
    expect(await compare(file, undefined, "zh-CN")).toContain("选择 raft:read-index：");
  });

  test("says what to choose if only a need that the file leaves open rules it out", async () => {
    const open = await compare(systemFile("open.json5", `{ roundTrip: { "node-node": "20ms" }, needs: { lost: 0 } }`));
    expect(open).toContain("Choose raft:read-index");
    expect(flowing(open)).toContain("sets no limit for write latency, so its default rules nothing out");
    const file = systemFile(
      "strict.json5",
      `{ roundTrip: { "node-node": "20ms" }, needs: { lost: 0, writeP99: "10ms" } }`,
    );
    expect(await compare(file)).toContain(
      "No design meets all needs.\nWith a looser need (needs.writeP99 42ms), raft:read-index would fit.",
    );
  });

  test("names a third site only if the runs with one show that it helps", async () => {
    const within = (time: string): Promise<string> =>
      compare(systemFile("two.json5", `{ machines: { zones: 2 }, needs: { lost: 0, writesBackWithin: "${time}" } }`));
    expect(await within("30min")).toContain("No design meets all needs.\nA third site would do (machines.zones 3");
    expect(await within("1ms")).not.toContain("third site");
  });

  test("recommends nothing for good before everything is measured", async () => {
    const file = systemFile("cut.json5", `{ roundTrip: { "node-node": "20ms" }, needs: { lost: 0 } }`);
    const early = await compare(file, undefined, "en", 1);
    expect(early).toContain("Too little has been measured for an answer");
    expect(early).toContain("not measured: wal-stream:semi:supervised, raft:read-index");
    expect(await compare(file, undefined, "en", 3)).toContain("Not everything has been measured. So far: Choose");
  });

  test("needs no new runs if only needs, prices or frequencies of failures change", () => {
    for (const field of SYSTEM_FIELDS) {
      const changed = withValue(DEFAULT_SYSTEM, field, valueOfField(DEFAULT_SYSTEM, field) + 1);
      expect(isSameTrial(changed, DEFAULT_SYSTEM), field.path).toBe(
        /^(?:needs|prices|failuresAYear|replication.bandwidth)/.test(field.path),
      );
    }
  });

  test("shows between which values of a field the choice changes", async () => {
    const text = await compare(
      systemFile("near.json5", `{ needs: { lost: 0, writeP99: "10ms" } }`),
      "node-node=0.1ms..100ms",
    );
    // With 4 ms, Raft needs 10 ms for 99 of 100 writes, which is the limit.
    const [, from, to] = /Between ([\d.]+)ms and ([\d.]+)ms, the choice changes from raft:read-index to no design/.exec(
      text,
    ) as RegExpExecArray;
    expect(Number(from)).toBeLessThanOrEqual(4);
    expect(Number(to)).toBeGreaterThan(4);
    expect(text).toContain(`At ${to}ms, raft:read-index misses a need: 1 of 100 writes takes longer than`);
  });

  test("says that downtime rests on fewer seeds than the other figures", async () => {
    const { out } = await answer(`compare --quick --system ${systemFile("plain.json5", "{}")}`);
    expect(flowing(out)).toContain("from 6 seeds, and downtime from at least 2");
  });

  test("does not call the choice the same in a sweep in which nothing fits, or only one value is valid", async () => {
    const poor = await compare(systemFile("poor.json5", "{ needs: { budget: 1 } }"), "machineMonth=50..500");
    expect(poor).toContain("No design meets all needs at the 5 values compared");
    const few = await compare(systemFile("few.json5", "{ machines: { copies: 3 } }"), "machines.count=2..3");
    expect(few).toContain("could not be measured");
    expect(poor + few).not.toContain("The choice is the same");
  });

  test("agrees with the plain answer in a sweep, also where a default is ignored", async () => {
    const text = await compare(
      systemFile("far.json5", `{ roundTrip: { "node-node": "20ms" } }`),
      "machineMonth=50..500",
    );
    expect(text).toContain("The choice is the same at the 5 values compared");
    expect(text).not.toContain("no design");
  });

  test("takes the load from a trace or from YCSB, apart from what the file says itself", async () => {
    systemFile("trace.csv", "time,op,key,size\n0,get,a,\n1,set,b,300\n2,get,a,\n4,get,c,\n");
    const traced = await compare(systemFile("traced.json5", `{ load: { trace: "trace.csv", rate: 70 } }`));
    expect(traced).toContain("70 operations per second, 75 % of them reads");
    expect(await compare(systemFile("ycsb.json5", `{ load: { ycsb: "b" } }`))).toContain("95 % of them reads");
    const { err } = await answer(
      `compare --system ${systemFile("no.json5", `{ load: { trace: "no.csv", ycsb: "Z" } }`)}`,
    );
    expect(err).toContain("2 mistakes");
    expect(err).toContain('load.ycsb: "Z" is not a workload of YCSB; write one of A, B, C, D, E, F');
    expect(err).toContain("there is no such file");
  });

  test("takes disks from fio and round trips from ping", () => {
    const percentile = (p50: number, p99: number) => ({ percentile: { "50.000000": p50, "99.000000": p99 } });
    const jobs = [
      { write: { clat_ns: percentile(17_280, 43_264) }, sync: { lat_ns: percentile(260_416, 1_993_088) } },
      { read: { clat_ns: percentile(90_000, 300_000) }, sync: { lat_ns: { min: 0, max: 0 } } },
    ];
    systemFile("fio.json", `fio: this is a note\n${JSON.stringify({ "fio version": "fio-3.41", jobs })}\n`);
    const times = [0.9, 0.037, 0.032].map((time) => `64 bytes from 10.0.0.2: icmp_seq=1 ttl=64 time=${time} ms\n`);
    systemFile("ping.txt", `PING 10.0.0.2 (10.0.0.2) 56(84) bytes of data.\n${times.join("")}`);
    const sources = `{ disk: { fio: "fio.json" }, roundTrip: { ping: "ping.txt", "client-primary": "5ms" } }`;
    const { system } = readSystemFile(systemFile("measured.json5", sources));
    expect(system.disk).toEqual({ sync: { p50: 277_696, p99: 2_036_352 }, read: { p50: 90_000, p99: 300_000 } });
    expect(system.roundTrip).toEqual({ "client-primary": 5_000_000, "node-node": 37_000, "within-zone": 37_000 });
    const wrong = systemFile("wrong.json5", `{ disk: { fio: "ping.txt" }, roundTrip: { ping: "fio.json" } }`);
    expect(() => readSystemFile(wrong)).toThrow("2 mistakes");
  });

  test("refuses a file with all its mistakes at once, and a sweep of an unknown field", async () => {
    const file = systemFile("bad.json5", `{ disk: { sink: {} }, rate: 5, needs: { lost: "none" } }`);
    const { code, err } = await answer(`compare --system ${file}`);
    expect(code).toBe(254);
    expect(err).toContain("bad.json5: 3 mistakes");
    for (const part of ["disk.sink", "'sync'", "'load.rate'", 'needs.lost is "none"; write a number of writes']) {
      expect(err).toContain(part);
    }
    expect((await answer(`compare --system ${systemFile("cut.json5", "{\n load: {")}`)).err).toContain("line 2");
    const swept = await answer(`compare --system ${systemFile("near.json5", "{}")} --sweep raft.electionTick=5..50`);
    expect(swept.err).toContain("'raft.electionTicks'");
    const short = await answer(`compare --system ${systemFile("near.json5", "{}")} --sweep nod-node=0.1ms..100ms`);
    expect(short.err).toContain("did you mean 'node-node'?");
  });
});

test("faultline compare --template writes a file that describes the default system, and never replaces one", async () => {
  process.chdir(folder);
  expect((await answer("compare --template new.json5")).code).toBe(0);
  expect(readFileSync("new.json5", "utf8")).toContain('sync: { p50: "30us", p99: "200us" },');
  expect(await compare("new.json5")).not.toContain("Defaults used");
  expect((await answer("compare --template new.json5")).err).toContain("exists already");
});

describe("the command", () => {
  test("names the need that a standard system changes, and the price of its answer in latency", async () => {
    process.chdir(folder);
    const out = flowing((await answer("compare --system two-sites")).out);
    expect(out).toContain("The system two-sites sets needs.writeP99 to 500ms instead of the default 10ms.");
    expect(out).toMatch(/Writes take \d{3} ms \(p99\) instead of \d\.\d ms with wal-stream/);
  });

  test("chooses a backup for one machine, and says which designs need more", async () => {
    const file = systemFile("one.json5", '{ machines: { count: 1 }, needs: { lost: "1min" } }');
    const out = flowing((await answer(`compare --system ${file}`)).out);
    expect(out).toContain("Choose object-store:backup");
    expect(out).toMatch(/These designs need more than one machine: .*raft:read-index/);
  });

  test("refuses to measure only a cluster on one machine", async () => {
    process.chdir(folder);
    const { err } = await answer("compare --measure --system one-machine raft:lease");
    expect(flowing(err)).toContain("the system has one machine, which is not enough for raft:lease");
  });
});
