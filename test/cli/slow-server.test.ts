// @module-tag long
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { storeSource } from "../programs/node/hosted/support.ts";
import { folderWith } from "../programs/node/support/programs.ts";
import { pattern, saying } from "../support/saying.ts";
import { faultline } from "./support/faultline.ts";

/** It asks its own command to stop as soon as that command runs the server on its main thread, which only confirms a finding. */
const ADAPTER = `
  import { isMainThread } from "node:worker_threads";
  import { serverDesign } from "faultline/server";
  const { kill, pid, argv } = process;
  export default serverDesign(new URL("./store.cjs", import.meta.url), {
    nodes: 1,
    port() {
      if (isMainThread && argv.includes("hunt")) kill(pid, "SIGTERM");
      return 80;
    },
    async read({ key }, { http }) {
      const { status, text } = await http("GET", "/" + key);
      return { ok: true, value: status === 200 ? text : null };
    },
    write: async ({ key, value }, { http }) => ((await http("PUT", "/" + key, value)).status === 200 ? { ok: true } : undefined),
  });`;

test("SIGTERM after a finding leaves a page and a case, whose replay begins with its verdict", async () => {
  const folder = folderWith({ "design.mjs": ADAPTER, "store.cjs": storeSource({ save: "answer();" }) });
  const [cases, page] = [join(folder, "cases"), join(folder, "page.html")];
  const limits = `--seed 1 --runs 20 --workers 1 --cases ${cases} --reporter html=${page}`;
  const hunt = await faultline(`hunt ${folder}/design.mjs ${limits}`);
  expect(hunt.code).toBe(130);
  expect(hunt.out).toMatch(saying("hunt-attempt"));
  expect(existsSync(page)).toBe(true);
  const replay = await faultline(`replay ${join(cases, readdirSync(cases)[0])}`);
  const order = pattern`${saying("replay-early-verdict")}\n\n[^]*${saying("replay-verdict")}`;
  expect(replay.code).toBe(1);
  expect(replay.out).toMatch(order);
});

test("a replay does not pass if a later trial run never ends", async () => {
  // Only the trial runs that look for the phases of a server write values of this size.
  const adapter = ADAPTER.replace(
    "write: async ({ key, value }, { http }) => (",
    "$&value.length > 4000 && exit(3), ",
  ).replace("export default", "const exit = process.exit.bind(process);\n$&");
  const folder = folderWith({ "design.mjs": adapter, "store.cjs": storeSource() });
  const replay = await faultline(`replay check-write --design ${folder}/design.mjs --seed 1`);
  expect(replay.code).toBe(255);
  expect(replay.err).toMatch(saying("error-survey-unfinished"));
});

test.each(["run check-write --design", "hunt"])("Ctrl-C ends the trial runs of '%s' at once", async (command) => {
  // The trial run never ends by itself, so a command that waited for it would report a run that hangs.
  const adapter = ADAPTER.replace(/if \(isMainThread && .*/, 'kill(pid, "SIGINT"); for (;;);');
  const folder = folderWith({ "design.mjs": adapter, "store.cjs": storeSource() });
  expect((await faultline(`${command} ${folder}/design.mjs --workers 1`)).code).toBe(130);
});
