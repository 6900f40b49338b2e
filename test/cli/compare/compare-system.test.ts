// @module-tag slow
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { build } from "../../../files/build.ts";
import { compareSystem } from "../../../cli/compare/compare-system.ts";
import { withEvaluator, type EvaluatorOptions } from "../../../cli/compare/evaluator.ts";
import type { measureInto } from "../../../cli/compare/measure-designs.ts";
import { readSystemFile } from "../../../cli/compare/system-file.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { SYSTEM_FIELDS, valueOfField, withValue } from "../../../evaluation/choice/system-fields.ts";
import { DEFAULT_SYSTEM, isMeasuredAlike } from "../../../evaluation/system.ts";
import { MILLISECOND, MINUTE } from "../../../host/time.ts";
import { say, type Language } from "../../../messages/render.ts";
import { heldBy, measured, named } from "../../evaluation/support/measured.ts";
import { saying } from "../../support/saying.ts";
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
  const request = {
    ...readSystemFile(file),
    designs,
    named: [],
    size: "quick",
    seeds: 6,
    workers: 1,
    sweep,
    verbose: true,
  } as const;
  const out = textTerminal(language);
  const user = new AbortController();
  const context = { out, err: textTerminal(), interrupted: user.signal, commands: new Map() };
  const runners: EvaluatorOptions["runners"] = {
    measure(path, before, wanted) {
      if (until !== undefined) user.abort();
      return measure(path, before, { ...wanted, designs: wanted.designs.slice(0, until) }, context);
    },
    test: ({ design }) => Promise.resolve(heldBy(design.id)),
  };
  await withEvaluator({ workers: 1, runners }, context, (evaluator) => compareSystem(request, evaluator));
  return out.text;
}

const choosing = (design: string): RegExp => saying("headline-plain", { design });

