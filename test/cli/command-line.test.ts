import { beforeAll, describe, expect, test } from "vitest";
import { commands } from "../../cli/commands/all.ts";
import { parseMeasurements } from "../../evaluation/saved/measurements.ts";
import { displayWidth } from "../../terminal/terminal.ts";
import { readSuiteReport } from "../../report/suite-report.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { firstRun, plansOf } from "../explain/story/told.ts";
import { answer, bundled, faultline } from "./support/faultline.ts";

beforeAll(bundled);

describe("invalid arguments are answered in one line, with valid ones, and exit code 254", () => {
  test.each([
    ["rum", "unknown command 'rum'", "did you mean 'run'?"],
    ["run", "which scenario?", "valid: compaction-race"],
    ["run compaction-rase", "unknown scenario 'compaction-rase'", "did you mean 'compaction-race'?"],
    ["run compaction-race --design singel", "unknown design 'singel'", "did you mean 'single'?"],
    ["run compaction-race --seeds many", "--seeds: 'many' is not a whole number", ""],
    ["run compaction-race --seed -1", "faultline run", ""],
    ["run compaction-race --seed 1.5", "--seed: '1.5' is not a whole number", ""],
    ["run compaction-race --seed 99999999999999999999", "is not a whole number", ""],
    ["run compaction-race --seeds 0", "--seeds: '0' is not a whole number of at least 1|from 1", ""],
    ["run compaction-race --seeds 3 --seed 4", "exclude each other", ""],
    ["run compaction-race --design raft:leas", "unknown design 'raft:leas'", "did you mean 'raft:lease'"],
    ["run compaction-race --design shared-disk:carefull", "unknown base mode 'carefull'", "did you mean 'careful'?"],
    ["run compaction-race --sedes 3", "--sedes", "did you mean '--seeds'?"],
    ["replay compaction-race --seeds 3", "--seeds", "did you mean '--seed'?"],
    ["list raftt", "no name or summary contains 'raftt'", "did you mean"],
    ["completion", "which shell?", "bash, zsh, fish"],
    ["completion basch", "unknown shell 'basch'", "did you mean 'bash'?"],
    ["replay compaction-race stale-manifest", "unexpected word 'stale-manifest'", ""],
    ["run compaction-race --seed 1 --seed 2", "--seed is given twice (1, 2)", "give --seed once"],
    ["run compaction-race --design single --design single", "--design single is given twice", ""],
    ["run", "which scenario?", "--suite ci"],
    ["run --suite sea", "unknown suite 'sea'", "valid: comparison, ci, nightly"],
    ["run compaction-race --suite ci", "exclude each other", ""],
    ["run --suite ci --design paxos", "unknown design 'paxos'", "valid: single"],
    ["run --suite ci --seed 1 --time 5m", "--seed and --time exclude each other", ""],
    ["run --suite ci --time soon", "--time: 'soon' is not a length of time", "10m"],
    ["run --suite ci --time 0s", "--time: '0s' is not a length of time", "10m"],
    ["run --suite ci --shard 5/4", "--shard: '5/4' names no part of a run", "2/4"],
    ["run --suite ci --shard 0/4", "--shard: '0/4' names no part of a run", "2/4"],
    ["run --suite ci --reporter lisst", "unknown reporter 'lisst'", "did you mean 'list'?"],
    ["run --suite ci --reporter junit=", "--reporter junit=: which file?", "junit=out/"],
    ["run --suite ci --reporter json=a --reporter junit=a", "two reporters would write a", ""],
    ["replay register --topology single --design raft:lease", "--design is given twice (single, raft:lease)", ""],
    ["compare --design singel", "unknown design 'singel'", "did you mean 'single'?"],
    ["start --design single", "single", ""],
    ["merge", "which blobs?", ""],
    ["merge nowhere.blob", "nowhere.blob: there is no such file", ""],
    ["replay compaction-race", "which seed?", "--seed S"],
    ["replay m1/0000000/mine/single/7", "scenario 'mine'", "replay FILE --design single --seed 7"],
    ["replay compaction-race --seed 1 --from yesterday", "'yesterday' is not a moment", "1.5ms"],
    ["replay compaction-race --seed 1 --lang fr", "no language 'fr'", "en, zh-CN"],
    ["replay compaction-race --seed 1 --host nobody", "no machine 'nobody'", "replica-1"],
  ])("faultline %s", { tags: ["slow"] }, async (words, complaint, hint) => {
    const { code, err } = await answer(words);
    expect(code).toBe(254);
    expect(err.split("\n")[0]).toMatch(new RegExp(complaint.replaceAll(/[.?()]/g, "\\$&")));
    expect(err).toContain(hint);
    expect(err).not.toMatch(/^\s+at /m);
  });
});

