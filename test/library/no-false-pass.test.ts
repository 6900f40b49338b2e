/**
 * Every public way to get a verdict is given a subject that is known to be broken, first as intended and then with the
 * slips that people make. None may pass, and each must say what is wrong. A new command or function fails the last tests
 * until it is listed here.
 */
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test, vi, type TestContext } from "vitest";
import * as checkers from "../../checkers/index.ts";
import { commands } from "../../cli/commands/all.ts";
import * as crash from "../../programs/crash/index.ts";
import * as node from "../../programs/node/index.ts";
import * as testing from "../../library/test/index.ts";
import manifest from "../../package.json" with { type: "json" };
import * as scenarios from "../../scenarios/index.ts";
import design from "../cli/fixtures/volatile-design.mjs";
import { answer, bundled, faultline } from "../cli/support/faultline.ts";
import { REGISTER, script } from "../programs/node/support/programs.ts";
import { pattern, saying } from "../support/saying.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-slips-"));
const at = (name: string): string => join(folder, name);

function file(name: string, content: string): string {
  writeFileSync(at(name), content);
  return at(name);
}

/** Hides a slip from the compiler, as JavaScript does. */
const slip = (value: unknown): never => value as never;

const designWith = (fields: string): string =>
  `import base from "./volatile.mjs"; export default { ...base, ${fields} };`;
const kills = (more: object = {}) => ({
  plan: { faults: [{ fault: "kill" as const, at: 150_000_000, lasts: 1_000_000, ...more }] },
});
const moduleOf = (name: string, exported: object): string => file(name, `export default ${JSON.stringify(exported)};`);
const [broken, killing] = [file("broken.mjs", designWith("")), moduleOf("kills.mjs", kills())];
const missing = moduleOf("missing.mjs", kills({ on: "coordinator" }));
const LOSS = pattern`${saying("data-harm-forbidden")}|"violated"`;
const NO_KILL = saying("gap-fault-no-role", { class: "kill", lacks: "coordinator" });
/** This design forgets its data at a kill too, but only a write before the kill can show that. */
const forgetful = file(
  "forgetful.mjs",
  designWith("serve: (host) => base.serve(Object.create(host, { incarnation: { value: 1 } }))"),
);
const TOO_EARLY = kills({ at: 200 });
const early = `${moduleOf("early.mjs", TOO_EARLY)} --design ${forgetful}`;
const MILLISECONDS = "a time in milliseconds";
const BLIND = saying("control-missed-lost-write");
const suggesting = (name: string): RegExp => saying("error-did-you-mean", { names: `'${name}'` });
const ONE = "--seeds 1 --workers 1";
const SMALL = { seeds: 1, tries: 0, cases: at("unread") };
const planOf = (scenario: object): testing.Plan =>
  fc.sample(testing.planArbitrary(scenario, design), { numRuns: 1, seed: 1 })[0];
const savedPlan = (): string => file("saved-plan.json", JSON.stringify(planOf(kills())));

// The broken history reads a value after it was overwritten.
const STALE = [
  ["write", 1],
  ["write", 2],
  ["read", 1],
].flatMap(([f, value]) =>
  ["invoke", "ok"].map((type) => ({ process: 0, type, f, value: f === "read" && type === "invoke" ? null : value })),
);
const linesOf = (entries: readonly object[]): string => entries.map((entry) => JSON.stringify(entry)).join("\n");
const stale = file("stale.jsonl", linesOf(STALE));
const operations = (): checkers.Operation[] => checkers.operationsOf(slip(STALE));
/** An acknowledged append that a later read misses. Only a strict model forbids that. */
const lostAppend = (): checkers.Operation[] =>
  checkers.operationsOf(
    slip(
      [[["append", "x", 1]], [["r", "x", []]], [["r", "x", [1]]]].flatMap((value, process) =>
        ["invoke", "ok"].map((type) => ({ process, type, f: "txn", value })),
      ),
    ),
  );

