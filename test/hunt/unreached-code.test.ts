// @module-tag slow
import { basename } from "node:path";
import { beforeAll, expect, test, vi } from "vitest";
import type { UnreachedCode } from "../../report/hunt/unreached.ts";
import { isCoverageMeasured } from "../../loading/inspector.ts";
import { bundled, faultline } from "../cli/support/faultline.ts";
import { folderWith } from "../programs/node/support/programs.ts";

const SERVER = {
  "design.mjs": `import { serverDesign } from "faultline/server";
    import { pathOf } from "./shared.mjs";
    export default serverDesign(new URL("./store.ts", import.meta.url), {
      nodes: 1, port: 80, disk: "none",
      read: async ({ key }, { http }) => ({ ok: true, value: (await http("GET", pathOf(key))).text || null }),
      write: async ({ key, value }, { http }) => (await http("PUT", pathOf(key), value)) && { ok: true },
    });`,
  "shared.mjs": `export const pathOf = (key) => "/" + key;
    export function keyOf(path) { return path.slice(1); }
    export default function () {}`,
  "store.ts": `import { createServer } from "node:http";
    import { text } from "node:stream/consumers";
    import { keyOf } from "./shared.mjs";
    import "./node_modules/other/index.cjs";
    interface Snapshot {
      pairs: [string, string][];
    }
    export const data = new Map<string, string>();
    export function installSnapshot(
      snapshot: Snapshot,
    ) {
      snapshot.pairs.forEach((pair) => data.set(...pair));
    }
    createServer(async (request, response) => {
      if (request.method === "PUT") data.set(keyOf(request.url), await text(request));
      response.end(data.get(keyOf(request.url)));
    }).listen(80);`,
  "node_modules/other/index.cjs": "exports.unused = function () {};",
};

beforeAll(bundled, 120_000);

interface Hunted {
  readonly unreached?: UnreachedCode;
  readonly limits: readonly { readonly kind: string }[];
}

async function hunt(design: string, limits = "--runs 4 --workers 2"): Promise<Hunted> {
  const { code, out, err } = await faultline(`hunt ${design} --seed 1 ${limits} --json`);
  // So short a hunt may not have tried each basic kind of failure.
  expect([0, 2], err).toContain(code);
  return JSON.parse(out) as Hunted;
}

// While this project measures its own coverage, a hunt lists no functions.
test.skipIf(isCoverageMeasured())(
  "a pass names the functions that neither the server nor its adapter has called, at their written lines",
  { tags: ["long"] },
  async () => {
    const design = `${folderWith(SERVER)}/design.mjs`;
    const { unreached, ...rest } = await hunt(design);
    expect(unreached.functions.uncalled.map(({ name, file, line }) => `${name} ${basename(file)}:${line}`)).toEqual([
      "default shared.mjs:3",
      "installSnapshot store.ts:9",
    ]);
    expect(unreached.functions.total).toBe(7);

    // A newer Node now takes the user's modules from its compile cache, which must not hide a call.
    expect((await hunt(design)).unreached).toEqual(unreached);

    // The user's own coverage tool turns the list off, and nothing else changes.
    vi.stubEnv("NODE_V8_COVERAGE", folderWith({}));
    const limits = rest.limits.filter(({ kind }) => kind !== "functions");
    expect(limits).toHaveLength(rest.limits.length - 1);
    expect(await hunt(design).finally(vi.unstubAllEnvs)).toEqual({ ...rest, limits });
  },
);

/** Returns a model of one node, all of whose three functions are called in its first run. */
const modelThat = (alsoDoes: string): string => `const { defineDesign, openValues } = faultline;
  const place = () => ({ nodes: [{ name: "n0", mounts: ["local"] }] });
  const design = defineDesign({
    promises: ["values-written"], operations: ["read", "write"], place,
    async serve(host) {
      const saved = await openValues(host, {});
      ${alsoDoes}
      return async ({ op, key, value }) =>
        op === "read" ? { ok: true, value: saved.get(key) ?? null } : (await saved.set({ [key]: value }), { ok: true });
    },
  });`;

test.skipIf(isCoverageMeasured())("a hunt still counts a model's functions after it has called them all", async () => {
  const source = `import * as faultline from "faultline/topologies"; ${modelThat("")} export default design;`;
  const { unreached } = await hunt(`${folderWith({ "design.mjs": source })}/design.mjs`, "--runs 4 --workers 1");
  expect(unreached.functions).toEqual({ total: 3, uncalled: [] });
});

test.skipIf(isCoverageMeasured())("a pass names the functions of a module that a model loads only late", async () => {
  const folder = folderWith({
    "design.mjs": `import * as faultline from "faultline/topologies";
      import { createRequire } from "node:module";
      ${modelThat('if (host.incarnation > 3) createRequire(import.meta.url)("./late.cjs");')}
      export default design;`,
    "late.cjs": "exports.repair = function repair() {};",
  });
  const { unreached } = await hunt(`${folder}/design.mjs`, "--runs 12 --workers 1");
  expect(unreached.functions.uncalled.map(({ name }) => name)).toEqual(["repair"]);
});

test("a pass of a built-in design names the coverage points that it has not reached", { tags: ["long"] }, async () => {
  const { points } = (await hunt("raft")).unreached!;
  expect(points.unreached.length).toBeGreaterThan(0);
  expect(points.unreached.length).toBeLessThan(points.total);
});
