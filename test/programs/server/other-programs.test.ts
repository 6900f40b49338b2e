// @module-tag posix
import { join } from "node:path";
import { expect, test } from "vitest";
import { toCase } from "../../../hunt/make-case.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import type { Program } from "../../../programs/program.ts";
import { designOfServer } from "../../../programs/server/adapter/server-design.ts";
import { serverDesign, type ServerOptions } from "../../../programs/server/index.ts";
import { parseCase } from "../../../runs/plans/case.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { failover } from "../../../scenarios/failures/failover.ts";
import { pattern, saying } from "../../support/saying.ts";
import { ADAPTER, fault, run, storeSource } from "../node/hosted/support.ts";
import { folderWith } from "../node/support/programs.ts";

const SLOW = { tags: ["slow"] };
const PROXY = `
  const http = require("node:http");
  http.createServer((request, response) => {
    const { method, url: path } = request;
    const pass = (reply) => reply.pipe(response.writeHead(reply.statusCode));
    request.pipe(http.request({ host: "db", method, path, agent: false }, pass).on("error", () => response.destroy()));
  }).listen(8080);`;

function proxiedStore(options: Partial<ServerOptions> = {}, store = storeSource()) {
  const folder = folderWith({ "proxy.cjs": PROXY, "db/store.cjs": store });
  return serverDesign(join(folder, "proxy.cjs"), {
    ...ADAPTER,
    nodes: ["proxy", "db"],
    clients: ["proxy"],
    programs: { db: join(folder, "db/store.cjs") },
    port: ({ id }) => (id === "proxy" ? 8080 : undefined),
    ...options,
  });
}

test.each<[object, string | RegExp]>([
  [{ programs: ["db.cjs"] }, "'programs' must be an object with a path or URL for some nodes"],
  [{ nodes: undefined, clients: "any" }, "'programs' needs 'nodes'"],
  [{ programs: { cache: "x.cjs" } }, `'programs' names "cache", but the nodes are proxy, db`],
  [{ programs: { proxy: "x.cjs", db: "x.cjs" } }, "'programs' names every node"],
  [
    { programs: { db: "/missing/db" } },
    pattern`^${saying("wasi-of-option", { option: "programs.db", reason: saying("wasi-missing", { path: "/missing/db" }) })}`,
  ],
  [{ upgradeFrom: true }, "'upgradeFrom' must be the path or URL of the old build"],
  [
    { upgradeFrom: "README.md" },
    pattern`^${saying("wasi-of-option", { option: "upgradeFrom", reason: saying("linux-no-shebang", { path: /\S+README\.md/ }) })}`,
  ],
  [{ rollback: true }, "'rollback' needs 'upgradeFrom'"],
])("the options %o are refused: %s", (options, words) => {
  expect(() => proxiedStore(options)).toThrow(words);
});

test("an outdated program of a node is refused, but not the old build of an upgrade", () => {
  const current = { path: "/store.wasm", hash: "0", hasSockets: true, interleaves: true } as Program;
  const outdated = { ...current, findChangedSource: () => "main.go" };
  expect(() => designOfServer(current, ADAPTER, { ofNodes: new Map([["n0", outdated]]) })).toThrow(
    saying("wasi-outdated", { source: "main.go" }),
  );
  expect(designOfServer(current, ADAPTER, { upgradeFrom: outdated }).wasiProgram?.upgrade).toEqual({
    canRollBack: false,
  });
});

test("a case has the hash of each further program, and none for a design with one program", () => {
  const saveFor = (design: ReturnType<typeof proxiedStore>) => {
    const run = { plan: drawPlan(failover, "store", 1), report: { faults: [], fingerprint: "" }, designWord: "store" };
    return parseCase(toCase({ ...run, design: checkedTopology("store", design), finding: { kind: "lost-write" } }));
  };
  const first = saveFor(proxiedStore());
  const second = saveFor(proxiedStore({}, storeSource({ start: "// edited" })));
  expect(second.program).toBe(first.program);
  expect(second.otherPrograms["programs.db"]).not.toBe(first.otherPrograms["programs.db"]);
  expect(saveFor(proxiedStore({ programs: {} }))).not.toHaveProperty("otherPrograms");
});

test("a proxy passes the operations to a store on a node without a port", SLOW, async () => {
  const { verdict, writes } = await run(proxiedStore(), [fault(100, 10, { kind: "power-loss" })]);
  expect(verdict).toBe("holds");
  expect(writes.map(({ outcome, node }) => `${outcome} ${node}`)).toEqual(["ok proxy", "ok proxy", "ok proxy"]);
});

test("faults of a disk and of the primary hit the store behind a proxy", SLOW, async () => {
  const { faults } = await run(proxiedStore(), [
    { ...fault(100, 10, { kind: "disk-stall" }), on: { role: "node", choice: 0 } },
    { ...fault(150, 10, { kind: "pause" }), on: { role: "primary", choice: 0 } },
    { ...fault(200, 10, { kind: "pause" }), on: { role: "application", choice: 0 } },
  ]);
  expect(faults.map(({ injection }) => injection?.hosts)).toEqual([["db"], ["db"], ["proxy"]]);
});

test("a crash names the program of its node", SLOW, async () => {
  const store = storeSource({ start: 'function check() { if (data.size > 0) throw new Error("bad log"); } check()' });
  const { findings, events } = await run(proxiedStore({}, store), [fault(100, 10, { kind: "kill" })]);
  const crash = findings.find(({ kind }) => kind === "node-crashed");
  expect(crash?.message.params["error"]).toMatch(/the program of db ended .*bad log/);
  expect(events.filter(({ kind }) => kind === "program-started").map(({ program }) => program)).toContain("store.cjs");
});

test("a node that clients ask needs a port", SLOW, async () => {
  const { failure } = await run(proxiedStore({ clients: "any" }));
  expect(failure?.message).toMatch(/^on db, store.cjs .*'port' returned undefined; it must be a number/);
});