// The broken library never syncs.
const store: crash.CrashTestOptions<string> = {
  async workload({ folder: home, saved }) {
    await writeFile(join(home, "a"), "one");
    saved("one");
  },
  check: ({ folder: home }) => readFile(join(home, "a"), "utf8").catch(() => ""),
};
const storeFile = (name: string, { wait = "await", more = "" } = {}): string =>
  file(
    name,
    `import { readFile, writeFile } from "node:fs/promises";
     export default { ${more}
       async workload({ folder, saved }) { ${wait} writeFile(folder + "/a", "one"); saved("one"); },
       check: ({ folder }) => readFile(folder + "/a", "utf8").catch(() => "") };`,
  );

// So does the broken server.
const server = (): node.SimulateOptions => ({
  nodes: { db: { ...script(REGISTER), env: { CARELESS: "1" } } },
  seeds: 5,
  tries: 0,
});
const ask = async (path: string, method = "GET"): Promise<string> =>
  (await fetch(`http://db/${path}`, { method, headers: { connection: "close" } })).text();
async function survivesPowerLoss(sim: node.Sim, victim = "db"): Promise<void> {
  await ask("7", "PUT");
  sim.powerLoss(victim);
  await sim.restart(victim);
  if ((await ask("")) !== "7") throw new Error("the write is lost");
}

/** Resolves if the subject has passed, and otherwise throws what was said. */
type Attempt = (context: TestContext) => unknown;

const command =
  (...lines: readonly string[]): Attempt =>
  async () => {
    // All but the last only prepare files.
    for (const line of lines.slice(0, -1)) await answer(line);
    const { code, out, err } = await answer(lines.at(-1) ?? "");
    if (code !== 0) throw new Error(`exit code ${code}\n${out}${err}`);
  };

function demand(result: { readonly verdict: string }, good: string): void {
  if (result.verdict !== good) throw new Error(JSON.stringify(result));
}

/** Ends the test, as far as the function can tell, right after the call. */
const unawaited =
  (call: () => Promise<unknown>): Attempt =>
  async (context) => {
    const registered = vi.spyOn(context, "onTestFinished").mockImplementation(() => undefined);
    const running = call().catch(() => undefined);
    // fast-check begins its first run a few microtasks later, and a real test ends later still.
    for (let turn = 0; turn < 10; turn++) await Promise.resolve();
    const hooks = registered.mock.calls.map(([hook]) => hook);
    registered.mockRestore();
    const ended = Promise.all(hooks.map(async (hook) => hook(context)));
    await Promise.allSettled([ended, running]);
    await ended;
  };

const property = (plans: fc.Arbitrary<testing.Plan>): Promise<void> =>
  fc.assert(
    fc.asyncProperty(plans, async (plan) => (await testing.runPlan(plan)).verdict === "holds"),
    { seed: 1, endOnFailure: true },
  );

const AS_INTENDED = "no slip";
const run = `run ${killing} --design ${broken}`;
const replay = `replay ${killing} --design ${broken} --seed 1`;
const shards = (words: string, name: string): string[] =>
  [1, 2].map((shard) => `${words} --seeds 2 --workers 1 --shard ${shard}/2 --blob ${at(`${name}${shard}`)}`);
const STILL_RUNNING = /still running; put 'await'/;

