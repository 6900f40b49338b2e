import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { assertHolds, planArbitrary, runPlan } from "../../../library/test/index.ts";
import { say } from "../../../messages/render.ts";
import { parseCase } from "../../../runs/plans/case.ts";
import { single } from "../../../topologies/single/single.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { answer } from "../../cli/support/faultline.ts";
import { clientDoing, planOf, read, write } from "../../runs/support/scripted.ts";
import { pattern, saying } from "../../support/saying.ts";
import forgetfulCopy from "./forgetful-copy.ts";
import forgetful from "./forgetful.ts";

const WHY = `${say("en", "story-why")}: `;
const folder = mkdtempSync(join(tmpdir(), "faultline-test-"));
afterAll(() => rmSync(folder, { recursive: true }));

const messageOf = (failing: Promise<unknown>): Promise<string> =>
  failing.then(
    () => "it did not fail",
    (error: unknown) => (error as Error).message,
  );

describe("assertHolds", () => {
  test("resolves for a scenario and a design by name, and for both as objects", { tags: ["slow"] }, async () => {
    await expect(assertHolds("hot-key", { topology: "single", seeds: 3 })).resolves.toBeUndefined();
    const scenario = { plan: { faults: [{ fault: "kill" as const }] } };
    await expect(assertHolds(scenario, { topology: { ...single }, seeds: 3 })).resolves.toBeUndefined();
  });

  test("shrinks a failure, tells its story, and names a command that replays it", { tags: ["long"] }, async () => {
    const cases = join(folder, "named");
    const message = await messageOf(assertHolds("register", { topology: "raft:as-written", cases, tries: 60 }));
    const [, from, to] = /shrunk from (\d+) operations and faults to (\d+)/.exec(message);
    expect(Number(to)).toBeLessThan(Number(from));
    const [, why] = pattern`(${WHY}.*)`.exec(message);
    const replayed = await answer(/Replay it: npx faultline (.*)/.exec(message)[1]);
    expect(replayed.code).toBe(1);
    expect(replayed.out).toContain(why);
  });

  test(
    "finds the file of a design that the test has imported, and asks for that of any other",
    { tags: ["slow"] },
    async () => {
      const cases = join(folder, "own");
      const message = await messageOf(assertHolds({}, { topology: forgetful, cases }));
      expect(message).toMatch(saying("story-why-never-stored"));
      expect(message).toMatch(pattern`[~!✘] ${saying("data-harm-forbidden", { harm: /.*/ })}`);
      expect(message).not.toContain("--design");
      const saved = parseCase(JSON.parse(readFileSync(join(cases, readdirSync(cases)[0]), "utf8")));
      expect(saved.plan.topology).toBe("./test/library/test/forgetful.ts");
      const copy = { ...forgetful };
      expect(await messageOf(assertHolds({}, { topology: copy, cases, tries: 0 }))).toMatch(
        /--design FILE-OF-YOUR-DESIGN$/,
      );
    },
  );

  test("also finds that file if the option is called design", { tags: ["slow"] }, async () => {
    const cases = join(folder, "design");
    await messageOf(assertHolds({}, { design: forgetfulCopy, cases, tries: 0 }));
    const saved = parseCase(JSON.parse(readFileSync(join(cases, readdirSync(cases)[0]), "utf8")));
    expect(saved.plan.topology).toBe("./test/library/test/forgetful-copy.ts");
  });

  test("still tells the story if the plan cannot be saved", { tags: ["slow"] }, async () => {
    const cases = join(folder, "file");
    writeFileSync(cases, "");
    expect(await messageOf(assertHolds({}, { topology: forgetful, cases, tries: 0 }))).toMatch(
      pattern`${WHY}[^]*could not be saved`,
    );
  });

  test("fails if the runs tested nothing", { tags: ["slow"] }, async () => {
    const scenario = { plan: { faults: [{ fault: "kill" as const, on: "replica" as const }] } };
    expect(await messageOf(assertHolds(scenario, { topology: "single", seeds: 2 }))).toMatch(/undecided: .*kill/);
  });

  test.each([
    ["hotkey", { topology: "single" }, new RegExp(saying("error-did-you-mean", { names: "'hot-key'" }), "i")],
    ["hot-key", { topology: "raft:leese" }, /raft:lease/],
    ["hot-key", { topology: { summary: "no node" } }, /serve|startNode/],
    ["hot-key", { topology: "single", seeds: 0 }, /seeds must be a whole number/],
    [{ plan: { fault: [] } }, { topology: "single" }, /fault/],
  ])("says what is wrong with %o and %o", async (scenario, options, expected) => {
    expect(await messageOf(assertHolds(scenario, options))).toMatch(expected);
  });
});

