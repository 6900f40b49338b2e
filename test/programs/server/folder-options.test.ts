// @module-tag posix
import { chmodSync, readFileSync, symlinkSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ServerOptions } from "../../../programs/server/index.ts";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { saying } from "../../support/saying.ts";
import { designOf, fault, run, storeSource } from "../node/hosted/support.ts";
import { folderWith } from "../node/support/programs.ts";

const SLOW = { tags: ["slow"] };

test("an image outlasts a power loss, and is back on a wiped disk and in the next run", SLOW, async () => {
  const diskImage = folderWith({ "sub/starts": "0" });
  chmodSync(join(diskImage, "sub/starts"), 0o751);
  symlinkSync(join(diskImage, "sub/starts"), join(diskImage, "link"));
  const start = `
    const starts = Number(fs.readFileSync("/data/link")), counter = fs.openSync("/data/link", "r+");
    console.log("%s", starts + " " + fs.fstatSync(counter).mode.toString(8));
    fs.writeSync(counter, String(starts + 1));
    fs.fsyncSync(counter)`;
  const design = designOf(storeSource({ start }), { diskImage, faultModel: tolerates("power-loss", "wipe") });
  const { log } = await run(design, [fault(50, 10, { kind: "power-loss" }), fault(200, 10, { kind: "wipe" })]);
  expect(log).toEqual(["0 100700", "1 100700", "0 100700"]);
  expect((await run(design)).log).toEqual(["0 100700"]);
  expect(readFileSync(join(diskImage, "sub/starts"), "utf8")).toBe("0");
});

test("a Node program reads a host folder, and cannot change it", SLOW, async () => {
  const hostFolders = [{ path: folderWith({ "plugin.cjs": "exports.name = 'loaded'" }), at: "/opt/store" }];
  const start = `
    const file = "/opt/store/" + fs.readdirSync("/opt/store")[0];
    console.log(require(file).name);
    for (const [call, ...args] of [["openSync", "r+"], ["unlinkSync"], ["chmodSync", 0], ["utimesSync", 1, 1]])
      try { fs[call](file, ...args); } catch (error) { console.log(call, error.code); }`;
  const { log } = await run(designOf(storeSource({ start }), { hostFolders }));
  expect(log).toEqual(["loaded", "openSync EROFS", "unlinkSync EROFS", "chmodSync EROFS", "utimesSync EROFS"]);
});

test.each<[Partial<ServerOptions>, string | RegExp]>([
  [{ hostFolders: "/opt" as never }, "'hostFolders' must be a list"],
  [{ hostFolders: ["/no/such/folder"] }, saying("folder-missing", { option: "hostFolders", path: "/no/such/folder" })],
  [{ hostFolders: [{ path: ".", at: "/data/lib" }] }, saying("folder-overlaps", { folder: "/data" })],
  [{ diskImage: "" }, "'diskImage' must be the path"],
  [{ diskImage: { n1: "image" } }, `'diskImage' names "n1", but the nodes are n0`],
  [{ diskImage: { n0: "image" }, disk: "shared" }, "must be one folder for a shared disk"],
  [{ diskImage: import.meta.filename }, saying("image-no-folder")],
])("%j is refused", (options, message) => {
  expect(() => designOf("", options)).toThrow(message);
});

test("an image is refused if a link leaves it, or if it is too large", () => {
  const diskImage = folderWith({ table: "" });
  symlinkSync(folderWith({ log: "" }), join(diskImage, "wal"));
  expect(() => designOf("", { diskImage })).toThrow(saying("image-link", { path: /.*wal/ }));
  truncateSync(join(diskImage, "table"), 513 * 2 ** 20);
  expect(() => designOf("", { diskImage })).toThrow(saying("folder-too-large", { limit: 512 }));
});