const WAYS: Readonly<Record<string, readonly (readonly [slip: string, Attempt, said: RegExp])[]>> = {
  run: [
    [AS_INTENDED, command(`${run} ${ONE}`), LOSS],
    ["a misspelt option", command(`run ${killing} --topolgy ${broken}`), suggesting("--design")],
    [
      "a misspelt field of the design",
      command(`run ${killing} --design ${file("typo.mjs", designWith("faultmodel: {}"))}`),
      suggesting("faultModel"),
    ],
    [
      "a repeated key of the suite",
      command(
        `run --suite ${file("twice.json", `{ "scenarios": ["./kills.mjs"], "topologies": ["./broken.mjs"], "topologies": ["single"] }`)}`,
      ),
      saying("file-repeated-key", { key: "topologies" }),
    ],
    [
      "no --design for a scenario that names its design",
      command(`run ${moduleOf("own.mjs", { ...kills(), expectations: ["./broken.mjs"] })} ${ONE}`),
      LOSS,
    ],
    [
      "another spelling of a saved case's design",
      command(
        `${run} ${ONE} --cases ${at("cases")}`,
        `run ${at("calm/kills.mjs")} --design ${relative(".", at("link.mjs"))} ${ONE} --cases ${at("cases")}`,
      ),
      /exit code 1[^]*cases.kills-broken-1\.json/,
    ],
    [
      "a plan that comes later",
      command(`run ${file("later.mjs", "export default { plan: async () => ({}) };")} --design ${broken}`),
      saying("scenario-promise"),
    ],
    ["a fault that cannot be injected", command(`run ${missing} --design ${broken} ${ONE}`), NO_KILL],
    [MILLISECONDS, command(`run ${early} ${ONE}`), BLIND],
  ],
  tune: [
    [
      AS_INTENDED,
      command(`tune ${broken} --system ${file("no-needs.json5", "{}")} --workers 1`),
      pattern`exit code 1[^]*${saying("evidence-finding")}`,
    ],
    [
      "a misspelt need",
      command(`tune ${broken} --system ${file("misspelt-need.json5", "{ needs: { lots: 0 } }")}`),
      suggesting("lost"),
    ],
  ],
  start: [
    [
      AS_INTENDED,
      async () => {
        // It writes the page, which only the bundled command line has.
        const { code, out } = await faultline(`start ${broken} ${ONE} --out ${at("started")}`);
        if (code !== 0) throw new Error(`exit code ${code}\n${out}`);
      },
      pattern`exit code 1[^]*${saying("start-own-broken")}`,
    ],
    ["a path without its ending", command(`start ${broken.replace(".mjs", "")}`), saying("file-missing")],
    [
      "a misspelt field of the design",
      command(`start ${file("start-typo.mjs", designWith("faultmodel: {}"))}`),
      suggesting("faultModel"),
    ],
  ],
  replay: [
    [AS_INTENDED, command(replay), LOSS],
    ["a misspelt option", command(replay.replace("--design", "--dsign")), suggesting("--design")],
    ["another spelling of the path", command(replay.replace(broken, relative(".", broken))), LOSS],
    ["a fault that cannot be injected", command(replay.replace(killing, missing)), NO_KILL],
    [MILLISECONDS, command(`replay ${early} --seed 1`), BLIND],
    [
      "a fault beyond the fault model",
      command(
        `replay ${moduleOf("beyond.mjs", { plan: { ...kills().plan, unbounded: true } })} --design ${file("modest.mjs", designWith("faultModel: { within: new Map() }"))} --seed 1`,
      ),
      pattern`exit code 2[^]*${saying("run-verdict")} ${saying("run-is-excused")}`,
    ],
  ],
  merge: [
    [AS_INTENDED, command(...shards(run, "a"), `merge ${at("a1")} ${at("a2")}`), LOSS],
    [
      "one shard under two spellings",
      command(shards(run, "b")[0], `merge ${at("b1")} ${relative(".", at("b1"))}`),
      saying("merge-shard-twice", { shard: "1/2" }),
    ],
    [
      "a fault that cannot be injected",
      command(...shards(run.replace(killing, missing), "c"), `merge ${at("c1")} ${at("c2")}`),
      NO_KILL,
    ],
    [MILLISECONDS, command(...shards(`run ${early}`, "early"), `merge ${at("early1")} ${at("early2")}`), BLIND],
  ],
  diff: [
    [
      AS_INTENDED,
      command(
        `run ${at("calm/kills.mjs")} --design ${broken} ${ONE} --reporter json=${at("old.json")}`,
        `${run} ${ONE} --reporter json=${at("new.json")}`,
        `diff ${at("old.json")} ${at("new.json")}`,
      ),
      /exit code 1/,
    ],
    ["a misspelt option", command("diff old.json new.json --al"), suggesting("--all")],
  ],
  compare: [
    [
      AS_INTENDED,
      async () => {
        // It advises, so its exit code is 0 in any case.
        const { out } = await answer(`compare --system ${file("fast.json5", `{ needs: { writeP99: "1us" } }`)}`);
        if (saying("choice-none").test(out)) throw new Error(out);
      },
      saying("choice-none"),
    ],
    [
      "a misspelt key",
      command(`compare --system ${file("typo.json5", `{ needs: { writeP9: "1us" } }`)}`),
      suggesting("writeP99"),
    ],
    [
      "a repeated key",
      command(`compare --system ${file("twice.json5", `{ needs: { writeP99: "1us" }, needs: {} }`)}`),
      saying("file-repeated-key", { key: "needs" }),
    ],
  ],
  check: [
    [AS_INTENDED, command(`check ${stale} --model register`), /exit code 1/],
    ["a misspelt option", command(`check ${stale} --modle register`), suggesting("--model")],
    [
      "a misspelt path beside a sound history",
      command(`check ${file("sound.jsonl", linesOf(STALE.slice(0, 4)))} ${stale}l --model register`),
      /stale\.jsonll/,
    ],
    [
      "operations that nobody waited for",
      command(
        `check ${file("open.jsonl", linesOf(STALE.filter(({ type }) => type === "invoke").map((entry, process) => ({ ...entry, process }))))} --model register`,
      ),
      /exit code 2\n/,
    ],
  ],
  crash: [
    [AS_INTENDED, command(`crash ${storeFile("store.mjs")}`), /after a power loss/],
    [
      "a misspelt option",
      command(`crash ${storeFile("store-typo.mjs", { more: `promis: "durable",` })}`),
      /did you mean 'promise'/,
    ],
    ["a missing await", command(`crash ${storeFile("store-hasty.mjs", { wait: "" })}`), /exit code [12]/],
  ],
  hunt: [
    [AS_INTENDED, () => testing.hunt(design, { tries: 0, cases: at("hunted") }), LOSS],
    ["the design as an option", () => testing.hunt("single", slip({ design })), /first argument/],
    ["no runs", () => testing.hunt(design, { runs: 0 }), /at least 1/],
    ["no promises", () => testing.hunt({ ...design, promises: [] }, { runs: 2 }), saying("hunt-undecided")],
    ["two designs", command(`hunt single --design ${broken}`), saying("hunt-which")],
  ],
  assertCases: [
    [AS_INTENDED, () => testing.assertCases(savedPlan(), { design }), LOSS],
    ["a misspelt option", () => testing.assertCases(savedPlan(), slip({ variant: 3 })), /did you mean 'variants'/],
    ["a misspelt folder", () => testing.assertCases(at("csaes")), /csaes/],
    ["a folder without cases", () => testing.assertCases(at("calm")), /nothing was tested/],
    ["a plan instead of its file", () => testing.assertCases(slip(planOf(kills()))), /takes the path/],
    ["a missing await", unawaited(() => testing.assertCases(savedPlan(), { design })), STILL_RUNNING],
  ],
  assertHolds: [
    [AS_INTENDED, () => testing.assertHolds(kills(), { design, ...SMALL }), LOSS],
    ["a misspelt option", () => testing.assertHolds(kills(), slip({ topolgy: design })), /did you mean 'topology'/],
    [
      "the design under its own name",
      () => testing.assertHolds(kills(), slip({ chain: design })),
      /did you mean 'design'/,
    ],
    ["a design that is undefined", () => testing.assertHolds(kills(), slip({ topology: undefined })), /is undefined/],
    ["the design as the options", () => testing.assertHolds(kills(), slip(design)), /write \{ design \}/],
    [
      "the design in the scenario",
      () => testing.assertHolds(slip({ ...kills(), design })),
      saying("scenario-no-field", { field: "design" }),
    ],
    [
      "the whole module as the scenario",
      () => testing.assertHolds(slip({ default: kills() }), { design }),
      saying("scenario-whole-module"),
    ],
    [
      "a misspelt option of a workload",
      () =>
        testing.assertHolds(
          {
            plan: (random) => ({
              clients: [
                scenarios.reader("r", random("r"), slip({ keys: 1, steps: 1, pause: [0, 1], readfrom: "primary" })),
              ],
            }),
          },
          { design },
        ),
      /did you mean 'readFrom'/,
    ],
    [
      "another spelling of the path",
      () => testing.assertHolds(kills(), { design: relative(".", broken), ...SMALL }),
      LOSS,
    ],
    ["a missing await", unawaited(() => testing.assertHolds(kills(), { design, ...SMALL })), STILL_RUNNING],
    [
      "a fault that cannot be injected",
      () => testing.assertHolds(kills({ on: "coordinator" }), { design, ...SMALL }),
      NO_KILL,
    ],
    [MILLISECONDS, () => testing.assertHolds(TOO_EARLY, { design: forgetful, ...SMALL }), BLIND],
  ],
  runPlan: [
    [AS_INTENDED, async () => demand(await testing.runPlan(planOf(kills())), "holds"), LOSS],
    [
      "a misspelt option",
      () => testing.runPlan({ ...planOf(kills()), topology: "single" }, slip({ desing: design })),
      /did you mean 'design'/,
    ],
    [
      "a misspelt field of the plan",
      () => testing.runPlan(slip({ ...planOf({}), fault: [] })),
      /did you mean 'faults'/,
    ],
    [
      "a missing await",
      async () => {
        const result = testing.runPlan(planOf(kills()));
        await result;
        if (Reflect.get(result, "verdict") === "violated") throw new Error("violated");
      },
      /await it before you read 'verdict'/,
    ],
    [
      "a fault that cannot be injected",
      async () => demand(await testing.runPlan({ ...planOf(kills({ on: "coordinator" })) }), "holds"),
      NO_KILL,
    ],
    [
      MILLISECONDS,
      async () => demand(await testing.runPlan({ ...planOf(TOO_EARLY) }, { design: forgetful }), "holds"),
      BLIND,
    ],
  ],
  planArbitrary: [
    [AS_INTENDED, () => property(testing.planArbitrary(kills(), design, { cases: SMALL.cases })), LOSS],
    ["a misspelt option", () => testing.planArbitrary(kills(), design, slip({ case: "x" })), /did you mean 'cases'/],
    [
      "a missing await",
      unawaited(() => property(testing.planArbitrary(kills(), design, { cases: SMALL.cases }))),
      STILL_RUNNING,
    ],
    [
      "a fault that cannot be injected",
      () => property(testing.planArbitrary(kills({ on: "coordinator" }), design)),
      /Property failed/,
    ],
    [MILLISECONDS, () => property(testing.planArbitrary(TOO_EARLY, forgetful)), /Property failed/],
  ],
  judge: [
    [
      AS_INTENDED,
      () => demand(checkers.judge(slip(checkers.models.get("register")), operations()), "valid"),
      /invalid/,
    ],
    [
      "a misspelt option",
      () => checkers.judge(slip(checkers.models.get("register")), operations(), slip({ int: 1 })),
      /did you mean 'init'/,
    ],
    [
      "a history that comes later",
      () => demand(checkers.judge(slip(checkers.models.get("register")), slip(Promise.resolve(operations()))), "valid"),
      /./,
    ],
  ],
  findHarms: [
    [AS_INTENDED, () => demand(checkers.findHarms(slip(checkers.models.get("kv")), operations()), "valid"), /invalid/],
    [
      "a misspelt option",
      () => checkers.findHarms(slip(checkers.models.get("kv")), operations(), slip({ int: 1 })),
      /did you mean 'init'/,
    ],
    [
      "a model that cannot tell harms",
      () => checkers.findHarms(slip(checkers.models.get("causal")), operations()),
      /register, cas-register, kv/,
    ],
  ],
  checkLinearizable: [
    [AS_INTENDED, () => demand(checkers.checkLinearizable(operations(), "register"), "valid"), /invalid/],
    [
      "a misspelt option",
      () => checkers.checkLinearizable(operations(), "register", slip({ int: 1 })),
      /did you mean 'init'/,
    ],
    [
      "a history that comes later",
      () => demand(checkers.checkLinearizable(slip(Promise.resolve(operations())), "register"), "valid"),
      /./,
    ],
  ],
  checkListAppend: [
    [AS_INTENDED, () => demand(checkers.checkListAppend(lostAppend()), "valid"), /invalid/],
    [
      "a misspelt option",
      () => checkers.checkListAppend(lostAppend(), slip({ modle: "serializable" })),
      /did you mean 'model'/,
    ],
    [
      "a history that comes later",
      () => demand(checkers.checkListAppend(slip(Promise.resolve(lostAppend()))), "valid"),
      /./,
    ],
  ],
  crashTest: [
    [AS_INTENDED, () => crash.crashTest(store), /after a power loss/],
    ["a misspelt option", () => crash.crashTest(slip({ ...store, filesystem: "posix" })), /did you mean 'fileSystem'/],
    ["a missing await", unawaited(() => crash.crashTest(store)), STILL_RUNNING],
    [
      "a missing await in the workload",
      () => crash.crashTest({ ...store, workload: (context) => void store.workload(context) }),
      /saved|wait/,
    ],
    [
      "a workload that no crash can hit",
      () => crash.crashTest({ workload: ({ saved }) => saved("one"), check: () => "one" }),
      /./,
    ],
  ],
  simulate: [
    [AS_INTENDED, () => node.simulate(server(), (sim) => survivesPowerLoss(sim)), /the write is lost/],
    [
      "a misspelt option",
      () => node.simulate(slip({ ...server(), filesystem: "posix" }), () => undefined),
      /did you mean 'fileSystem'/,
    ],
    [
      "a missing await",
      (context) => {
        const options = server();
        return unawaited(() => node.simulate(options, (sim) => survivesPowerLoss(sim)))(context);
      },
      STILL_RUNNING,
    ],
    [
      "a missing await in the test",
      () => node.simulate(server(), (sim) => void survivesPowerLoss(sim)),
      /the test has ended, but/,
    ],
    [
      "faults that nobody waits for",
      () => node.simulate(server(), (sim) => void sim.randomFaults({ duration: 1_000 })),
      /await sim\.randomFaults/,
    ],
    ["a fault that cannot be injected", () => node.simulate(server(), (sim) => survivesPowerLoss(sim, "bd")), /bd/],
  ],
};

