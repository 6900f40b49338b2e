// @module-tag slow
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { afterEach, beforeAll, expect, test, vi } from "vitest";
import type { HuntState } from "../../../hunt/hunt-state.ts";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { storeSource } from "../../programs/node/hosted/support.ts";
import { folderWith } from "../../programs/node/support/programs.ts";
import { saying } from "../../support/saying.ts";
import { diskDesignSource } from "../support/disk-design.ts";
import { bundled, faultline } from "../support/faultline.ts";

const ADAPTER = `
  import { readFileSync } from "node:fs";
  import { serverDesign } from "faultline/server";
  const text = readFileSync(new URL("./store.conf", import.meta.url), "utf8");
  export default serverDesign(new URL("./store.cjs", import.meta.url), {
    nodes: 1,
    port: 80,
    files: () => ({ "/etc/store.conf": text }),
    async read({ key }, { http }) {
      const { status, text } = await http("GET", "/" + key);
      return { ok: true, value: status === 200 ? text : null };
    },
    write: async ({ key, value }, { http }) => ((await http("PUT", "/" + key, value)).status === 200 ? { ok: true } : undefined),
  });`;

beforeAll(bundled, 120_000);
afterEach(() => vi.unstubAllEnvs());

const readState = (path: string) => (JSON.parse(readFileSync(path, "utf8")) as { state: HuntState }).state;

test(
  "a server with another configuration is another system, even if no run shows that",
  { tags: ["long"] },
  async () => {
    const folder = folderWith({ "design.mjs": ADAPTER, "store.cjs": storeSource(), "store.conf": "one" });
    const run = `run calm-requests --design ${folder}/design.mjs --seeds 2 --workers 1`;
    await faultline(`${run} --shard 1/2 --blob ${folder}/1.blob --resume ${folder}/r.run`);
    writeFileSync(`${folder}/store.conf`, "two");
    expect(await faultline(`${run} --shard 1/2 --resume ${folder}/r.run`)).toMatchObject({
      code: 254,
      err: expect.stringContaining("store.conf)") as string,
    });
    await faultline(`${run} --shard 2/2 --blob ${folder}/2.blob`);
    expect((await faultline(`merge ${folder}/1.blob ${folder}/2.blob`)).err).toMatch(saying("merge-source-differs"));
  },
);

/** Runs two parts, with a change in between, and merges them. */
async function mergeAround(folder: string, change: () => void) {
  const run = `run calm-requests --design ${folder}/design.mjs --seeds 2 --workers 1`;
  await faultline(`${run} --shard 1/2 --blob ${folder}/1.blob`);
  change();
  await faultline(`${run} --shard 2/2 --blob ${folder}/2.blob`);
  return await faultline(`merge ${folder}/1.blob ${folder}/2.blob`);
}

test("parts whose models have read different files are not merged", { tags: ["long"] }, async () => {
  const folder = folderWith({ "design.mjs": diskDesignSource(`readSetting("sync.txt") === "on"`), "sync.txt": "on" });
  const { err } = await mergeAround(folder, () => writeFileSync(`${folder}/sync.txt`, "off"));
  expect(err).toMatch(saying("merge-source-differs", { path: /.*sync\.txt\)/ }));
});

test("parts with different disk images are not merged", { tags: ["long"] }, async () => {
  const design = ADAPTER.replace("nodes: 1,", '$& diskImage: new URL("./image", import.meta.url),');
  const folder = folderWith({ "design.mjs": design, "store.cjs": storeSource(), "store.conf": "" });
  mkdirSync(`${folder}/image`);
  const { err } = await mergeAround(folder, () => writeFileSync(`${folder}/image/more`, ""));
  expect(err).toMatch(saying("merge-source-differs", { path: /.*\(diskImage\)/ }));
});

