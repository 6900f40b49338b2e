import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { english } from "../../../messages/english.ts";
import { say } from "../../../messages/render.ts";
import { deterministicPart, readSuiteReport, type SuiteReport } from "../../../report/suite-report.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { modesOf, type Suite } from "../../../runs/suite.ts";
import { suites } from "../../../scenarios/suites/suites.ts";
import { pattern, saying } from "../../support/saying.ts";
import { useSteppingClock } from "../../support/stepping-clock.ts";
import { answer, bundled, faultline } from "../support/faultline.ts";

const FIXTURES = join(import.meta.dirname, "../fixtures");

let folder = "";

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "faultline-suite-"));
  await bundled();
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

const at = (name: string): string => join(folder, name);
const read = (name: string): SuiteReport => readSuiteReport(JSON.parse(readFileSync(at(name), "utf8")));
const stable = (report: SuiteReport): string => JSON.stringify(deterministicPart(report));

describe("a suite", { tags: ["long"] }, () => {
  // One topology has cases, modes and claims of each verdict.
  const topology = "shared-disk:as-written";
  const words = `run --suite ci --seeds 1 --design ${topology}`;
  const suite = suites.get("ci") as Suite;
  const modes = modesOf(suite, scenarios).filter((mode) => mode.topology === topology).length;
  const cases = suite.cases.filter(({ plan }) => plan.topology === topology).length;
  let whole: Awaited<ReturnType<typeof faultline>>;

  beforeAll(async () => {
    whole = await faultline(`${words} --workers 1 --reporter list --reporter json=${at("whole.json")}`);
    for (const index of [1, 2, 3]) {
      const workers = index === 1 ? 2 : 1;
      const shard = await answer(`${words} --workers ${workers} --shard ${index}/3 --blob ${at(`${index}.blob`)}`);
      expect([index, shard.code, shard.err]).toEqual([index, 0, ""]);
    }
  });

  test("prints its size, a line for every mode, and how to replay one", () => {
    const { code, out, err } = whole;
    expect(err).toBe("");
    // With so few seeds, some expectations stay undecided.
    expect([0, 2]).toContain(code);
    const all = cases + modes;
    const size = `${cases} cases, ${say("en", "count-pair", { count: modes })} · ${modes} seeds · 1 worker`;
    expect(out).toMatch(pattern`^suite ci · ${size} · build [0-9a-f]{7}\n`);
    const violated = saying("run-violated-as-expected", { expectation: saying("expect-violates", { what: "SD-3" }) });
    expect(out).toMatch(pattern`✔ stale-manifest · ${topology} · ${saying("harm-stale-reads")} · ${violated}`);
    expect(out).toMatch(
      pattern`\n${saying(code === 0 ? "results-met" : "results-undecided")} · ${saying("run-met", { met: /\d+/, all })}.*\n$`,
    );
    expect(out).toMatch(/replay:\n {2}npx faultline replay .* --build [0-9a-f]{7}\n/);
    for (const line of out.split("\n")) expect(line.length).toBeLessThanOrEqual(100);
  });

  test("gives the same report in shards, one on two workers, as in one run on one worker, except for timings", async () => {
    const blobs = [3, 1, 2].map((index) => at(`${index}.blob`)).join(" ");
    const { code, out, err } = await answer(`merge ${blobs} --reporter list --reporter json=${at("merged.json")}`);
    expect([code, err]).toEqual([whole.code, ""]);
    expect(out).toMatch(
      pattern`^suite ci · ${cases} cases, ${saying("count-pair", { count: modes })} · 3 parts · build`,
    );
    expect(stable(read("merged.json"))).toBe(stable(read("whole.json")));
    const { entries, timings } = read("merged.json");
    expect(entries.map(({ counts }) => counts.seeds)).toEqual([
      ...Array.from({ length: cases }, () => 1),
      ...Array.from({ length: modes }, () => 1),
    ]);
    expect(timings.entrySeconds).toHaveLength(cases + modes);
  });

  test("leaves an expectation undecided in one shard, which fails the run unless a blob is written", async () => {
    const alone = await answer("run compaction-race --design shared-disk:as-written --seeds 4 --shard 1/4");
    expect(alone.code).toBe(2);
    const expectation = saying("expect-violates", { what: "SD-2" });
    expect(alone.out).toMatch(
      pattern`${saying("run-undecided")} · ${saying("run-expected-within", { expectation, seeds: 50 })}`,
    );
    expect(alone.out).toContain(english["problem-one-shard-only"]);
    const kept = await answer(
      `run compaction-race --design shared-disk:as-written --seeds 4 --shard 1/4 --blob ${at("alone.blob")}`,
    );
    expect(kept.code).toBe(0);
    expect(kept.out).toMatch(pattern`\n${saying("results-met")} · ${saying("run-merge-decides")}.*\n$`);
  });

  test("of one scenario is merged under the same title, with the seeds of all shards", async () => {
    const modes = "run compaction-race --design single --design wal-stream:async --seeds 2 --workers 1";
    for (const index of [1, 2]) await answer(`${modes} --shard ${index}/2 --blob ${at(`half-${index}.blob`)}`);
    const { out } = await answer(`merge ${at("half-1.blob")} ${at("half-2.blob")}`);
    expect(out).toMatch(/^compaction-race · 2 designs · 2 parts · build/);
    expect(out).toMatch(saying("compare-kept", { runs: saying("count-run", { count: 2 }) }));
  });

  test("is not merged if a shard is missing, duplicate, damaged or from another run", async () => {
    const merge = async (...names: string[]) => {
      const { code, out, err } = await answer(`merge ${names.map(at).join(" ")} --reporter json=${at("never.json")}`);
      expect([code, out]).toEqual([254, ""]);
      expect(existsSync(at("never.json"))).toBe(false);
      return err;
    };
    expect(await merge("1.blob", "3.blob")).toMatch(saying("merge-shard-missing", { shards: "2/3" }));
    expect(await merge("1.blob", "2.blob", "2.blob", "3.blob")).toMatch(saying("merge-shard-twice", { shard: "2/3" }));
    await answer(`run --suite ci --seeds 1 --workers 1 --design single --shard 2/3 --blob ${at("other.blob")}`);
    expect(await merge("1.blob", "other.blob", "3.blob")).toMatch(
      saying("merge-options-differ", { option: "topology" }),
    );
    await answer(`run compaction-race --design single --seeds 1 --workers 1 --shard 1/4 --blob ${at("no-suite.blob")}`);
    expect(await merge("1.blob", "no-suite.blob")).toMatch(saying("merge-suites-differ"));
    const blob = readFileSync(at("1.blob"), "utf8");
    writeFileSync(at("cut.blob"), blob.slice(0, 500));
    expect(await merge("cut.blob", "2.blob", "3.blob")).toContain(`cut.blob: ${say("en", "blob-cut")}`);
    writeFileSync(at("edited.blob"), blob.replace('"failed":0', '"failed":1'));
    expect(await merge("edited.blob", "2.blob", "3.blob")).toContain(`edited.blob: ${say("en", "blob-changed")}`);
    writeFileSync(at("foreign.blob"), '{"name": "something else"}');
    expect(await merge("foreign.blob")).toContain(`foreign.blob: ${say("en", "blob-foreign")}`);
    writeFileSync(at("binary.blob"), Uint8Array.from([0, 255, 3, 1]));
    expect(await merge("binary.blob")).toContain(`binary.blob: ${say("en", "file-not-utf-8")}`);
    expect(await merge("whole.json")).toContain(`whole.json: ${say("en", "file-is-report")}`);
  });
});