describe("faultline compare --system", () => {
  test("names the design to choose, what the others miss, and the defaults", async () => {
    const file = systemFile(
      "far.json5",
      `{ roundTrip: { "node-node": "20ms" }, needs: { lost: 0, writeP99: "60ms" }, } // far`,
    );
    const text = await compare(file);
    expect(text).toMatch(choosing("raft:read-index"));
    expect(text).toMatch(saying("choice-because"));
    const lost = saying("choice-miss-lost", { value: "5", failure: say("en", "when-machine"), limit: "0" });
    expect(text).toMatch(new RegExp(`single: ${lost.source}\\n +${saying("choice-proof").source}`));
    const slow = saying("choice-miss-writeP99", { value: "82 ms", limit: "60 ms" });
    expect(text).toMatch(new RegExp(`wal-stream:semi:supervised: ${slow.source}`));
    expect(text).toContain("roundTrip: client-primary 120us, within-zone 120us\n");
    const [, plan = ""] =
      /npx (?:--no-install )?faultline replay (\S+single\S+) --finding lost-writes\n/.exec(text) ?? [];
    expect(JSON.parse(readFileSync(plan, "utf8"))).toMatchObject({ topology: "single", seed: 1 });
    expect(await compare(file, undefined, "zh-CN")).toContain(
      say("zh-CN", "headline-plain", { design: "raft:read-index" }),
    );
  });

  test("says what to choose if only a need that the file leaves open rules it out", async () => {
    const open = await compare(systemFile("open.json5", `{ roundTrip: { "node-node": "20ms" }, needs: { lost: 0 } }`));
    expect(open).toMatch(choosing("raft:read-index"));
    expect(open).toMatch(saying("choice-waived", { need: say("en", "choice-need-writeP99") }));
    const file = systemFile(
      "strict.json5",
      `{ roundTrip: { "node-node": "20ms" }, needs: { lost: 0, writeP99: "10ms" } }`,
    );
    const strict = await compare(file);
    expect(strict).toMatch(saying("choice-none"));
    expect(strict).toMatch(
      saying("remedy-looser-needs", { changes: "needs.writeP99 42ms", design: "raft:read-index" }),
    );
  });

  test("names a third site only if the runs with one show that it helps", async () => {
    const within = (time: string): Promise<string> =>
      compare(systemFile("two.json5", `{ machines: { zones: 2 }, needs: { lost: 0, writesBackWithin: "${time}" } }`));
    expect(await within("30min")).toMatch(saying("remedy-third-site", { changes: "machines.zones 3" }));
    expect(await within("1ms")).not.toContain("machines.zones 3");
  });

  test("tries other numbers of copies on the user's machines, unless the file states the number", async () => {
    const on = (machines: string): Promise<string> =>
      compare(systemFile("seven.json5", `{ machines: { ${machines} }, needs: { lost: 0, failures: 2 } }`));
    const design = say("en", "choice-with-copies", { design: "raft:read-index", copies: 5 });
    expect(await on("count: 7")).toMatch(choosing(design));
    expect(await on("count: 7, copies: 3")).toMatch(saying("choice-untried", { design }));
  });

  test("recommends nothing for good before everything is measured", async () => {
    const file = systemFile("cut.json5", `{ roundTrip: { "node-node": "20ms" }, needs: { lost: 0 } }`);
    const early = await compare(file, undefined, "en", 1);
    expect(early).toMatch(saying("choice-nothing"));
    expect(early).toMatch(saying("choice-unmeasured", { designs: "wal-stream:semi:supervised, raft:read-index" }));
    const headline = say("en", "headline-plain", { design: "raft:read-index" });
    expect(await compare(file, undefined, "en", 3)).toMatch(saying("choice-so-far", { headline }));
  });

  test("needs no new runs if only needs, prices or frequencies of failures change", () => {
    for (const field of SYSTEM_FIELDS) {
      const changed = withValue(DEFAULT_SYSTEM, field, valueOfField(DEFAULT_SYSTEM, field) + 1);
      expect(isMeasuredAlike(changed, DEFAULT_SYSTEM), field.path).toBe(
        /^(?:needs|prices|failuresAYear|replication.bandwidth|machines.storage)/.test(field.path),
      );
    }
  });

  test("shows between which values of a field the choice changes", { tags: ["long"] }, async () => {
    const text = await compare(
      systemFile("near.json5", `{ needs: { lost: 0, writeP99: "10ms" } }`),
      "node-node=0.1ms..100ms",
    );
    // With 4 ms, Raft needs 10 ms for 99 of 100 writes, which is the limit.
    const change = { from: "FROM", to: "UNTIL", before: "raft:read-index", after: say("en", "sweep-none") };
    const pattern = saying("sweep-changes", change).source.replaceAll(/FROM|UNTIL/g, "([\\d.]+)ms");
    const [, from, to] = new RegExp(pattern).exec(text) as RegExpExecArray;
    expect(Number(from)).toBeLessThanOrEqual(4);
    expect(Number(to)).toBeGreaterThan(4);
    expect(text).toMatch(saying("sweep-why", { to: `${to}ms`, design: "raft:read-index" }));
    expect(text).toMatch(saying("choice-miss-writeP99"));
  });

  test("says that downtime rests on fewer seeds than the other figures", async () => {
    const { out } = await answer(`compare --quick --verbose --system ${systemFile("plain.json5", "{}")}`);
    expect(out).toMatch(saying("choice-sure-estimates", { seeds: 6, failureSeeds: 2 }));
  });

  test("does not call the choice the same in a sweep in which nothing fits, or only one value is valid", async () => {
    const poor = await compare(systemFile("poor.json5", "{ needs: { budget: 1 } }"), "machineMonth=50..500");
    expect(poor).toMatch(saying("sweep-never", { count: 5 }));
    const few = await compare(systemFile("few.json5", "{ machines: { copies: 3 } }"), "machines.count=2..3");
    expect(few).toMatch(saying("sweep-unmeasured"));
    expect(poor + few).not.toMatch(saying("sweep-same"));
  });

  test("agrees with the plain answer in a sweep, also where a default is ignored", async () => {
    const text = await compare(
      systemFile("far.json5", `{ roundTrip: { "node-node": "20ms" } }`),
      "machineMonth=50..500",
    );
    expect(text).toMatch(saying("sweep-same", { count: 5 }));
    expect(text).not.toMatch(saying("sweep-none"));
  });

  test("takes the load from a trace or from YCSB, apart from what the file says itself", async () => {
    systemFile("trace.csv", "time,op,key,size\n0,get,a,\n1,set,b,300\n2,get,a,\n4,get,c,\n");
    const traced = await compare(systemFile("traced.json5", `{ load: { trace: "trace.csv", rate: 70 } }`));
    expect(traced).toMatch(saying("system-one-zone", { rate: 70, reads: 0.75 }));
    expect(await compare(systemFile("ycsb.json5", `{ load: { ycsb: "b" } }`))).toMatch(
      saying("system-one-zone", { reads: 0.95 }),
    );
    const { err } = await answer(
      `compare --system ${systemFile("no.json5", `{ load: { trace: "no.csv", ycsb: "Z" } }`)}`,
    );
    expect(err).toMatch(saying("system-file-mistakes", { count: 2 }));
    expect(err).toContain(`load.ycsb: ${say("en", "ycsb-unknown", { text: '"Z"', names: "A, B, C, D, E, F" })}`);
    expect(err).toMatch(saying("file-missing"));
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
    expect(() => readSystemFile(wrong)).toThrow(saying("system-file-mistakes", { count: 2 }));
  });

  test("refuses a file with all its mistakes at once, and a sweep of an unknown field", async () => {
    const file = systemFile("bad.json5", `{ disk: { sink: {} }, rate: 5, needs: { lost: "none" } }`);
    const { code, err } = await answer(`compare --system ${file}`);
    expect(code).toBe(254);
    expect(err).toContain(`bad.json5: ${say("en", "system-file-mistakes", { count: 3 })}`);
    for (const part of ["disk.sink", "'sync'", "'load.rate'"]) expect(err).toContain(part);
    expect(err).toMatch(saying("system-file-lost", { place: "needs.lost", text: '"none"' }));
    expect((await answer(`compare --system ${systemFile("cut.json5", "{\n load: {")}`)).err).toMatch(
      saying("system-file-syntax", { line: 2 }),
    );
    const swept = await answer(`compare --system ${systemFile("near.json5", "{}")} --sweep raft.electionTick=5..50`);
    expect(swept.err).toMatch(saying("error-did-you-mean", { names: "'electionTicks'" }));
    const short = await answer(`compare --system ${systemFile("near.json5", "{}")} --sweep nod-node=0.1ms..100ms`);
    expect(short.err).toMatch(saying("error-did-you-mean", { names: "'node-node'" }));
  });
});

