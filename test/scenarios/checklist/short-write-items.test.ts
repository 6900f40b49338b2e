// @module-tag slow
import { expect, test } from "vitest";
import { runQuickly, thisThread } from "../../../hunt/plan-runner.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { listChecklist } from "../../../scenarios/checklist/checklist.ts";
import { profileDesign } from "../../../scenarios/profile/design-profile.ts";
import { designOf, SAVE, storeSource } from "../../programs/node/hosted/support.ts";

/** Refuses to start if the last record of its log is incomplete. */
const REFUSE_TORN_TAIL = `for (const line of fs.readFileSync("/data/log", "utf8").split("\\n")) line && JSON.parse(line)`;
/** Records of this size never cross the boundary of a page. */
const SAVE_SECTOR = `if (line.length > 512) return response.writeHead(413).end();
  fs.writeFileSync(log, "\\n" + line.slice(1).padStart(511)); fs.fsyncSync(log); answer();`;

let profiled: ReturnType<typeof profileDesign> | undefined;
const profileCorrectStore = () =>
  (profiled ??= profileDesign(checkedTopology("store", designOf(storeSource())), thisThread));

/** Returns the findings of the items of `check-short-write`. */
async function listFindings(source: string, options: object): Promise<string[]> {
  const design = checkedTopology("store", designOf(source, options));
  const items = listChecklist(design, await profileCorrectStore(), 1);
  const kinds = new Set<string>();
  for (const { scenario, seed } of items.filter(({ kind }) => kind === "check-short-write"))
    for (const { kind } of (await runQuickly(design, drawPlan(scenario, "store", seed))).findings) kinds.add(kind);
  return [...kinds];
}

test.each([
  { values: "large", options: {} },
  { values: "short", options: { shortValues: true } },
])("with $values values, a kill tears a record that crosses the boundary of a page", async ({ options }) => {
  expect(await listFindings(storeSource({ start: REFUSE_TORN_TAIL }), options)).toContain("node-crashed");
});

test("a server that ignores the count loses a write, even if its values are short", async () => {
  const save = SAVE.synchronous.replace("writeFileSync", "writeSync");
  expect(await listFindings(storeSource({ save }), { shortValues: true })).toContain("lost-write");
});

test("a record within one page is torn only if the adapter asks for what POSIX allows", async () => {
  const source = storeSource({ save: SAVE_SECTOR, start: REFUSE_TORN_TAIL });
  expect(await listFindings(source, { shortValues: true })).toEqual([]);
  expect(await listFindings(source, { shortValues: true, shortTransfers: "posix" })).toContain("node-crashed");
});
