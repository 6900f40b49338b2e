import { appendFileSync, copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ExitCode } from "../../../cli/shell/exit-code.ts";
import { say } from "../../../messages/render.ts";
import { deterministicPart, readSuiteReport } from "../../../report/suite-report.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, bundled, faultline } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-false-pass-"));
const at = (name: string): string => join(folder, name);
let files = 0;

beforeAll(async () => {
  copyFileSync(join(import.meta.dirname, "../fixtures/memory-design.mjs"), at("memory.mjs"));
  await bundled();
});

afterAll(() => rmSync(folder, { recursive: true }));

function written(source: string, name = `module-${++files}.mjs`): string {
  writeFileSync(at(name), source);
  return at(name);
}

const scenario = (exported: string): string => written(`export default ${exported};`);
const design = (fields = ""): string =>
  written(`import memory from "./memory.mjs"; export default { ...memory, ${fields} };`);

describe("runs that tested nothing", () => {
  test("are undecided for every reporter, and for a replay", { tags: ["slow"] }, async () => {
    const words = `${scenario(`{ plan: { faults: [{ fault: "pause", on: "leader" }] } }`)} --design ${design()}`;
    const reporters = `--reporter list --reporter github --reporter junit=${at("junit.xml")} --reporter json=${at("report.json")}`;
    const { code, out } = await answer(`run ${words} --seeds 2 --workers 1 ${reporters}`);
    const reason = (planned: number): string =>
      say("en", "gap-fault-no-role", { class: "pause", planned, lacks: "leader" });
    expect(code).toBe(2);
    const judged = saying("tested-judged", { names: "linearizable, values-written" });
    // Each of the two runs has 90 operations of the default clients and 4 writes of the canary.
    const succeeded = saying("tested-succeeded", { attempted: 188 });
    expect(out).toMatch(pattern`untested +2\n +promises +2 +${judged}\n +ops +188 +${succeeded}`);
    expect(out).toMatch(new RegExp(pattern`^::warning .*::${reason(2)}$`, "m"));
    expect(readFileSync(at("junit.xml"), "utf8")).toMatch(pattern`<skipped [^>]*${reason(2)}[^]*ops 188 ${succeeded}`);
    expect(JSON.parse(readFileSync(at("report.json"), "utf8"))).toMatchObject({
      verdict: "undecided",
      entries: [{ data: { state: "untested", reason: "no-fault" } }],
    });

    const replayed = await answer(`replay ${words} --seed 1 --json`);
    expect(replayed.code).toBe(2);
    expect(JSON.parse(replayed.out)).toMatchObject({ verdict: "unknown", undecided: [reason(1)] });
  });

  test(
    "do not include those of a scenario made from a saved plan, which runs on the design that was asked for",
    { tags: ["slow"] },
    async () => {
      const broken = design(`invariants: [{ name: "never", watch: () => ({ check: () => ({ kind: "broken" }) }) }]`);
      const pasted = scenario(`{ plan: { topology: "single", seed: 7 } }`);
      expect((await answer(`run ${pasted} --design ${broken} --seeds 1 --workers 1`)).code).toBe(1);
    },
  );
});

test("a field that resembles none gets a warning, and the command goes on", { tags: ["slow"] }, async () => {
  const { code, err } = await answer(`replay ${scenario(`{ owner: "storage team" }`)} --seed 1 --plan`);
  expect(err).toMatch(pattern`^${saying("warning-ignored-key", { key: "owner" })}`);
  expect(code).toBe(0);
});

describe("a saved case", { tags: ["slow"] }, () => {
  const BROKEN = `invariants: [{ name: "never", watch: () => ({ check: () => ({ kind: "broken" }) }) }]`;
  /** Saves a plan of a design in a new folder, and returns that folder. */
  async function save(topology: string, plan = "{}"): Promise<string> {
    const { out } = await answer(`replay ${scenario(`{ plan: ${plan} }`)} --design ${design()} --seed 1 --plan`);
    mkdirSync(at(`kept-${files}`));
    written(JSON.stringify({ ...JSON.parse(out), topology }), `kept-${files}/case.json`);
    return at(`kept-${files}`);
  }

  test("runs alone, in its folder and beside any scenario, and passes on a correct design", async () => {
    const kept = await save(design(BROKEN));
    for (const words of [`${kept}/case.json`, `--cases ${kept}`, `${scenario("{}")} --seeds 1 --cases ${kept}`]) {
      const { code, out } = await answer(`run ${words} --workers 1`);
      expect([code, out]).toEqual([1, expect.stringContaining(`replay ${kept}/case.json`)]);
    }
    expect((await answer(`run --cases ${await save(design())}`)).code).toBe(0);
  });

  test.each([
    ["its design is missing", () => save("./gone.mjs"), 254],
    // The final reads would send a transaction, which this design only declares.
    ["its design lacks its operations", () => save(design(`operations: ["txn"]`), "{ healing: undefined }"), 2],
  ])("is no pass if %s", async (_, kept, code) => {
    expect((await answer(`run --cases ${await kept()}`)).code).toBe(code);
  });

  test("whose fault cannot hit is no pass without a new search", async () => {
    const words = `run --cases ${await save(design(), `{ faults: [{ fault: "pause", on: "leader" }] }`)} --workers 1`;
    expect((await answer(`${words} --variants 0`)).code).toBe(2);
    expect((await answer(`${words} --variants 1`)).out).toMatch(
      pattern`${saying("case-unfit")}[^]*(${saying("case-hunt-passed")}|${saying("case-search-passed")})`,
    );
  });
});