describe("reports", () => {
  const unwritable = (path: string, code: "ENOTDIR" | "EISDIR" | "ENOSPC"): string =>
    `error: ${say("en", "output-unwritable", { path, reason: say("en", `output-${code}`) })}\n`;

  test(
    "that cannot be written end the command before the first seed, and existing files stay as they are",
    { tags: ["long"] },
    async () => {
      writeFileSync(at("file"), "");
      const old = '{"format":"faultline-report"}';
      writeFileSync(at("old.json"), old);
      const run = `run compaction-race --design single --seed 1 --reporter json=${at("old.json")} --reporter dot`;
      const refused = await answer(`${run} --reporter junit=${at("file/junit.xml")}`);
      expect([refused.code, refused.out]).toEqual([255, ""]);
      expect(refused.err).toBe(unwritable(at("file/junit.xml"), "ENOTDIR"));
      expect((await answer(`${run} --blob ${at(".")}`)).err).toBe(unwritable(at("."), "EISDIR"));
      expect(readFileSync(at("old.json"), "utf8")).toBe(old);
      expect(readdirSync(at(".")).filter((name) => name.endsWith(".tmp"))).toEqual([]);
    },
  );

  test("are written into new folders", { tags: ["long"] }, async () => {
    const { code, out } = await answer(
      `run compaction-race --design single --seed 1 --reporter json=${at("deep/er/report.json")} ` +
        `--reporter list=${at("list.txt")} --reporter dot`,
    );
    expect(code).toBe(0);
    expect(out).toContain("\n.\n");
    expect(read("deep/er/report.json").verdict).toBe("as-expected");
    expect(readFileSync(at("list.txt"), "utf8")).toMatch(
      pattern`✔ ${saying("data-safe")} · ${saying("run-held-as-expected")}\n\n${saying("results-met")} .*\n$`,
    );
    expect(readdirSync(at("deep/er"))).toEqual(["report.json"]);
  });

  test.skipIf(!existsSync("/dev/full"))("fail with one line if the disk is full", { tags: ["long"] }, async () => {
    const { code, err } = await answer(
      `run compaction-race --design single --seed 1 --reporter json=/dev/full --reporter json=${at("kept.json")}`,
    );
    expect(code).toBe(255);
    expect(err).toMatch(pattern`^${unwritable("/dev/full", "ENOSPC")}${saying("results-missed")} .*\n$`);
    expect(read("kept.json").verdict).toBe("as-expected");
    expect(statSync("/dev/full").isFile()).toBe(false);
  });

  test("of a saved run whose time is up say how to continue it", { tags: ["long"] }, async () => {
    const file = at("timed.run");
    const { err } = await answer(`run compaction-race --design single --time 1s --workers 1 --resume ${file}`);
    expect(err).toBe(`${say("en", "console-resumable", { path: file })}\n`);
  });

  test("as JSON are the only output", { tags: ["long"] }, async () => {
    const { out } = await answer("run compaction-race --design single --seed 1 --reporter json");
    expect(readSuiteReport(JSON.parse(out)).entries[0]?.counts.verdicts.holds).toBe(1);
  });
});

