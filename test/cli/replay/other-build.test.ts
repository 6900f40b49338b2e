// @module-tag long
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import type { Case } from "../../../runs/plans/case.ts";
import { fault, SAVE, storeSource } from "../../programs/node/hosted/support.ts";
import { folderWith } from "../../programs/node/support/programs.ts";
import { clientDoing, planOf, write } from "../../runs/support/scripted.ts";
import { saying } from "../../support/saying.ts";
import { faultline } from "../support/faultline.ts";

const adapterOf = (version: string, file = `./${version}.cjs`): string => `
  import { serverDesign } from "faultline/server";
  export default serverDesign(new URL("${file}", import.meta.url), {
    version: "${version}",
    nodes: 1,
    port: 80,
    async read({ key }, { http }) {
      const { status, text } = await http("GET", "/" + key);
      return { ok: true, value: status === 200 ? text : null };
    },
    write: async ({ key, value }, { http }) => ({ ok: (await http("PUT", "/" + key, value)).status === 200 }),
  });`;

const savesAfter = (milliseconds: number): string =>
  storeSource({ save: `answer(); setTimeout(() => fs.writeFileSync(log, line), ${milliseconds});` });

/** The case kills the store 100 ms after a write. Version v2 saves just before that, and v3 before it answers. */
let folder: string;
let file: string;
beforeEach(async () => {
  folder = folderWith({
    ...Object.fromEntries(["v1", "v2", "v3"].map((version) => [`${version}.mjs`, adapterOf(version)])),
    "v1.cjs": savesAfter(500),
    "v2.cjs": savesAfter(95),
    "v3.cjs": storeSource({ save: SAVE.synchronous }),
    "missing.mjs": adapterOf("v4", "./installed/bin/store"),
    "install.sh": "",
  });
  file = join(folder, "case.json");
  const plan = planOf([clientDoing("client", [write("k1", "v1")])], {
    topology: join(folder, "v1.mjs"),
    faults: [fault(110, 10, { kind: "kill" })],
    healing: { after: SECOND, notBefore: SECOND, core: 0 },
  });
  writeFileSync(file, JSON.stringify(plan));
  await faultline(`shrink ${file} --tries 1 --out ${file}`);
}, 120_000);

function copyCase(change: (saved: Case) => Partial<Case>): string {
  const saved = JSON.parse(readFileSync(file, "utf8")) as Case;
  const copy = join(folderWith({}), "case.json");
  writeFileSync(copy, JSON.stringify({ ...saved, ...change(saved) }));
  return copy;
}

async function replay(words: string) {
  const { code, out, err } = await faultline(`replay ${words}`);
  return { code, err, text: (err + out).replaceAll(/\s+/g, " ") };
}

test("another build of Faultline is named only if the case has lost its finding", async () => {
  expect(await replay(copyCase(() => ({ build: "0123456" })))).toMatchObject({ code: 1, err: "" });
  const { code, text } = await replay(copyCase(({ plan }) => ({ build: "0123456", plan: { ...plan, faults: [] } })));
  expect(code).toBe(0);
  expect(text).toMatch(saying("replay-case-build", { other: "0123456" }));
});

test("a version that passes the case only by its timing fails in a variant", async () => {
  const words = `${file} --design ${folder}/v2.mjs`;
  expect((await replay(`${words} --variants 0`)).code).toBe(0);
  const { code, text } = await replay(words);
  expect(code).toBe(1);
  expect(text).toMatch(saying("replay-other-version", { saved: "v1", version: "v2" }));
  expect(text).toMatch(saying("replay-variant-fails"));
});

test("a repaired version passes the variants too", async () => {
  const { code, text } = await replay(`${file} --design ${folder}/v3.mjs --variants 2`);
  expect(code).toBe(0);
  expect(text).toMatch(saying("summary-variants-pass", { passed: 2 }));
});

test("variants in which a fault has no effect do not show a repair", async () => {
  const idle = fault(110, 10, { kind: "kill" }, { call: "rmdir", edge: "begins" });
  const copy = copyCase(({ plan }) => ({ plan: { ...plan, faults: [...plan.faults, idle] } }));
  const { text } = await replay(`${copy} --design ${folder}/v3.mjs --variants 1`);
  expect(text).toMatch(saying("summary-variants-unfit"));
});

test("a missing server is answered with the script that installs it", async () => {
  const { code, text } = await replay(`${file} --design ${folder}/missing.mjs`);
  expect(code).toBe(254);
  expect(text).toMatch(saying("server-not-installed"));
});