test("a run that --time has cut short says so beside its verdict, and in JUnit", { tags: ["slow"] }, async () => {
  const reporters = `--reporter list --reporter junit=${at("short.xml")}`;
  const { out } = await answer(
    `run ${scenario("{}")} --design ${design()} --seeds 900000000 --time 1s --workers 1 ${reporters}`,
  );
  const cutShort = saying("run-out-of-time", { done: /[\d,]+/, all: /900,?000,?000/ });
  expect(out).toMatch(new RegExp(pattern`^\S+ · ${cutShort}`, "m"));
  expect(readFileSync(at("short.xml"), "utf8")).toMatch(saying("run-out-of-time"));
});

test.each(["check-write --design single", "check-write", "rolling-upgrade"])(
  "'run %s' asks for the adapter of a server",
  { tags: ["slow"] },
  async (words) => {
    const { code, err } = await faultline(`run ${words}`);
    expect(code).toBe(ExitCode.USAGE);
    expect(err).toMatch(saying("error-needs-server"));
  },
);

describe("what cannot run as it reads is refused:", () => {
  const step = (action: string): string => `{ faults: [{ fault: { kind: "operator", action: "${action}" } }] }`;

  test.each([
    [
      "an action of no design",
      `{ expectations: ["wal-stream:semi"], plan: ${step("promot")} }`,
      pattern`${saying("error-unknown-action", { action: "promot" })}\n.*${saying("error-did-you-mean", { names: /'promote'.*/ })}\n.*${saying("error-actions-of", { names: /.*failover/ })}`,
    ],
    [
      "an action of another design only",
      `{ expectations: ["single"], plan: ${step("promote")} }`,
      saying("error-no-actions", { topology: "single" }),
    ],
    [
      "an action that few seeds draw",
      `{ plan: (random) => (random("x").below(20) === 0 ? ${step("defragment")} : {}) }`,
      saying("error-unknown-action", { action: "defragment" }),
    ],
    [
      "a mistyped field that few seeds draw",
      `{ plan: (random) => (random("x").below(20) === 0 ? { fauls: [] } : {}) }`,
      saying("error-plan-of-seed", { seed: /\d+/, reason: saying("plan-no-field", { place: "fauls" }) }),
    ],
    [
      "a mistyped field deep in the plan",
      `{ plan: { faults: [{ fault: "kill", last: 5 }] } }`,
      saying("error-did-you-mean", { names: "'lasts'" }),
    ],
    [
      "a mistyped setting",
      `{ plan: { cluster: { settings: { leaseTrem: 5 } } } }`,
      saying("error-did-you-mean", { names: "'leaseTerm'" }),
    ],
    [
      "a mistyped field of an expectation",
      `{ expectations: { single: { kind: "violates", finding: "lost-write", withinSeed: 5 } } }`,
      saying("error-did-you-mean", { names: "'withinSeeds'" }),
    ],
    [
      "a design under another name",
      `{ topology: "./mine.mjs" }`,
      saying("error-did-you-mean", { names: "'expectations'" }),
    ],
    [
      "a repeated key",
      `{ plan: { faults: [{ fault: "kill" }], faults: [] } }`,
      saying("file-repeated-key", { key: "faults" }),
    ],
    [
      "faults outside a plan that is drawn",
      `{ plan: () => ({}), faults: [{ fault: "kill" }] }`,
      saying("scenario-outside-plan", { field: "faults" }),
    ],
    [
      "faults outside the plan",
      `{ faults: [{ fault: "kill" }] }`,
      saying("scenario-outside-plan", { field: "faults" }),
    ],
    [
      "a plan that comes later",
      `{ plan: async () => ({ faults: [{ fault: "kill" }] }) }`,
      saying("scenario-promise", { place: "plan" }),
    ],
    ["a list of scenarios", `[{ plan: {} }]`, saying("scenario-export")],
  ])("%s", async (_, exported, message) => {
    const { code, err } = await answer(`run ${scenario(exported)} --seeds 1`);
    expect(err).toMatch(message);
    expect(code).toBe(254);
  });

  test.each([
    [
      "a mistyped operation",
      `operations: ["read", "wirte"]`,
      pattern`${saying("topology-operation", { input: "wirte" })}; ${saying("error-did-you-mean", { names: "'write'" })}`,
    ],
    ["operations of no workload", `operations: ["read"]`, saying("topology-no-workload")],
    [
      "a mistyped declaration",
      `operation: ["read", "write"]`,
      saying("scenario-no-field", {
        field: "operation",
        meant: saying("error-did-you-mean", { names: "'operations'" }),
      }),
    ],
    [
      "a mistyped value of a promise",
      `promises: [{ property: "linearizable", between: "failover" }]`,
      /promises.0.between/,
    ],
    [
      "a mistyped field of a promise",
      `promises: [{ property: "session-reads", position: "exact" }]`,
      saying("error-did-you-mean", { names: "'positions'" }),
    ],
    ["a promise without a limit", `promises: [{ property: "progress", within: Infinity }]`, /promises.0.within/],
    [
      "a scenario of other operations",
      `operations: ["read", "write"]`,
      pattern`${saying("error-cannot-run", { scenario: "counter", missing: /.*increment, read-counter/ })}\n.*${saying("error-declared-operations", { names: "read, write" })}`,
    ],
  ])("%s", async (_, fields, message) => {
    const { code, err } = await answer(`run counter --design ${design(fields)} --seeds 1`);
    expect(err).toMatch(message);
    expect(code).toBe(254);
  });

  test("a design in the place of a scenario", async () => {
    expect(await answer(`run ${design()}`)).toMatchObject({
      code: 254,
      err: expect.stringMatching(saying("scenario-is-design")) as string,
    });
  });
});

