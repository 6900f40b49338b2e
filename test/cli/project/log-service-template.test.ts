// @module-tag long
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import logService from "../../../cli/project/templates/designs/log-service.ts";
import type { FaultSubject, PlannedFault } from "../../../runs/faults/fault.ts";
import { completeTopology, MILLISECOND, SECOND } from "../../../topologies/index.ts";
import { clientDoing, planOf, read, runOn, write } from "../../runs/support/scripted.ts";
import { answer } from "../support/faultline.ts";

const SOURCE = readFileSync(join(import.meta.dirname, "../../../cli/project/templates/designs/log-service.ts"), "utf8");
const home = mkdtempSync(join(tmpdir(), "faultline-log-service-"));
afterAll(() => rmSync(home, { recursive: true }));

const wipe = (at: number, on: Omit<FaultSubject, "role">): PlannedFault => ({
  at: at * SECOND,
  lasts: 100 * MILLISECOND,
  duringWrite: false,
  on: { role: "node", ...on },
  fault: { kind: "wipe" },
});

function runLosingDisks(logServers: number, unbounded: boolean) {
  const writes = ["a", "b", "c"].map((key) => write(key, `value of ${key}`));
  const clients = [clientDoing("writer", writes), clientDoing("reader", [read("a")], { wait: 4 * SECOND })];
  const faults = [
    wipe(1, { group: "log", choice: 0, count: logServers }),
    wipe(1, { group: "node", choice: 0, count: 3 }),
  ];
  const healing = { after: 10 * SECOND, core: 0 };
  return runOn(
    completeTopology(logService),
    planOf(clients, { cluster: { replicas: 2, engine: {} }, faults, healing, unbounded }),
  );
}

test("the data survives the loss of the disks of all nodes and of one log server", async () => {
  const { verdict, faults, operations } = await runLosingDisks(1, false);
  expect([verdict, ...faults.map(({ fate }) => fate)]).toEqual(["holds", "fired", "fired"]);
  expect(operations.filter(({ readOnly, key }) => readOnly && key === "a").at(-1)?.value).toBe("value of a");
});

test("the loss of all log servers is withheld, because it would lose the data", async () => {
  expect((await runLosingDisks(3, false)).faults.map(({ fate }) => fate)).toEqual(["withheld", "fired"]);
  const { faults, operations } = await runLosingDisks(3, true);
  expect(faults.map(({ beyond }) => beyond)).toEqual([true, false]);
  expect(operations.filter(({ readOnly, key }) => readOnly && key === "a").at(-1)?.value).toBeNull();
});

async function huntIn(name: string, source: string, runs: number) {
  writeFileSync(join(home, `${name}.ts`), source);
  const options = `--seed 1 --runs ${runs} --tries 0 --workers 1 --cases ${join(home, name)} --json`;
  const { code, out } = await answer(`hunt ${join(home, `${name}.ts`)} ${options}`);
  return { code, ...(JSON.parse(out) as { findings: { kind: string }[] }) };
}

test("a hunt finds nothing in the template", async () => {
  expect(await huntIn("template", SOURCE, 20)).toMatchObject({ code: 0, findings: [] });
});

test.each([
  ["no-fencing", 'if (epoch < saved.get("epoch")) return "fenced" as const;', ""],
  ["no-sync", "{ sync: true }", "{ sync: false }"],
  ["no-quorum", "[QUORUM - 1]", "[0]"],
])("a hunt finds the mistake %s", async (name, right, wrong) => {
  expect(SOURCE).toContain(right);
  const { code, findings } = await huntIn(name, SOURCE.replace(right, wrong), 400);
  expect([code, findings.length]).toEqual([1, 1]);
});