test("the sources of a model have each file that it reads, but not its secrets", { tags: ["long"] }, async () => {
  const design = `${diskDesignSource("true")}
    import fs from "node:fs";
    import { createRequire } from "node:module";
    fs.readFileSync("bytes");
    await fs.promises.readFile("promised");
    await fs.createReadStream("streamed").toArray();
    createRequire(import.meta.url)("./helper.cjs");
    fs.readFileSync("/proc/uptime");
    fs.writeFileSync("log", String(Date.now()));`;
  const helper = `for (const name of ["db.conf", "db-password.txt"]) require("fs").readFileSync(name, "utf8");`;
  const folder = folderWith({ "design.mjs": design, "helper.cjs": helper, bytes: "", promised: "", streamed: "" });
  const listSources = async (secret: string) => {
    writeFileSync("db.conf", `password = ${secret}`);
    writeFileSync("db-password.txt", secret);
    const { out } = await faultline("run calm-requests --design ./design.mjs --seeds 1 --workers 1 --reporter json");
    return (JSON.parse(out) as SuiteReport).sources ?? [];
  };
  const home = process.cwd();
  process.chdir(folder);
  try {
    const sources = await listSources("first-secret");
    const parts = sources.flatMap(({ part }) => part ?? []);
    expect(parts).toEqual(["bytes", "db-password.txt", "db.conf", "promised", "streamed", "declarations"]);
    expect(await listSources("another")).toEqual(sources);
  } finally {
    process.chdir(home);
  }
});

test("a model whose environment variable has changed is another system", async () => {
  const folder = folderWith({ "design.mjs": diskDesignSource(`process.env.STORE_SYNC !== "off"`) });
  const run = `run blackouts --design ${folder}/design.mjs --seeds 1 --workers 1 --resume ${folder}/r.run`;
  expect((await faultline(run)).code).toBe(0);
  vi.stubEnv("STORE_SYNC", "off");
  expect(await faultline(run)).toMatchObject({ code: 254, err: expect.stringContaining("$STORE_SYNC") as string });
}, 180_000);

test("a saved run that goes differently reveals a change that no hash covers", { tags: ["long"] }, async () => {
  const design = diskDesignSource(`process.getBuiltinModule("fs").existsSync(new URL("sync.txt", import.meta.url))`);
  const folder = folderWith({ "design.mjs": design, "sync.txt": "" });
  const run = `run blackouts --design ${folder}/design.mjs --seeds 1 --workers 1 --resume ${folder}/r.run`;
  const hunt = `hunt ${folder}/design.mjs --seed 1 --runs 20 --tries 0 --workers 1 --cases ${folder}/cases --resume ${folder}/r.hunt`;
  for (const command of [run, run, hunt]) expect((await faultline(command)).code).toBe(0);
  expect((await faultline(hunt)).out).toMatch(saying("hunt-resumed"));
  rmSync(`${folder}/sync.txt`);
  expect((await faultline(run)).err).toMatch(saying("saved-run-differs"));
  expect((await faultline(hunt)).out).toMatch(saying("hunt-resumed-changed"));
});

test(
  "a finding outlives later hunts: its page and its plan stay, and it is resolved only after enough runs",
  { tags: ["long"] },
  async () => {
    const folder = folderWith({ "design.mjs": diskDesignSource("false"), "other.mjs": diskDesignSource("true") });
    const hunt = (design: string, runs: number) =>
      faultline(`hunt ./${design} --seed 1 --runs ${runs} --tries 0 --workers 1 --resume r.hunt`);
    const home = process.cwd();
    vi.stubEnv("FAULTLINE_HUNT_PAGE", "on");
    process.chdir(folder);
    try {
      expect((await hunt("design.mjs", 30)).code).toBe(1);
      const [{ plan, runsNeeded }] = readState("r.hunt").findings;
      const [kept] = readdirSync("out").filter((name) => name !== "hunt.html");
      const page = readFileSync(`out/${kept}`, "utf8");
      expect((await hunt("other.mjs", 1)).code).toBe(254);
      writeFileSync("design.mjs", diskDesignSource("true"));
      expect((await hunt("design.mjs", 1)).code).toBe(2);
      expect((await hunt("design.mjs", Math.max(20, 2 * runsNeeded))).code).toBe(0);
      expect(readState("r.hunt").findings).toMatchObject([{ plan: plan as unknown, runsNeeded: 0 }]);
      expect(readFileSync(`out/${kept}`, "utf8")).toBe(page);
    } finally {
      process.chdir(home);
    }
  },
);