describe("runPlan", () => {
  const holds = async (plan: Parameters<typeof runPlan>[0]): Promise<boolean> =>
    (await runPlan(plan)).verdict === "holds";

  test("gives the verdict and the fingerprint that the command line gives", { tags: ["slow"] }, async () => {
    const [plan] = fc.sample(planArbitrary({}, "single"), 1);
    const { verdict, fingerprint } = await runPlan(JSON.parse(JSON.stringify(plan)) as typeof plan);
    const file = join(folder, "plan.json");
    writeFileSync(file, JSON.stringify(plan));
    const { out } = await answer(`replay ${file}`);
    expect(out).toContain(say("en", "replay-verdict", { verdict, fingerprint }));
  });

  test("lets a property pass for a sound design", { tags: ["slow"] }, async () => {
    await expect(
      fc.assert(fc.asyncProperty(planArbitrary({}, "single"), holds), { numRuns: 5 }),
    ).resolves.toBeUndefined();
  });

  test("makes fast-check shrink to a plan that still fails, and print its story", { tags: ["slow"] }, async () => {
    const cases = join(folder, "property");
    const message = await messageOf(fc.assert(fc.asyncProperty(planArbitrary({}, forgetful, { cases }), holds)));
    expect(message).toMatch(pattern`${WHY}[^]*Replay it: npx faultline replay `);
    const [file, ...others] = readdirSync(cases);
    const { plan } = parseCase(JSON.parse(readFileSync(join(cases, file), "utf8")));
    expect(others).toEqual([]);
    expect(plan.clients.flatMap(({ steps }) => steps).length).toBeLessThanOrEqual(6);
  });

  test(
    "tells the story of the first and the last failing plan, and runs all between them once",
    { tags: ["long"] },
    async () => {
      let clients = 0;
      const counting: Topology = { ...forgetful, connect: (...given) => (clients++, forgetful.connect(...given)) };
      const repeated: boolean[] = [];
      const plans = planArbitrary({}, counting, { cases: join(folder, "counted") });
      const property = fc.asyncProperty(plans, async (plan) => {
        const start = clients;
        await runPlan({ ...plan });
        const once = clients - start;
        const isHeld = await holds(plan);
        if (!isHeld) repeated.push(clients - start > 2 * once);
        return isHeld;
      });
      await fc.check(property, { seed: 1 });
      expect(repeated.length).toBeGreaterThan(2);
      expect(repeated).toEqual(repeated.map((_, index) => index === 0 || index === repeated.length - 1));
    },
  );

  test(
    "tells the story when fast-check repeats a counterexample, and the finding if it is interrupted",
    { tags: ["slow"] },
    async () => {
      const plans = planArbitrary({}, forgetful, { cases: join(folder, "limited") });
      const interrupted = await fc.check(fc.asyncProperty(fc.limitShrink(plans, 8), holds), { seed: 1 });
      expect(interrupted.numShrinks).toBeGreaterThan(0);
      const brief = fc.defaultReportMessage(interrupted);
      expect(brief).not.toContain(WHY);
      const { findings, fingerprint } = await runPlan({ ...interrupted.counterexample[0] });
      expect(brief).toContain(findings[0].text);
      const [, file] = /Replay it: npx faultline replay (\S+)/.exec(brief);
      expect(JSON.parse(readFileSync(String(file), "utf8"))).toMatchObject({ fingerprint });
      const again = { seed: 1, path: interrupted.counterexamplePath, endOnFailure: true };
      expect(await messageOf(fc.assert(fc.asyncProperty(plans, holds), again))).toContain(WHY);
    },
  );

  test("does not say that a plan holds in which nothing succeeded", { tags: ["slow"] }, async () => {
    const [plan] = fc.sample(planArbitrary({}, "single"), 1);
    const result = await runPlan({ ...plan, clients: plan.clients.map((client) => ({ ...client, steps: [] })) });
    expect(result).toMatchObject({ verdict: "unknown", remarks: [expect.any(String) as string] });
  });
});

test("the result of a plan that holds still says that its data came to harm", { tags: ["slow"] }, async () => {
  const plan = planOf([clientDoing("client", [write("k", "a"), write("k", "b"), write("k", "c"), read("k")])]);
  const { verdict, data } = await runPlan(plan, { topology: { ...forgetful, promises: ["values-written"] } });
  expect(verdict).toBe("holds");
  expect(data).toMatchObject({ state: "allowed", harms: [{ harm: "stale-reads", key: "k", read: 3, write: 2 }] });
});