describe("a run ends", () => {
  test("when the time is up", { tags: ["long"] }, async () => {
    useSteppingClock(5);
    const words = `run compaction-race --design single --time 0.2s --workers 2 --reporter json=${at("time.json")}`;
    const { code } = await answer(words);
    const { ended, entries, timings } = read("time.json");
    expect([code, ended]).toEqual([0, "time"]);
    expect(entries[0]?.planned).toBeNull();
    expect(entries[0]?.counts.seeds).toBeGreaterThan(1);
    expect(timings.seconds).toBeGreaterThanOrEqual(0.2);
  });

  test("at the first unexpected seed with --bail, and names it", { tags: ["long"] }, async () => {
    const words = `run ${join(FIXTURES, "careless.mjs")} --design shared-disk:as-written --seeds 1000 --bail --workers 1`;
    const { code, out } = await answer(`${words} --reporter list --reporter json=${at("bail.json")}`);
    expect(code).toBe(1);
    expect(out).toMatch(
      pattern`✘ ${saying("harm-failed-reads")} · ${saying("run-unexpected")}[^]*\n${saying("results-missed")} · ${saying("run-bailed")}`,
    );
    const { ended, entries } = read("bail.json");
    expect(ended).toBe("bail");
    expect(entries[0]?.unexpected).toHaveLength(1);
    expect(entries[0]?.unexpected[0]?.fingerprint).toMatch(/^[0-9a-f]{4}( [0-9a-f]{4}){3}$/);
  });

  test("at Ctrl-C, with all reports written and exit code 130", { tags: ["long"] }, async () => {
    const words = `run --suite ci --seeds 100000 --workers 2 --reporter list --reporter json=${at("interrupted.json")}`;
    const { code, out, err } = await faultline(words, "build");
    expect(err).toMatch(saying("console-takes-minutes"));
    expect(code).toBe(130);
    expect(out).toMatch(saying("run-after", { done: /\d+/, all: /\d{7,}/ }));
    expect(out).not.toMatch(saying("problem-too-few-seeds"));
    expect(read("interrupted.json")).toMatchObject({ ended: "interrupted", verdict: "undecided" });
  });

  test("with exit code 2 after too few seeds", { tags: ["long"] }, async () => {
    const { code, out } = await answer("run compaction-race --design shared-disk:as-written --seeds 1");
    expect(code).toBe(2);
    expect(out).toMatch(saying("problem-too-few-seeds", { seeds: 1, needed: 50 }));
  });
});