describe("the help of each command", () => {
  test.each([...commands.keys()])("%s", async (name) => {
    const [english, chinese] = [await answer(`help ${name}`), await answer(`${name} --help --lang zh-CN`)];
    const optionsIn = (text: string): string[] => text.match(/--[a-z-]+/g) ?? [];
    expect([english.code, chinese.code]).toEqual([0, 0]);
    expect(new Set(optionsIn(chinese.out))).toEqual(new Set(optionsIn(english.out)));
    for (const { out } of [english, chinese]) {
      expect(out).toContain("--lang LANG");
      expect(out).not.toMatch(/command-|help-[a-z]/);
      for (const line of out.split("\n")) expect(displayWidth(line), line).toBeLessThanOrEqual(100);
    }
    expect(english.out).not.toMatch(/\p{Script=Han}/u);
    expect(chinese.out).toMatch(/^\p{Script=Han}/u);
  });
});

describe("a command", () => {
  test("gives the same output and exit code in a process of its own", { tags: ["slow"] }, async () => {
    expect(await faultline("rum")).toEqual(await answer("rum"));
    expect(await faultline("help run")).toEqual(await answer("help run"));
  });

  test("prints the list of scenarios, help or the version", async () => {
    const listed = await answer("list");
    expect(listed.code).toBe(0);
    for (const name of ["hazard-compaction", "primary-crash", "single", "shared-disk:as-written"]) {
      expect(listed.out).toContain(name);
    }
    expect((await answer("help")).out).toContain("replay");
    expect((await answer("help run")).out).toContain("--seeds");
    expect((await answer("run --help")).out).toContain("--seeds");
    expect((await faultline("--version")).out).toMatch(/^faultline \d+\.\d+\.\d+, build [0-9a-f]{7}\n$/);
  });

  test("help describes seven commands, and names every other one", async () => {
    const [, main = "", more = ""] = (await answer("help")).out.split("\n\n");
    const described = main.split("\n").map((line) => line.trim().split(" ")[0] ?? "");
    const named = more
      .split("\n")
      .slice(1)
      .flatMap((line) => line.split(/ {2,}/).at(-1)?.split(", ") ?? []);
    expect(described).toHaveLength(7);
    expect([...described, ...named].sort()).toEqual([...commands.keys()].sort());
  });

  test("bugs --list names the planted bugs, and hunts none", async () => {
    const { out } = await answer("bugs --list");
    expect(out).toContain("  ST-13 ");
    expect(out).not.toContain("npx faultline");
  });

  test("compare --json prints the measurements of the named design", { tags: ["slow"] }, async () => {
    const { batches } = parseMeasurements(JSON.parse((await answer("compare --design single --json")).out));
    expect(new Set(batches.map(({ design }) => design))).toEqual(new Set(["single"]));
  });

  test("list fits on a screen and a half, and shows everything on request", async () => {
    expect((await answer("list")).out.split("\n").length).toBeLessThanOrEqual(72);
    const [all, json] = [await answer("list --all"), await answer("list --json")];
    expect([...scenarios.keys()].filter((name) => !all.out.includes(`\n  ${name}`))).toEqual([]);
    expect(all.out).toContain("on shared-disk:as-written: violates SD-2");
    expect((JSON.parse(json.out) as { scenarios: unknown[] }).scenarios).toHaveLength(scenarios.size);
  });

  test("list shows what contains a text, also to programs", async () => {
    const some = await answer("list sharded:lease");
    expect(some.out).toMatch(/^scenarios\n {2}register /);
    expect(some.out).not.toContain("compaction-race");
    const { out } = await answer("list sharded:lease --json --lang zh-CN");
    const listed = JSON.parse(out) as Readonly<Record<string, readonly { name: string; summary: string }[]>>;
    expect(listed["topologies"]?.map(({ name }) => name)).toEqual(["sharded:lease"]);
    expect(listed["topologies"]?.[0]?.summary).toMatch(/\p{Script=Han}/u);
    expect(listed["scenarios"]).toContainEqual(
      expect.objectContaining({ name: "register", expectations: [{ topology: "sharded:lease", kind: "holds" }] }),
    );
  });

  test("run without a topology covers all that the scenario lists", { tags: ["slow"] }, async () => {
    const { code, out } = await answer("run chosen-sync --seeds 1 --workers 1");
    expect([0, 2]).toContain(code);
    const all = [...(scenarios.get("chosen-sync")?.expectations.keys() ?? [])];
    expect(all.length).toBeGreaterThan(2);
    for (const topology of all) expect(out).toContain(` · ${topology}`);
    // Its clients only write, so nothing could show harm.
    expect(out).toMatch(/^\? chosen-sync · single · untested/m);
    const chosen = await answer("run chosen-sync --seeds 1 --workers 1 --topology single --design raft:lease --json");
    const report = readSuiteReport(JSON.parse(chosen.out));
    expect(report.entries.map(({ topology }) => topology)).toEqual(["single", "raft:lease"]);
  });

  test("run prints its findings and a command that replays one of them", { tags: ["slow"] }, async () => {
    const run = await faultline("run compaction-race --design shared-disk:as-written --seeds 4 --workers 1");
    expect(run.code).toBe(0);
    expect(run.out).toContain("✘ reads fail · violates SD-2, as expected");
    const line = /^replay:\n {2}npx faultline (.*)$/m.exec(run.out)?.[1] ?? "";
    const replay = await faultline(line);
    expect(replay.code).toBe(1);
    expect(replay.err).toBe("");
    expect(replay.out).toContain("plan: primary, replica-1, replica-2, disk; 3 clients");
    expect(replay.out).toMatch(/ · SD-2\n[^]*Why: replica-\d [^]*primary deleted \d{6}\.sst/);
    expect(replay.out).toMatch(
      /✘ .*failed with (an error|errors), which breaks a promise\n {2}~ .*old data, which breaks no promise/,
    );
    expect(replay.out).toMatch(/verdict violated · fingerprint [0-9a-f]{4} [0-9a-f]{4} [0-9a-f]{4} [0-9a-f]{4}/);
    const timeline = replay.out.split("\n").filter((text) => / ms {2}/.test(text));
    expect(timeline.length).toBeGreaterThan(3);
    expect(timeline.length).toBeLessThanOrEqual(40);
    for (const text of replay.out.split("\n")) expect(text.length).toBeLessThanOrEqual(100);
    expect((await answer(line)).out).toBe(replay.out);
  });

  test("a replay says how to see its findings of other kinds", { tags: ["slow"] }, async () => {
    const { plan } = await firstRun(plansOf("failover", "raft:as-written"), {
      where: ({ report }) => new Set(report.findings.map(({ kind }) => kind)).size > 1,
    });
    const replay = `replay failover --design raft:as-written --seed ${plan.seed}`;
    const { out } = await answer(replay);
    const [, other = ""] = /--finding NAME tells the story\): ([\w-]+)/.exec(out.replaceAll(/\n +/g, " ")) ?? [];
    const asked = await answer(`${replay} --finding ${other}`);
    expect(asked.code).toBe(1);
    expect(asked.out).not.toBe(out);
  });

  test("a replay of a load prints its achieved rate and its latencies", { tags: ["slow"] }, async () => {
    const { code, out } = await answer("replay steady-load --design single --seed 1");
    expect(code).toBe(0);
    expect(out).toMatch(/([\d,]+) of \1 operations answered in time: [\d,.]+ \/s/);
    expect(out).toMatch(/read latency under load: 0\.\d+ ms \(median\), \d\.\d+ ms \(p99\)/);
    expect(out).toMatch(/write latency under load: 0\.\d+ ms \(median\), \d\.\d+ ms \(p99\)/);
  });

  test(
    "a replay answers programs with its verdict, its findings and what led to them",
    { tags: ["slow"] },
    async () => {
      const plans = plansOf("compaction-race", "shared-disk:as-written");
      const { seed } = (await firstRun(plans, { kind: "table-vanished" })).plan;
      const { code, out } = await answer(
        `replay compaction-race --design shared-disk:as-written --seed ${seed} --json`,
      );
      expect(code).toBe(1);
      const replayed = JSON.parse(out) as Readonly<Record<string, unknown>>;
      expect(replayed).toMatchObject({ scenario: "compaction-race", seed, verdict: "violated" });
      const harms = [
        { harm: "failed-reads", allowed: false },
        { harm: "stale-reads", allowed: true },
      ];
      expect(replayed).toMatchObject({ data: { state: "broken", harms } });
      expect(replayed["findings"]).toContainEqual(expect.objectContaining({ kind: "table-vanished", claim: "SD-2" }));
      expect(replayed["events"]).toContainEqual(expect.objectContaining({ violation: true }));
    },
  );

  test(
    "replay exits with 0 if the run holds, and warns if another build found the seed",
    { tags: ["slow"] },
    async () => {
      const replay = await answer("replay compaction-race --design single --seed 1 --build 0000000");
      expect(replay.code).toBe(0);
      expect(replay.out).toMatch(/✔ safe: [^]*verdict holds/);
      expect(replay.err).toMatch(/this is build [0-9a-f]{7}, but the seed was found by 0000000/);
    },
  );

  test("replay shows what --all, --host, --from and --to select", { tags: ["slow"] }, async () => {
    const all = await answer("replay compaction-race --design single --seed 1 --all");
    const some = await answer("replay compaction-race --design single --seed 1 --from 0ms --to 20ms");
    const other = await answer("replay compaction-race --design single --seed 1 --host primary --lang zh-CN");
    expect(all.out.split("\n").length).toBeGreaterThan(some.out.split("\n").length);
    expect(some.out).toContain("opens the database");
    expect(other.out).toContain("打开数据库");
  });

  test("run stops at Ctrl-C with a summary and exit code 130", { tags: ["slow"] }, async () => {
    const { code, out } = await faultline("run compaction-race --design single --seeds 1000000", "build");
    expect(code).toBe(130);
    expect(out).toMatch(/interrupted after \d+ of 1000000 seeds/);
  });
});