test("a module that ends the process does not pass", { tags: ["slow"] }, async () => {
  const { code, err } = await faultline(`run register --design ${written("process.exit(0);")}`);
  expect(err).toMatch(saying("error-early-exit"));
  expect(code).toBe(255);
});

// Node keeps a module that it has loaded, so each of these commands needs a process of its own.
describe("results of a user's files", () => {
  test(
    "are merged as one machine reports them, and refused once a file that they import has changed",
    { tags: ["slow"] },
    async () => {
      const required = written("exports.summary = 'mine';", "summary.cjs");
      written("module.exports = require('./summary.cjs');", "texts.cjs");
      const mine = written(
        `import memory from "./memory.mjs"; import texts from "./texts.cjs"; export default { ...memory, ...texts };`,
      );
      const run = `run ${scenario("{}")} --design ${mine} --design single --seeds 2 --workers 1`;
      const resumed = `${run} --resume ${at("saved.run")}`;
      const merge = `merge ${at("1.blob")} ${at("2.blob")}`;
      const reporters = (name: string): string => `--reporter list --reporter json=${at(name)}`;
      const [whole] = await Promise.all([
        faultline(`${resumed} ${reporters("whole.json")}`),
        ...[1, 2].map((shard) => faultline(`${run} --shard ${shard}/2 --blob ${at(`${shard}.blob`)}`)),
      ]);
      const merged = await answer(`${merge} ${reporters("merged.json")}`);
      // The first line names workers or shards, and the last one the time.
      const body = ({ out }: { readonly out: string }): string[] => out.trimEnd().split("\n").slice(1, -1);
      const report = (name: string): unknown =>
        deterministicPart(readSuiteReport(JSON.parse(readFileSync(at(name), "utf8"))));
      expect([whole.code, merged.code]).toEqual([0, 0]);
      expect(body(merged)).toEqual(body(whole));
      expect(report("merged.json")).toEqual(report("whole.json"));

      appendFileSync(required, "// edited");
      const changed = (id: "merge-source-changed" | "source-changed") => ({
        code: 254,
        err: expect.stringMatching(saying(id, { path: /\S*summary\.cjs/ })) as string,
      });
      expect(await answer(merge)).toMatchObject(changed("merge-source-changed"));
      const [again] = await Promise.all([faultline(resumed), faultline(`${run} --shard 2/2 --blob ${at("2.blob")}`)]);
      expect(again).toMatchObject(changed("source-changed"));
      // A machine that lacks the files still sees that the shards disagree.
      rmSync(required);
      expect((await answer(merge)).err).toMatch(saying("merge-source-differs", { path: /.*summary\.cjs/ }));
    },
  );
});
