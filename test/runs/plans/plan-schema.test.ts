import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { drawnWithoutProfile } from "../../support/scenarios.ts";
import { CASE_SCHEMA, expectationOf, parseCase, type Case } from "../../../runs/plans/case.ts";
import { PlanError } from "../../../runs/plans/plan-error.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { DISK_FAULTS, COMMON_FAULTS, SHARED_DISK_FAULTS } from "../../../topologies/definition/fault-model.ts";
import { drawFaults } from "../../../runs/faults/draw-faults.ts";
import { PLAN_SCHEMA, type Plan } from "../../../runs/plans/plan.ts";
import { parsePlan, PlanShapeError } from "../../../runs/plans/plan-schema.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { shrink } from "../../../runs/shrink/shrink.ts";
import { NamedStream } from "../../../sim/random.ts";

const register = scenarios.get("register") as Scenario;
const race = scenarios.get("compaction-race") as Scenario;
const plan = drawPlan(race, "shared-disk:as-written", 1);

const throughJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

const DRAWN_KINDS = [...COMMON_FAULTS, ...DISK_FAULTS, ...SHARED_DISK_FAULTS];

/** A plan with every kind of fault that is drawn, and a little of everything else. */
const injected: Plan = {
  ...plan,
  clients: plan.clients.map((client) => ({ ...client, steps: client.steps.slice(0, 5) })),
  faults: [
    ...new Map(
      Array.from({ length: 40 }, (_, seed) =>
        drawFaults(new NamedStream(`${seed}`), {
          classes: DRAWN_KINDS,
          roles: ["primary", "leader", "replica", "coordinator", "disk", "node", "client"],
          span: 1_000_000,
          longest: 50_000_000,
        }),
      )
        .flat()
        .map((fault) => [fault.fault.kind, fault] as const),
    ).values(),
  ],
};

/** Changes the plan at a path such as "clients.0.name". Without a value, removes the field. */
function altered(path: string, ...value: readonly unknown[]): unknown {
  const copy = throughJson(injected) as Record<string, unknown>;
  const keys = path.split(".");
  let at = copy;
  for (const key of keys.slice(0, -1)) at = at[key] as Record<string, unknown>;
  const last = keys.at(-1) as string;
  if (value.length === 0) Reflect.deleteProperty(at, last);
  else at[last] = value[0];
  return copy;
}

function refusal(parse: (input: unknown) => unknown, input: unknown): string {
  try {
    parse(input);
  } catch (error) {
    expect(error).toBeInstanceOf(PlanShapeError);
    return (error as Error).message;
  }
  return "accepted";
}

