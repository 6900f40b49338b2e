// @module-tag slow
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { bundleForNode } from "../../../tooling/programs/bundle-for-node.js";
import { folderWith } from "../node/support/programs.ts";

const PROGRAM = `const [first, second] = [await import(process.argv[1]), await import(process.argv[1] + "?second")];
  const calls = [];
  for (const { crashTest } of [first, second, first])
    calls.push((await crashTest(first.storeThat(first.ways.syncsAll))).calls);
  console.log(JSON.stringify({ isSame: first.crashTest === second.crashTest, calls }));`;

// It has a process of its own. After vi.resetModules(), all later files of this worker would load a second copy of the
// guards and patches too, on top of the first.
test("the library works although the program has loaded it twice, as an ES module and as CommonJS", async () => {
  const library = await bundleForNode(join(import.meta.dirname, "support/one-copy.ts"), folderWith({}));
  const words = ["--input-type=module", "--eval", PROGRAM, pathToFileURL(library).href];
  const printed = execFileSync(process.execPath, words, { encoding: "utf8" });
  const { isSame, calls } = JSON.parse(printed) as { isSame: boolean; calls: number[] };
  expect(isSame).toBe(false);
  expect(calls.map((count) => count > 0)).toEqual([true, true, true]);
});
