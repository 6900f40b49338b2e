import { beforeAll, describe, expect, test } from "vitest";
import { commands } from "../../cli/commands/all.ts";
import { parseMeasurements } from "../../evaluation/saved/measurements.ts";
import { displayWidth } from "../../terminal/terminal.ts";
import { readSuiteReport } from "../../report/suite-report.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { firstRun, plansOf } from "../explain/story/told.ts";
import { pattern, saying } from "../support/saying.ts";
import { answer, bundled, faultline } from "./support/faultline.ts";

beforeAll(bundled);

const notWhole = (option: string, text: string, min: number): RegExp =>
  saying("error-whole-number-between", { option, text, min });

describe("invalid arguments are answered in one line, with valid ones, and exit code 254", () => {
  test.each<[string, string | RegExp, string | RegExp]>([
    [
      "rum",
      saying("error-unknown-name", { what: "command", name: "rum" }),
      saying("error-did-you-mean", { names: "'run'" }),
    ],
    ["run", saying("error-which-scenario"), saying("error-valid-scenarios", { names: /compaction-race[^]*?/ })],
    [
      "run compaction-rase",
      saying("error-unknown-name", { what: "scenario", name: "compaction-rase" }),
      saying("error-did-you-mean", { names: "'compaction-race'" }),
    ],
    [
      "run compaction-race --design singel",
      saying("error-unknown-name", { what: "topology", name: "singel" }),
      saying("error-did-you-mean", { names: "'single'" }),
    ],
    ["run compaction-race --seeds many", notWhole("seeds", "many", 1), ""],
    ["run compaction-race --seed -1", "faultline run", ""],
    ["run compaction-race --seed 1.5", notWhole("seed", "1.5", 0), ""],
    ["run compaction-race --seed 99999999999999999999", notWhole("seed", "99999999999999999999", 0), ""],
    ["run compaction-race --seeds 0", notWhole("seeds", "0", 1), ""],
    ["run compaction-race --seeds 3 --seed 4", saying("error-exclusive"), ""],
    [
      "run compaction-race --design raft:leas",
      saying("error-unknown-name", { what: "topology", name: "raft:leas" }),
      saying("error-did-you-mean", { names: /'raft:lease'.*/ }),
    ],
    [
      "run compaction-race --design shared-disk:carefull",
      saying("error-unknown-name", { what: "topology", name: "shared-disk:carefull" }),
      saying("error-did-you-mean", { names: "'shared-disk:careful'" }),
    ],
    ["run compaction-race --sedes 3", "--sedes", saying("error-did-you-mean", { names: "'--seeds'" })],
    ["replay compaction-race --seeds 3", "--seeds", saying("error-did-you-mean", { names: "'--seed'" })],
    ["list raftt", saying("error-nothing-listed", { text: "raftt" }), saying("error-did-you-mean")],
    ["completion", saying("error-which-shell"), "bash, zsh, fish"],
    [
      "completion basch",
      saying("error-unknown-name", { what: "shell", name: "basch" }),
      saying("error-did-you-mean", { names: "'bash'" }),
    ],
    ["replay compaction-race stale-manifest", saying("error-extra-word", { word: "stale-manifest" }), ""],
    [
      "run compaction-race --seed 1 --seed 2",
      saying("error-repeated-option", { option: "seed", values: "1, 2" }),
      saying("error-once", { option: "seed" }),
    ],
    ["run compaction-race --design single --design single", saying("error-same-topology", { topology: "single" }), ""],
    ["run", saying("error-which-scenario"), "--suite ci"],
    [
      "run --suite sea",
      saying("error-unknown-name", { what: "suite", name: "sea" }),
      saying("error-valid", { names: "comparison, ci, nightly" }),
    ],
    ["run compaction-race --suite ci", saying("error-exclusive"), ""],
    [
      "run --suite ci --design paxos",
      saying("error-unknown-name", { what: "topology", name: "paxos" }),
      saying("error-valid", { names: "single" }),
    ],
    ["run --suite ci --seed 1 --time 5m", saying("error-exclusive", { one: "--seed", other: "--time" }), ""],
    [
      "run --suite ci --time soon",
      saying("error-time", { option: "time", text: "soon" }),
      saying("error-time-example"),
    ],
    ["run --suite ci --time 0s", saying("error-time", { option: "time", text: "0s" }), saying("error-time-example")],
    ["run --suite ci --shard 5/4", saying("error-shard", { text: "5/4" }), saying("error-shard-example")],
    ["run --suite ci --shard 0/4", saying("error-shard", { text: "0/4" }), saying("error-shard-example")],
    [
      "run --suite ci --reporter lisst",
      saying("error-unknown-name", { what: "reporter", name: "lisst" }),
      saying("error-did-you-mean", { names: "'list'" }),
    ],
    ["run --suite ci --reporter junit=", saying("error-reporter-file", { word: "junit=" }), "junit=out/"],
    ["run --suite ci --reporter json=a --reporter junit=a", saying("output-twice"), ""],
    [
      "replay register --topology single --design raft:lease",
      saying("error-repeated-option", { option: "design", values: "single, raft:lease" }),
      "",
    ],
    [
      "compare --design singel",
      saying("error-unknown-name", { what: "topology", name: "singel" }),
      saying("error-did-you-mean", { names: "'single'" }),
    ],
    ["start --design singel", "singel", saying("error-did-you-mean", { names: "'single'" })],
    ["merge", saying("error-which-blobs"), ""],
    ["merge nowhere.blob", saying("file-error", { path: "nowhere.blob", reason: saying("file-missing") }), ""],
    ["replay compaction-race", saying("error-which-seed"), saying("error-give-seed")],
    [
      "replay m1/0000000/mine/single/7",
      saying("error-code-of-file", { scenario: "mine" }),
      saying("error-give-file", { command: "replay", topology: "single", seed: 7 }),
    ],
    [
      "replay compaction-race --seed 1 --from yesterday",
      saying("error-moment", { text: "yesterday" }),
      saying("error-moment-example"),
    ],
    ["replay compaction-race --seed 1 --lang fr", saying("error-language", { text: "fr" }), "en, zh-CN"],
    ["replay compaction-race --seed 1 --host nobody", saying("error-no-machine", { host: "nobody" }), "replica-1"],
  ])("faultline %s", { tags: ["slow"] }, async (words, complaint, hint) => {
    const { code, err } = await answer(words);
    expect(code).toBe(254);
    expect(err.split("\n")[0]).toMatch(complaint);
    expect(err).toMatch(hint);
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

  test("help describes every command, and its examples work", async () => {
    const [, , examples = "", ...groups] = (await answer("help")).out.split("\n\n");
    const described = [...groups.join("\n").matchAll(/^ {2}([a-z]+) {2,}\S/gm)].map(([, name = ""]) => name);
    const [, replay = ""] = /faultline (replay .*)/.exec(examples) ?? [];
    expect((await answer(replay)).err).toBe("");
    expect(described.sort()).toEqual([...commands.keys()].sort());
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

  test("list fits on a screen and a half, and shows everything on request", { tags: ["slow"] }, async () => {
    expect((await answer("list")).out.split("\n").length).toBeLessThanOrEqual(72);
    const [all, json] = [await answer("list --all"), await answer("list --json")];
    expect([...scenarios.keys()].filter((name) => !all.out.includes(`\n  ${name}`))).toEqual([]);
    expect(all.out).toMatch(
      saying("list-on", {
        topology: "shared-disk:as-written",
        expectation: saying("expect-violates", { what: "SD-2" }),
      }),
    );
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
    expect(code).toBe(0);
    const all = [...(scenarios.get("chosen-sync")?.expectations.keys() ?? [])];
    expect(all.length).toBeGreaterThan(2);
    for (const topology of all) expect(out).toContain(` · ${topology}`);
    const chosen = await answer("run chosen-sync --seeds 1 --workers 1 --topology single --design raft:lease --json");
    const report = readSuiteReport(JSON.parse(chosen.out));
    expect(report.entries.map(({ topology }) => topology)).toEqual(["single", "raft:lease"]);
  });

  test("run prints its findings and a command that replays one of them", { tags: ["long"] }, async () => {
    const run = await faultline("run compaction-race --design shared-disk:as-written --seeds 4 --workers 1");
    expect(run.code).toBe(0);
    const violated = saying("run-violated-as-expected", { expectation: saying("expect-violates", { what: "SD-2" }) });
    expect(run.out).toMatch(pattern`✔ ${saying("harm-failed-reads")} · ${violated}`);
    const line = /^replay:\n {2}npx faultline (.*)$/m.exec(run.out)?.[1] ?? "";
    const replay = await faultline(line);
    expect(replay.code).toBe(1);
    expect(replay.err).toBe("");
    expect(replay.out).toMatch(
      saying("replay-plan", {
        machines: "primary, replica-1, replica-2, disk",
        work: pattern`${saying("count-client", { count: 3 })}[^]*?`,
      }),
    );
    const vanished = saying("story-why-table-vanished", { host: /replica-\d/, deleter: "primary", file: /\d{6}\.sst/ });
    expect(replay.out).toMatch(
      pattern`${saying("story-title-table-vanished")}\n[^]*${saying("story-why")}: ${vanished}`,
    );
    const failed = saying("data-harm-forbidden", {
      harm: pattern`${saying("harm-failed-reads-one")}|${saying("harm-failed-reads-many")}`,
    });
    const stale = saying("data-harm-allowed", {
      harm: pattern`${saying("harm-stale-reads-one")}|${saying("harm-stale-reads-many")}`,
    });
    expect(replay.out).toMatch(pattern`✘ .*${failed}\n {2}~ .*${stale}`);
    expect(replay.out).toMatch(
      saying("replay-verdict", { verdict: "violated", fingerprint: /[0-9a-f]{4}( [0-9a-f]{4}){3}/ }),
    );
    const timeline = replay.out.split("\n").filter((text) => / ms {2}/.test(text));
    expect(timeline.length).toBeGreaterThan(3);
    expect(timeline.length).toBeLessThanOrEqual(40);
    for (const text of replay.out.split("\n")) expect(text.length).toBeLessThanOrEqual(100);
    expect((await answer(line)).out).toBe(replay.out);
  });

  test("a replay says how to see its findings of other kinds", { tags: ["long"] }, async () => {
    const { plan } = await firstRun(plansOf("failover", "raft:as-written"), {
      where: ({ report }) => new Set(report.findings.map(({ kind }) => kind)).size > 1,
    });
    const replay = `replay failover --design raft:as-written --seed ${plan.seed}`;
    const { out } = await answer(replay);
    const [, other = ""] = saying("summary-other-findings", { names: /([\w-]+)/ }).exec(out) ?? [];
    const asked = await answer(`${replay} --finding ${other}`);
    expect(asked.code).toBe(1);
    expect(asked.out).not.toBe(out);
  });

  test("a replay of a load prints its achieved rate and its latencies", { tags: ["slow"] }, async () => {
    const { code, out } = await answer("replay steady-load --design single --seed 1");
    expect(code).toBe(0);
    expect(out).toMatch(saying("replay-load-answered", { answered: /([\d,]+)/, requests: /\1/, rate: /[\d,.]+ \/s/ }));
    for (const metric of [saying("metric-load-read-latency"), saying("metric-load-write-latency")])
      expect(out).toMatch(saying("replay-load-latency", { metric, median: /0\.\d+ ms/, slow: /\d\.\d+ ms/ }));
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
      expect(replay.out).toMatch(
        pattern`✔ ${saying("data-is-safe")}[^]*${saying("replay-verdict", { verdict: "holds" })}`,
      );
      expect(replay.err).toMatch(saying("replay-seed-build", { build: /[0-9a-f]{7}/, other: "0000000" }));
    },
  );

  test("replay shows what --all, --host, --from and --to select", { tags: ["slow"] }, async () => {
    const all = await answer("replay compaction-race --design single --seed 1 --all");
    const some = await answer("replay compaction-race --design single --seed 1 --from 0ms --to 20ms");
    const other = await answer("replay compaction-race --design single --seed 1 --host primary --lang zh-CN");
    expect(all.out.split("\n").length).toBeGreaterThan(some.out.split("\n").length);
    expect(some.out).toMatch(saying("event-database-opened"));
    expect(other.out).toContain("打开数据库");
  });

  test("run stops at Ctrl-C with a summary and exit code 130", { tags: ["slow"] }, async () => {
    const { code, out } = await faultline("run compaction-race --design single --seeds 1000000", "build");
    expect(code).toBe(130);
    expect(out).toMatch(
      pattern`\n${saying("run-interrupted")} · ${saying("run-after", { done: /\d+/, all: 1_000_000 })}`,
    );
  });
});