describe("a plan from a file", () => {
  test(
    "is the drawn plan to the letter, for some seeds of every scenario, so it runs in the same way",
    { tags: ["slow"] },
    () => {
      for (const scenario of drawnWithoutProfile) {
        // Any topology will do, because the draws do not depend on it.
        const [topology = "single"] = scenario.expectations.keys();
        for (let seed = 1; seed <= 3; seed++) {
          const text = JSON.stringify(drawPlan(scenario, topology, seed));
          // Even the order of fields counts: another order could change a run.
          if (JSON.stringify(parsePlan(JSON.parse(text))) !== text) expect.fail(`${scenario.name} ${seed}`);
        }
      }
    },
  );

  test("may contain every kind of fault that is drawn", () => {
    expect(new Set(injected.faults.map(({ fault }) => fault.kind))).toEqual(new Set(DRAWN_KINDS));
    expect(parsePlan(throughJson(injected))).toEqual(injected);
    const operator = { ...injected.faults[0], fault: { kind: "operator", action: "promote" } };
    expect(parsePlan(altered("faults", [operator])).faults).toEqual([operator]);
  });

  test("is refused with the path of the invalid field", () => {
    expect(refusal(parsePlan, null)).toMatch(/^Invalid type: Expected Object but received null/);
    for (const [path, ...value] of [
      ["clients.0.steps.3.wait", "5"],
      ["clients.0.steps.3.wait", 0.5],
      ["clients.0.steps.3.wait", -1],
      ["clients.0.steps.0.operation.op", "reed"],
      ["clients.0.steps.0.operation.bytes", 1e9],
      ["clients.1.workload", "registers"],
      ["clients.0.steps.1.operation", { op: "increment", key: "k", delta: 1 }],
      ["clients.1.name", ""],
      ["clients.0.steps"],
      ["faults.2.at", null],
      ["faults.0.on.role", "secondary"],
      ["faults.0.on.count", 0],
      ["faults.0.fault.kind", "meteor"],
      ["network", "moon"],
      ["disks.local", "tape"],
      ["mount.attributeCacheMax"],
      ["limit", Infinity],
      ["cluster.replicas", 1000],
      ["cluster.engine.writeBufferBytes", null],
      ["seed", "1"],
      ["salt", null],
    ] as const) {
      const place = path.replace(/\.(\d+)/g, "[$1]");
      expect(refusal(parsePlan, altered(path, ...value))).toMatch(new RegExp(`^${place.replace(/[[\]]/g, "\\$&")}: `));
    }
    // Unknown fields are refused: a misspelt field would otherwise silently keep its default.
    expect(refusal(parsePlan, altered("unbouded", true))).toMatch(/^unbouded: /);
    expect(refusal(parsePlan, altered("clients", []))).toMatch(/^clients: /);
  });

  test("is refused if clients on the same machine differ in their timeout", () => {
    const [first, second, ...others] = injected.clients;
    const sharing = (timeout: number): unknown =>
      altered("clients", [{ ...first, patience: 5 }, { ...second, machine: "writer", patience: timeout }, ...others]);
    expect(refusal(parsePlan, sharing(5))).toBe("accepted");
    expect(refusal(parsePlan, sharing(6))).toBe("clients: those on machine 'writer' differ in their patience");
  });

  test("is refused if two machines have the same name", () => {
    expect(refusal(parsePlan, altered("clients.1.name", "writer"))).toBe("clients: two have the same name");
    expect(refusal(parsePlan, altered("clients.1.name", "verifier"))).toMatch(/^clients\[1\]\.name: /);
    expect(refusal(parsePlan, altered("clients.1.name", "operator-3"))).toMatch(/^clients\[1\]\.name: /);
  });

  test("is refused if a client does an operation that does not belong to its workload", () => {
    const increment = { op: "increment", key: "k", delta: 1 };
    expect(refusal(parsePlan, altered("clients.0.steps.2.operation", increment))).toBe(
      "clients[0].steps[2].operation: a client of workload 'register' does read, write, delete, cas, scan",
    );
    expect(refusal(parsePlan, altered("clients.0.workload", "bank"))).toMatch(/^clients\[0\]\.steps\[0\]\.operation: /);
  });

  test("is refused if every node would refuse an operation, which would look like the design's fault", () => {
    const taken = (operation: object): string => refusal(parsePlan, altered("clients.0.steps.2.operation", operation));
    for (const operation of [
      { op: "read", key: "k".repeat(1025) },
      { op: "read", key: "\ud800" },
      { op: "scan", from: "k", limit: 0 },
      { op: "scan", from: "k", limit: 10_001 },
      { op: "write", key: "k", value: "v", bytes: 2 ** 20 + 1 },
    ]) {
      expect(taken(operation)).toMatch(/^clients\[0\]\.steps\[2\]\.operation/);
    }
    expect(taken({ op: "scan", from: "", limit: 10_000 })).toBe("accepted");
    expect(taken({ op: "write", key: "", value: "v", bytes: 2 ** 20 })).toBe("accepted");
  });

  test("is refused if it appends an element to a list twice", () => {
    const append = (key: string) => ({ wait: 0, operation: { op: "txn", steps: [["append", key, 1]] } });
    const lists = (...keys: readonly string[]): string =>
      refusal(parsePlan, altered("clients", [{ name: "c", workload: "list-append", steps: keys.map(append) }]));
    expect(lists("x", "y")).toBe("accepted");
    expect(lists("x", "y", "x")).toMatch(/^clients\[0\]\.steps\[2\]\.operation: 1 is appended to 'x' a second time/);
  });

  test("is refused before it runs if a client has the name of a node", async () => {
    for (const taken of ["primary", "replica-1", "disk"]) {
      const named = parsePlan(altered("clients.1.name", taken));
      await expect(runPlan(named, { drain: new NodeDrain() })).rejects.toThrow(PlanError);
    }
  });

  test("is refused if another build wrote it, with advice", () => {
    const newer = refusal(parsePlan, altered("schema", PLAN_SCHEMA + 1));
    expect(newer).toBe(
      `plan schema ${PLAN_SCHEMA + 1}; this build reads schema ${PLAN_SCHEMA}: a newer build wrote it`,
    );
    expect(refusal(parsePlan, altered("schema", PLAN_SCHEMA - 1))).toMatch(/: draw or shrink it anew$/);
    expect(refusal(parsePlan, altered("schema"))).toMatch(/^schema: /);
  });

  test("is refused if one operation in a hundred would be faster than half of all", () => {
    const local = (disk: object): string => refusal(parsePlan, altered("disks.local", disk));
    expect(local({ read: 90_000, readP99: 300_000 })).toBe("accepted");
    expect(local({ read: 90_000, readP99: 80_000 })).toBe("disks.local.readP99: is less than the median");
    // The median is that of the profile.
    expect(local({ like: "ssd", syncP99: 1 })).toBe("disks.local.syncP99: is less than the median");
  });

  test("is refused if the engine would refuse its options", () => {
    const engine = (options: unknown): string => refusal(parsePlan, altered("cluster.engine", options));
    expect(engine({})).toBe("accepted");
    expect(engine({ writeBufferBytes: 0 })).toMatch(/^cluster\.engine: .*writeBufferBytes/);
    expect(engine({ compression: "zip" })).toMatch(/^cluster\.engine: .*compression/);
    expect(engine({ writeBufferBytes: "4096" })).toMatch(/^cluster\.engine: .*writeBufferBytes/);
    expect(engine({ level0CompactionTrigger: 20, level0StopTrigger: 4 })).toMatch(
      /^cluster\.engine: .*level0StopTrigger/,
    );
    // A misspelt option would silently keep its default.
    expect(engine({ writeBuferBytes: 4096 })).toMatch(/^cluster\.engine.*writeBuferBytes/);
  });

  test("is either read or refused, whatever is changed in it", { tags: ["slow"] }, () => {
    const places = placesOf(throughJson(injected)).filter((_, index) => index % 7 === 0 || index < 100);
    fc.assert(
      fc.property(
        fc.constantFrom(...places),
        fc.anything({ withBigInt: true, withDate: true, withNullPrototype: true }),
        (path, value) => {
          const message = refusal(parsePlan, altered(path, value));
          if (message === "accepted") parsePlan(throughJson(parsePlan(altered(path, value))));
        },
      ),
      { numRuns: 1000, seed: 1 },
    );
    fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect(refusal(parsePlan, value)).not.toBe("accepted");
        expect(refusal(parseCase, value)).not.toBe("accepted");
      }),
      { numRuns: 300, seed: 1 },
    );
  });

  test("reaches a verdict if it was accepted, however large its numbers are", { tags: ["slow"] }, async () => {
    const small = drawPlan(register, "single", 3);
    const numbers = [0, 1, 1_000, 1_000_000, Number.MAX_SAFE_INTEGER];
    for (const [index, planned] of injected.faults.entries()) {
      const { fault } = planned;
      for (const number of numbers) {
        const fields = Object.entries(fault).map(([name, value]: [string, unknown]): [string, unknown] => [
          name,
          typeof value === "number" ? number : value,
        ]);
        const altered = {
          ...planned,
          at: 1_000 * index,
          lasts: number,
          duringWrite: false,
          on: { role: "node", choice: number },
          fault: Object.fromEntries(fields) as unknown,
        };
        let extreme: Plan;
        try {
          extreme = parsePlan(
            throughJson({ ...small, faults: [altered], healing: { after: 100_000_000, core: number } }),
          );
        } catch (error) {
          expect(error).toBeInstanceOf(PlanShapeError);
          continue;
        }
        const { verdict, failure } = await runPlan(extreme, { drain: new NodeDrain(), maxEvents: 200_000 });
        expect(`${fault.kind} ${number}: ${verdict} ${failure?.message ?? ""}`).toBe(`${fault.kind} ${number}: holds `);
      }
    }
  });
});