beforeAll(async () => {
  copyFileSync(join(import.meta.dirname, "../cli/fixtures/volatile-design.mjs"), at("volatile.mjs"));
  symlinkSync(broken, at("link.mjs"));
  mkdirSync(at("calm"));
  // It has the name of the scenario that fails, and no faults: only a saved case can fail with it.
  moduleOf("calm/kills.mjs", {});
  await bundled();
});

afterAll(() => rmSync(folder, { recursive: true }));

describe.each(Object.entries(WAYS))("%s does not pass a broken subject", (way, attempts) => {
  for (const [name, attempt, said] of attempts) {
    // Only the checkers need neither a thread nor a simulation.
    test(`with ${name}`, { tags: way in checkers ? [] : ["slow"] }, async (context) => {
      await expect((async () => attempt(context))()).rejects.toThrow(said);
    });
  }
});

/** Commands whose exit code 0 says that they have done their work, and not that a user's subject is sound. */
const OTHER_COMMANDS = [
  "init",
  "build",
  "why",
  "report",
  "ui",
  "list",
  "cause",
  "shrink",
  "salvage",
  "bugs",
  "completion",
  "claims",
];

/** Functions that read or draw what others judge. */
const OTHER_FUNCTIONS = [
  ..."HistoryReader parseHistory operationsOf".split(" "),
  ..."drawFaults traceScenario parseOperationTrace traceClients keyChooser reader writer canaryClient".split(" "),
  ..."bank compareAndSet counter listAppend register scan set ycsb".split(" ").map((name) => `${name}Clients`),
];

/** Modules that are the subject, or only put a verdict into words. */
const OTHER_MODULES = [
  "abstract-level",
  "engine",
  "messages",
  "server",
  "topologies",
  "wasi",
  "workloads",
  "package.json",
];

describe("the list of ways is complete:", () => {
  const modules = { checkers, crash, node, scenarios, test: testing };
  const isListed = (name: string): boolean => WAYS[name]?.some(([first]) => first === AS_INTENDED) === true;

  test("it knows every command", () => {
    expect([...commands.keys()].filter((name) => !isListed(name)).sort()).toEqual([...OTHER_COMMANDS].sort());
  });

  test("it knows every module of the package", () => {
    const exported = Object.keys(manifest.exports).map((path) => path.slice("./".length));
    expect(exported.sort()).toEqual([...Object.keys(modules), ...OTHER_MODULES].sort());
  });

  test("it knows every function of those modules", () => {
    const names = Object.values(modules).flatMap((module) =>
      Object.entries<unknown>({ ...module }).flatMap(([name, value]) =>
        typeof value === "function" && !(value.prototype instanceof Error) ? [name] : [],
      ),
    );
    expect(names.filter((name) => !isListed(name)).sort()).toEqual([...OTHER_FUNCTIONS].sort());
  });
});
