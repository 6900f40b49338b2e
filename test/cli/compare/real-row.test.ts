// @module-tag long
import { join } from "node:path";
import { expect, test } from "vitest";
import { comparedBy } from "../../../evaluation/saved/shipped.ts";
import { buildHazardTable, type HazardRow } from "../../../report/hazard-table.ts";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { storeSource } from "../../programs/node/hosted/support.ts";
import { folderWith } from "../../programs/node/support/programs.ts";
import { faultline } from "../support/faultline.ts";

/** Every node forwards to the first, whose store lies in a folder that it never syncs, and can replace a file. */
const STORE = storeSource()
  .replaceAll("/data/log", "/data/db/log")
  .replace('const log = fs.openSync("/data/db/log", "a+")', 'fs.mkdirSync("/data/db", { recursive: true }); $&')
  .replace('openSync("/data")', 'openSync("/data/db")')
  .replace(
    "const answer =",
    `if (key === "/compact" || data.size >= Number(process.env.LIMIT)) {
      fs.writeFileSync("/data/db/next", "");
      fs.renameSync("/data/db/next", "/data/db/snapshot");
    } $&`,
  );

/** The first node sends each write on to the second, and does not wait for it. */
const REPLICATING = STORE.replace(
  "const answer =",
  `if (process.env.ID === "n0")
    require("node:http").request("http://n1:80" + key, { method: "PUT" }).on("error", () => {}).end(value); $&`,
).replace(
  "const key =",
  'if (request.method === "GET" && process.env.REFUSES) return response.writeHead(503).end(); $&',
);

async function startWith(
  options: string,
  store = STORE,
): Promise<{ code: number; report: SuiteReport; row: HazardRow }> {
  const adapter = `
    import { serverDesign } from "faultline/server";
    export default serverDesign(new URL("./store.cjs", import.meta.url), {
      nodes: 2,
      port: 80,
      async read({ key }, { http }) {
        const { status, text } = await http("GET", "http://n0:80/" + key);
        return { ok: true, value: status === 200 ? text : null };
      },
      write: async ({ key, value }, { http }) =>
        (await http("PUT", "http://n0:80/" + key, value)).status === 200 ? { ok: true } : undefined,
      clients: "first",
      ...{ ${options} },
    });`;
  const folder = folderWith({ "design.mjs": adapter, "store.cjs": store });
  const words = `start ${join(folder, "design.mjs")} --seeds 2 --workers 1 --out ${join(folder, "out")} --json`;
  const { code, out } = await faultline(words);
  const report = JSON.parse(out) as SuiteReport;
  return { code, report, row: buildHazardTable(report, comparedBy(report)).rows.at(-1) as HazardRow };
}

const resultsOf = ({ cells }: HazardRow) => Object.fromEntries(cells.map(({ hazard, result }) => [hazard, result]));

test("a server gets only the runs of its row, keeps its first start, and is untested where it replaces no file", async () => {
  const { code, report, row } = await startWith("");
  expect(code).toBe(0);
  expect(report.entries.map(({ counts }) => counts.seeds)).toEqual([2, 2, 2, 2, 2, 2]);
  expect(resultsOf(row)).toEqual({
    compaction: "untested",
    manifest: "untested",
    lag: "safe",
    partition: "offline",
    crash: "offline",
    "disk-lost": "lost-all",
  });
  expect(Object.fromEntries(row.figures?.cells ?? [])).toMatchObject({
    "writes-back": { assumes: "repair" },
    "write-under-load": "inapplicable",
    "highest-rate": "inapplicable",
  });
}, 120_000);

test.each([
  ["an action", `actions: { compact: (id, { ask }) => ask(id, ({ http }) => http("PUT", "/compact", "")) }`],
  [
    "a setting",
    `settings: { limit: { usual: 1000, extremes: [3] } }, env: ({ settings }) => ({ LIMIT: \`\${settings.limit}\` })`,
  ],
])("%s of the adapter makes the compaction occur", { timeout: 120_000 }, async (_, options) => {
  expect(resultsOf((await startWith(options)).row)).toMatchObject({ compaction: "safe", manifest: "safe" });
});

test.each([
  ["stale-reads", "answers with what it has", ""],
  ["no-reads", "refuses reads", "yes"],
])("the column of lag says %s if an asynchronous replica %s", { timeout: 120_000 }, async (result, _, refuses) => {
  const options = `
    env: ({ id }) => ({ ID: id, REFUSES: id === "n1" ? "${refuses}" : "" }),
    promises: ["values-written"],
    async read({ key }, { http }) {
      const { status, text } = await http("GET", "/" + key);
      return status === 503 ? { unavailable: "a standby" } : { ok: true, value: status === 200 ? text : null };
    }`;
  expect(resultsOf((await startWith(options, REPLICATING)).row)).toMatchObject({ lag: result });
});
