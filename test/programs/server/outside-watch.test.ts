// @module-tag slow
import { expect, test } from "vitest";
import { conclusionOf, gapsOf } from "../../../runs/results/gaps.ts";
import { addTested, findOutsideFolders } from "../../../runs/results/tested.ts";
import { designOf, fault, run, SAVE, storeSource } from "../node/hosted/support.ts";

const RESTART = [fault(50, 1, { kind: "kill" })];
const NEVER_SYNCS = "fs.writeFileSync(log, line); answer();";

/** Returns a store whose log lies in a folder. `logs` runs for each request, and `logsWrite` before each write. */
function storeIn(
  folder: string,
  { save = SAVE.synchronous, logs = "", logsWrite = "", encrypts = false } = {},
): string {
  const source = storeSource({ save: logsWrite + save })
    .replace(
      'const log = fs.openSync("/data/log"',
      `fs.mkdirSync("${folder}", { recursive: true }); const log = fs.openSync("${folder}/log"`,
    )
    .replace("const key = request.url;", `$& ${logs}`);
  if (!encrypts) return source;
  return source
    .replace("JSON.stringify([key, value])", "btoa($&)")
    .replace("JSON.parse(line)", "JSON.parse(atob(line))");
}

async function judge(...given: Parameters<typeof run>) {
  const report = await run(...given);
  const [data, growth] = [findOutsideFolders(report.tested, "data"), findOutsideFolders(report.tested, "growth")];
  return { verdict: conclusionOf(report).verdict, kinds: report.kinds, data, growth };
}

const PASSED = { verdict: "holds", kinds: [], data: [], growth: [] };
const ACCESS_LOG = 'fs.appendFileSync("/data/access", "request");';

test.each(["/var/lib/store", "/tmp", "/etc", "/dev/shm"])(
  "a correct store in %s is not blamed for what a restart takes from there, and does not pass",
  async (folder) => {
    const design = designOf(storeIn(folder, { logs: ACCESS_LOG }));
    expect(await judge(design, RESTART)).toEqual({ verdict: "unknown", kinds: [], data: [folder], growth: [] });
  },
);

test("a store that never syncs its data outside keeps its finding, and the folder is named", async () => {
  const result = await judge(designOf(storeIn("/opt", { save: NEVER_SYNCS })), RESTART);
  expect(result).toMatchObject({ verdict: "violated", data: ["/opt"] });
});

test("an access log on the disk does not make the data outside count as stored", async () => {
  const { tested, data } = await run(designOf(storeIn("/opt", { save: NEVER_SYNCS, logs: ACCESS_LOG })));
  expect(gapsOf({ faults: [], tested })).toEqual([{ kind: "outside-disk", folders: ["/opt"] }]);
  expect(data.state).toBe("untested");
});

test("one run that reads its data from a given file leaves all runs without a test of durability", async () => {
  const save = 'fs.appendFileSync("/etc/log", line); fs.fsyncSync(fs.openSync("/data/audit", "a")); answer();';
  const design = designOf(storeIn("/etc", { save }), { files: { "/etc/log": "" } });
  const [faultFree, restarted] = [await run(design), await run(design, RESTART)];
  expect(gapsOf({ faults: [], tested: faultFree.tested })).toEqual([]);
  const tested = addTested(faultFree.tested, restarted.tested);
  expect(gapsOf({ faults: [], tested })).toEqual([{ kind: "outside-disk", folders: ["/etc"] }]);
  expect(tested.promises.filter(({ property }) => property === "durable")).toMatchObject([
    { status: "not-stored", runs: 2 },
  ]);
});

test.each([false, true])(
  "a correct store passes with a log outside that quotes each request (encrypted: %s)",
  async (encrypts) => {
    const logs = 'fs.appendFileSync("/tmp/requests", key);';
    const logsWrite = 'fs.appendFileSync("/tmp/requests", value);';
    expect(await judge(designOf(storeIn("/data", { logs, logsWrite, encrypts })), RESTART)).toEqual(PASSED);
  },
);

test("a log of writes outside is named only if the disk does not show the values", async () => {
  const logsWrite = 'fs.appendFileSync("/tmp/writes", "write");';
  expect(await judge(designOf(storeIn("/data", { logsWrite })), RESTART)).toEqual(PASSED);
  const encrypting = designOf(storeIn("/data", { logsWrite, encrypts: true }));
  expect(await judge(encrypting, RESTART)).toEqual({ ...PASSED, growth: ["/tmp"] });
});

test("a store with one encrypted file for each key outside is named", async () => {
  const save = 'fs.writeFileSync("/opt" + key, line); answer();';
  const design = designOf(storeIn("/opt", { save, logs: ACCESS_LOG, encrypts: true }));
  expect(await judge(design)).toMatchObject({ growth: ["/opt"] });
});

test("a given file that grows and is read at each start is no data if the disk has the values", async () => {
  const logs = 'fs.appendFileSync("/etc/visits", "1");';
  const source = `require("node:fs").readFileSync("/etc/visits"); ${storeIn("/data", { save: NEVER_SYNCS, logs })}`;
  expect(await judge(designOf(source, { files: { "/etc/visits": "" } }), RESTART)).toEqual(PASSED);
});

test("a synced log outside does not excuse a store that loses writes on its disk", async () => {
  const logsWrite = 'fs.appendFileSync("/tmp/audit", value, { flush: true });';
  const design = designOf(storeIn("/data", { save: NEVER_SYNCS, logsWrite }));
  const result = await judge(design, [fault(25, 1, { kind: "power-loss" })]);
  expect(result).toMatchObject({ verdict: "violated", data: [] });
});
