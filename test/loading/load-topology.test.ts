import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadTopology } from "../../loading/load-topology.ts";
import { UsageError } from "../../terminal/usage-error.ts";
import { warnings } from "../../host/warnings.ts";
import { topologyNamed } from "../../scenarios/catalogue.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-topology-"));
afterAll(() => rmSync(folder, { recursive: true }));

function moduleWith(name: string, source: string): string {
  const path = join(folder, name);
  writeFileSync(path, source);
  return path;
}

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
  ["no file", "none.mjs", undefined, /none\.mjs: there is no such file/],
  ["a folder", ".", undefined, /: this is not a file/],
  [
    "a syntax error",
    "broken.mjs",
    "export default {\n  id: );\n",
    /broken\.mjs: it cannot be loaded: .*, at \S*broken\.mjs:2/,
  ],
  ["an error", "throws.mjs", "\nthrow new Error('no luck')", /throws\.mjs: it cannot be loaded: no luck, at \S*:2:7/],
  ["no default export", "empty.mjs", "export const a = 1;", /default export: must be an object/],
  [
    "missing parts, all at once",
    "partial.mjs",
    `export default { ...${VALID}, place: 1, connect: null };`,
    /place: must be a function; connect: must be a function/,
  ],
  [
    "a mistyped method",
    "mistyped.mjs",
    `const { place, ...rest } = ${VALID}; export default { ...rest, plase: place };`,
    /'plase'.*did you mean 'place'/,
  ],
  [
    "no program for its nodes",
    "idle.mjs",
    "export default { promises: [] };",
    /needs the method 'serve' or 'startNode'/,
  ],
  [
    "mistyped promises, which the default would replace",
    "promisses.mjs",
    "export default { serve() {}, promisses: [] };",
    /did you mean 'promises'/,
  ],
  [
    "the name of a promise that needs a duration",
    "named.mjs",
    `export default { serve() {}, promises: ["progress"] };`,
    /promises.0.within is missing/,
  ],
  [
    "a promise that does not exist",
    "promise.mjs",
    `export default { ...${VALID}, promises: [{ property: "linearisable" }] };`,
    /promises.0.property: there is no promise 'linearisable'; did you mean 'linearizable'/,
  ],
  [
    "a promise without its duration",
    "duration.mjs",
    `export default { ...${VALID}, promises: [{ property: "progress" }] };`,
    /promises.0.within is missing/,
  ],
  [
    "a fault that would never be injected",
    "fault.mjs",
    `export default { ...${VALID}, faultModel: { within: new Map([["power-los", "any"]]) } };`,
    /there is no kind of fault 'power-los'; did you mean 'power-loss'/,
  ],
])("%s is explained", async (_, name, source, message) => {
  const path = source === undefined ? join(folder, name) : moduleWith(name, source);
  const error = await loadTopology(path).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect((error as UsageError).message).toMatch(message);
});