test("faultline compare --template writes a file that describes the default system, and never replaces one", async () => {
  process.chdir(folder);
  expect((await answer("compare --template new.json5")).code).toBe(0);
  expect(readFileSync("new.json5", "utf8")).toContain('sync: { p50: "30us", p99: "200us" },');
  expect(await compare("new.json5")).not.toMatch(saying("choice-defaults"));
  expect((await answer("compare --template new.json5")).err).toMatch(saying("template-exists"));
});

describe("the command", () => {
  test("answers with the choice, its reason, settings, test, routing and risks, and shows the rest with --verbose", async () => {
    process.chdir(folder);
    const [short, long] = [
      await answer("compare --system one-rack"),
      await answer("compare --system one-rack --verbose"),
    ];
    const [, paragraph] = short.out.split("\n\n");
    expect(paragraph.split(/\n(?! )/)).toEqual(
      [
        choosing("raft:read-index"),
        saying("tie-clocks"),
        /electionTicks=50/,
        saying("evidence-held"),
        saying("routing-primary"),
        saying("choice-one-zone"),
        saying("yearly-chance"),
      ].map((pattern): unknown => expect.stringMatching(pattern)),
    );
    expect([short, long].map(({ out }) => saying("choice-others").test(out))).toEqual([false, true]);
    expect(long.out).toContain(paragraph);
    expect((await answer("compare --verbose")).err).toMatch(saying("error-needs-system", { option: "verbose" }));
  });

  test("gives the option of a larger standard system that meets the needs, instead of an untested one", async () => {
    const file = systemFile(
      "alone.json5",
      '{ machines: { count: 1 }, needs: { lost: 0, writeP99: "10ms", writesBackWithin: "1min" } }',
    );
    const { out } = await answer(`compare --quick --system ${file}`);
    expect(out).toContain("npx --no-install faultline compare --system one-rack\n");
    expect(out).not.toMatch(saying("remedy-untested"));
  });

  test("names the need that a standard system changes, and the price of its answer in latency", async () => {
    process.chdir(folder);
    const { out } = await answer("compare --system two-sites --verbose");
    const need = { system: "two-sites", place: "needs.writeP99", value: "500ms", usual: "10ms" };
    expect(out).toMatch(saying("system-own-need", need));
    expect(out).toMatch(saying("latency-instead-of-unfit", { design: "wal-stream:standby" }));
  });

  test("chooses a backup for one machine, and says which designs need more", async () => {
    const file = systemFile("one.json5", '{ machines: { count: 1 }, needs: { lost: "1min" } }');
    const { out } = await answer(`compare --system ${file} --verbose`);
    expect(out).toMatch(choosing("object-store:backup"));
    expect(out.slice(out.search(saying("choice-too-large"))).split("\n\n")[0]).toContain("raft:read-index");
  });

  test("refuses to measure only a cluster on one machine", async () => {
    process.chdir(folder);
    const { err } = await answer("compare --measure --system one-machine raft:lease");
    expect(err).toMatch(saying("error-too-large", { designs: "raft:lease" }));
  });
});