/** The path of every value: "clients", "clients.0", "clients.0.name"... */
function placesOf(value: unknown, prefix = ""): string[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => [`${prefix}${key}`, ...placesOf(inner, `${prefix}${key}.`)]);
}

describe("a case from a file", () => {
  const shows = { finding: "table-vanished", claim: "SD-2" } as const;
  const saved: Case = { schema: CASE_SCHEMA, build: "abc", shows, fingerprint: "f", plan };

  test("equals what shrinking wrote", async () => {
    const fails = (each: Plan): boolean => each.clients.some(({ steps }) => steps.length > 3);
    const small = await shrink(plan, { fails: async (each) => fails(each), budget: 300 });
    const written = { ...saved, plan: small.plan };
    expect(parseCase(throughJson(written))).toEqual(written);
    expect(parseCase(throughJson({ ...written, shows: { finding: "nonlinearizable" } }))).toMatchObject({
      shows: { finding: "nonlinearizable" },
    });
  });

  test("is refused with the path of the invalid field", () => {
    const message = (changes: object): string => refusal(parseCase, throughJson({ ...saved, ...changes }));
    expect(message({})).toBe("accepted");
    expect(message({ build: 5 })).toMatch(/^not a case: build: /);
    expect(message({ shows: { finding: "bad-luck" } })).toMatch(/^not a case: shows\.finding: /);
    expect(message({ shows: {} })).toMatch(/^not a case: shows\.finding: /);
    expect(message({ note: "" })).toMatch(/^not a case: note: /);
    expect(message({ plan: altered("clients.0.steps.3.wait", -1) })).toMatch(/clients\[0\]\.steps\[3\]\.wait: /);
    expect(message({ plan: undefined })).not.toBe("accepted");
    expect(message({ plan: { ...plan, schema: 1 } })).toMatch(/plan schema 1; this build reads/);
    expect(message({ schema: 2 })).toBe("case schema 2; this build reads schema 1: a newer build wrote it");
    expect(refusal(parseCase, plan)).toMatch(/^not a case: /);
  });

  test("expects its own finding, and tolerates what its scenario foresees", () => {
    expect(expectationOf(saved, scenarios)).toEqual({
      kind: "violates",
      finding: "table-vanished",
      claim: "SD-2",
      withinSeeds: 1,
      also: ["table-vanished", "table-stale", "stale-version", "unflushed-read"],
    });
    const elsewhere = { ...saved, plan: { ...plan, topology: "single" } };
    expect(expectationOf(elsewhere, scenarios)).toMatchObject({ finding: "table-vanished", also: [] });
    const gone = { ...saved, shows: { finding: "lost-write" }, plan: { ...plan, scenario: "no-more" } } as const;
    expect(expectationOf(gone, scenarios)).toEqual({
      kind: "violates",
      finding: "lost-write",
      claim: undefined,
      withinSeeds: 1,
      also: [],
    });
  });
});