describe("a scenario file", () => {
  test("runs on the given topology", { tags: ["long"] }, async () => {
    const { code, out } = await answer(`run ${join(FIXTURES, "careless.mjs")} --design single --seeds 3 --workers 1`);
    expect(out).toMatch(/^careless · single · 3 seeds/);
    expect(code).toBe(0);
  });

  test("is part of the replay command if its expectation is missed", { tags: ["long"] }, async () => {
    const file = join(FIXTURES, "careless.mjs");
    const { code, out } = await answer(`run ${file} --seeds 2 --workers 1`);
    expect(code).toBe(1);
    expect(out).toMatch(
      saying("problem-unforeseen-finding", { title: pattern`${saying("story-title-table-vanished")} \(SD-2\)` }),
    );
    expect(out).toContain(`npx faultline replay ${file} --design shared-disk:as-written --seed`);
  });

  test.each([
    ["draws from the machine's randomness", "Math.random()"],
    ["does so when it is loaded", "LOADED"],
    ["counts its calls", "calls++"],
    ["reads the clock", "Date.now() % 1000"],
  ])("that %s is refused in one line with exit code 255", async (_, value) => {
    mkdirSync(at("own"), { recursive: true });
    const file = at(`own/${value.replaceAll(/\W/g, "")}.mjs`);
    const careless = JSON.stringify(join(FIXTURES, "careless.mjs"));
    writeFileSync(
      file,
      `import careless from ${careless};
       const LOADED = Math.random();
       let calls = 0;
       export default { ...careless, plan: (random) => ({ ...careless.plan(random), limit: Math.floor(1e9 + 1e6 * (${value})) }) };`,
    );
    const { code, out, err } = await answer(`run ${file} --seeds 3`);
    expect([code, out]).toEqual([255, ""]);
    expect(err).toMatch(
      pattern`^error: ${saying("scenario-file", { path: /.*/, reason: saying("scenario-drifts", { seed: /\d/, place: "limit" }) })}\n$`,
    );
  });

  test(
    "whose plans differ in some seeds only is nondeterministic, with exit code 255",
    { tags: ["long"] },
    async () => {
      const { code, out } = await answer(
        `run ${join(FIXTURES, "rarely-drifting.mjs")} --seed-base 5 --seeds 2 --workers 1`,
      );
      expect(code).toBe(255);
      expect(out).toMatch(saying("run-nondeterministic-seed", { seed: /\d+/, entry: "rarely-drifting" }));
      expect(out).toContain("the scenario draws another plan each time");
    },
  );

  const notNumber = (place: string, received: string): RegExp =>
    saying("plan-must-be", { place, expected: saying("type-number"), received });

  test.each<[string, string | undefined, string | RegExp]>([
    ["missing.mjs", undefined, saying("file-missing")],
    ["syntax.mjs", "export default {", saying("scenario-unloadable")],
    ["throws.mjs", "throw new Error('no luck')", saying("scenario-unloadable", { reason: "no luck" })],
    ["import.mjs", "import 'no-such-package'; export default 1", "Cannot find package 'no-such-package'"],
    ["named.mjs", "export const scenario = {}", saying("scenario-no-default", { names: /scenario/ })],
    ["number.mjs", "export default 7", saying("scenario-export")],
    [
      "mistyped.mjs",
      "export default { sumary: 'x' }",
      saying("scenario-no-field", { field: "sumary", meant: saying("error-did-you-mean", { names: "'summary'" }) }),
    ],
    ["number-of.mjs", scenario("expectations: 3"), saying("scenario-expectations")],
    [
      "topology.mjs",
      scenario("expectations: new Map([['paxos', { kind: 'holds' }]])"),
      saying("scenario-topology", { input: '"paxos"' }),
    ],
    ["kind.mjs", scenario("expectations: new Map([['single', { kind: 'works' }]])"), saying("scenario-expectation")],
    [
      "vague.mjs",
      scenario("expectations: { single: { kind: 'violates' } }"),
      saying("scenario-missing", { place: "expectations.single.finding" }),
    ],
    ["empty.mjs", scenario("expectations: new Map()"), saying("scenario-no-expectations")],
    ["planless.mjs", scenario("plan: 3"), saying("scenario-plan")],
    [
      "failing.mjs",
      scenario("plan() { throw new Error('no luck') }"),
      saying("scenario-plan-failed-at", { reason: "no luck" }),
    ],
    [
      "clients.mjs",
      scenario("plan: () => ({ cluster: { replicas: 'two' } })"),
      saying("scenario-plan-invalid", { reason: notNumber("cluster.replicas", '"two"') }),
    ],
  ])("%s is refused in one line with exit code 254", async (name, content, complaint) => {
    mkdirSync(at("own"), { recursive: true });
    if (content !== undefined) writeFileSync(at(`own/${name}`), content);
    const { code, out, err } = await answer(`run ${at(`own/${name}`)}`);
    expect(err.split("\n")[0]).toMatch(complaint);
    expect(err).not.toMatch(/^\s+at /m);
    expect([code, out]).toEqual([254, ""]);
  });

  test("with several mistakes is told all of them at once", async () => {
    mkdirSync(at("own"), { recursive: true });
    const plan = `{ disks: { local: "tape" }, netwrk: "rack", network: { latency: "5ms" }, faults: [{ fault: "partitoin", at: "1s" }] }`;
    writeFileSync(
      at("own/wrong.mjs"),
      `export default { name: "my scenario", expectations: ["raft:read-indx"], plan: ${plan} };`,
    );
    const { code, err } = await answer(`run ${at("own/wrong.mjs")}`);
    expect(code).toBe(254);
    const meant = (problem: RegExp, name: string): RegExp =>
      saying("scenario-remedy", { problem, remedy: saying("error-did-you-mean", { names: `'${name}'` }) });
    expect(err).toMatch(pattern`wrong\.mjs: ${saying("scenario-problems", { count: 7 })}`);
    expect(err).toMatch(saying("scenario-problem", { problem: saying("scenario-name") }));
    expect(err).toMatch(meant(saying("scenario-topology", { input: '"raft:read-indx"' }), "raft:read-index"));
    const reasons = [
      saying("plan-must-be", {
        place: "disks.local",
        expected: saying("type-one-of", { values: /"nvme", .*/ }),
        received: '"tape"',
      }),
      meant(saying("plan-no-field", { place: "netwrk" }), "network"),
      notNumber("network.latency", '"5ms"'),
      notNumber("faults[0].at", '"1s"'),
      meant(saying("plan-unknown", { place: "faults[0].fault.kind", received: '"partitoin"' }), "partition"),
    ];
    for (const reason of reasons)
      expect(err).toMatch(saying("scenario-problem", { problem: saying("scenario-plan-invalid", { reason }) }));
  });

  test("needs only what it is about, and is found again from another folder", { tags: ["long"] }, async () => {
    mkdirSync(at("own/out"), { recursive: true });
    // It imports the package although none is installed near it.
    const source = `import { SECOND } from "faultline/scenarios";
      export default { expectations: ["single"], plan: { faults: [{ fault: "partition", lasts: SECOND }] } };`;
    writeFileSync(at("own/tiny.mjs"), source);
    const launcher = join(import.meta.dirname, "../../../cli/faultline.js");
    const start = (folder: string, words: string): string =>
      execFileSync(process.execPath, [launcher, ...words.split(" ")], { cwd: folder, encoding: "utf8" });
    start(at("own"), "run ./tiny.mjs --seeds 1 --reporter json=out/report.json");
    const why = start(at("."), "why single recovery --report own/out/report.json");
    expect(why).toContain("npx --no-install faultline replay ./own/tiny.mjs --design single --seed ");
    expect(start(at("."), "replay ./own/tiny.mjs --seed 1")).toMatch(saying("replay-faults", { faults: "partition" }));
  });
});

/** A valid scenario, except for the given fields. */
function scenario(fault: string): string {
  return `export default {
    ...{ name: "own", summary: "a user's", claims: [], expectations: new Map([["single", { kind: "holds" }]]) },
    ...{ plan: () => ({}) }, ${fault} };`;
}
