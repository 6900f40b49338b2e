import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadTopology } from "../../loading/load-topology.ts";
import { UsageError } from "../../terminal/usage-error.ts";
import { warnings } from "../../host/warnings.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";
import { pattern, saying } from "../support/saying.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-topology-"));
afterAll(() => rmSync(folder, { recursive: true }));

function moduleWith(name: string, source: string): string {
  const path = join(folder, name);
  writeFileSync(path, source);
  return path;
}

const suggesting = (name: string): RegExp => saying("error-did-you-mean", { names: `'${name}'` });

const VALID = `{
  id: "mine", summary: "does nothing", promises: [], faultModel: { within: new Map() }, roles: [], invariants: [], actions: [],
  place() {}, cores() {}, startNode() {}, connect() {},
}`;

test("a design from a module is known under the path of its module", async () => {
  const path = moduleWith("mine.mjs", `export default ${VALID};`);
  await loadTopology(path);
  expect(topologyNamed(path)).toMatchObject({ id: path, summary: "does nothing" });
});

test("a design needs only the program of its nodes", async () => {
  const path = moduleWith("short.mjs", `export default { serve() {}, promises: ["durable"] };`);
  await loadTopology(path);
  const topology = topologyNamed(path);
  expect(topology).toMatchObject({ id: path, promises: [{ property: "durable" }], invariants: [] });
  expect(topology?.cores({ replicas: 1, engine: {} }, new Map(), new Set())).toEqual([["node-1", "node-2"]]);
});

test("a misspelt field beside the right one may be the design's own, so it only gets a warning", async () => {
  const warned: string[] = [];
  warnings.printWith(({ key }) => warned.push(key));
  await loadTopology(moduleWith("spread.mjs", `export default { ...${VALID}, promisses: ["durable"] };`));
  expect(warned).toEqual(["promisses"]);
});

test("a fault can aim at each role that the nodes of a design report", async () => {
  const path = moduleWith("reporting.mjs", `export default { startNode() {} };`);
  await loadTopology(path);
  for (const role of ["primary", "leader", "replica", "coordinator", "disk"] as const) {
    const rule = topologyNamed(path)?.roles.find((each) => each.role === role);
    expect(rule?.holders(new Map([["node-2", { ready: true, role, fields: {} }]]))).toEqual(["node-2"]);
  }
});

test("a frozen design that is an instance of a class keeps its methods", async () => {
  const source = `class Mine { only = "solo"; startNode() {} place() { return { nodes: [{ name: this.only }] }; } }
    export default Object.freeze(new Mine());`;
  const path = moduleWith("class.mjs", source);
  await loadTopology(path);
  expect(topologyNamed(path)?.cores({ replicas: 1, engine: {} }, new Map(), new Set())).toEqual([["solo"]]);
});

test.each([
  ["no file", "none.mjs", undefined, pattern`none\.mjs: ${saying("file-missing")}`],
  ["a folder", ".", undefined, pattern`: ${saying("scenario-not-file")}`],
  [
    "a syntax error",
    "broken.mjs",
    "export default {\n  id: );\n",
    pattern`broken\.mjs: ${saying("scenario-unloadable-at", { place: /\S*broken\.mjs:2/ })}`,
  ],
  [
    "an error",
    "throws.mjs",
    "\nthrow new Error('no luck')",
    pattern`throws\.mjs: ${saying("scenario-unloadable-at", { reason: "no luck", place: /\S*:2:7/ })}`,
  ],
  ["no default export", "empty.mjs", "export const a = 1;", saying("topology-object", { place: "default export" })],
  [
    "missing parts, all at once",
    "partial.mjs",
    `export default { ...${VALID}, place: 1, connect: null };`,
    pattern`${saying("topology-function", { place: "place" })}; ${saying("topology-function", { place: "connect" })}`,
  ],
  [
    "a mistyped method",
    "mistyped.mjs",
    `const { place, ...rest } = ${VALID}; export default { ...rest, plase: place };`,
    pattern`'plase'.*${suggesting("place")}`,
  ],
  [
    "a protocol that is a word",
    "word.mjs",
    'export default { serve() {}, protocol: "raft" };',
    saying("topology-protocol"),
  ],
  [
    "a mistyped field of its protocol",
    "quorum.mjs",
    'export default { serve() {}, protocol: { quorum: "all" } };',
    saying("topology-protocol-field", { field: "quorum" }),
  ],
  [
    "a mistyped value in its protocol",
    "most.mjs",
    'export default { serve() {}, protocol: () => ({ writeQuorum: "most" }) };',
    saying("report-field", { place: "protocol.writeQuorum" }),
  ],
  [
    "a protocol that throws",
    "protocol-throws.mjs",
    "export default { serve() {}, protocol: (config) => config.no.field };",
    saying("topology-protocol-threw"),
  ],
  [
    "a storage without its service",
    "backup.mjs",
    'export default { serve() {}, protocol: { storage: "backup" } };',
    saying("topology-protocol-service", { service: "object-store" }),
  ],
  ["no program for its nodes", "idle.mjs", "export default { promises: [] };", saying("topology-no-node")],
  [
    "mistyped promises, which the default would replace",
    "promisses.mjs",
    "export default { serve() {}, promisses: [] };",
    suggesting("promises"),
  ],
  [
    "the name of a promise that needs a duration",
    "named.mjs",
    `export default { serve() {}, promises: ["progress"] };`,
    saying("scenario-missing", { place: "promises.0.within" }),
  ],
  [
    "a promise that does not exist",
    "promise.mjs",
    `export default { ...${VALID}, promises: [{ property: "linearisable" }] };`,
    pattern`${saying("topology-promise", { place: "promises.0.property", input: "linearisable" })}; ${suggesting("linearizable")}`,
  ],
  [
    "a promise without its duration",
    "duration.mjs",
    `export default { ...${VALID}, promises: [{ property: "progress" }] };`,
    saying("scenario-missing", { place: "promises.0.within" }),
  ],
  [
    "a duration with a unit",
    "unit.mjs",
    `export default { ...${VALID}, promises: [{ property: "progress", within: "2s" }] };`,
    saying("topology-duration", { place: "promises.0.within" }),
  ],
  [
    "a fault that would never be injected",
    "fault.mjs",
    `export default { ...${VALID}, faultModel: { within: new Map([["power-los", "any"]]) } };`,
    pattern`${saying("topology-fault", { input: "power-los" })}; ${suggesting("power-loss")}`,
  ],
])("%s is explained", async (_, name, source, message) => {
  const path = source === undefined ? join(folder, name) : moduleWith(name, source);
  const error = await loadTopology(path).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect((error as UsageError).message).toMatch(message);
});
