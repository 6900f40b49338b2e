// @module-tag slow
/**
 * Each program in differential/ runs in real Node and as a simulated node, and must print the same and end with the same
 * code. A program prints only to its standard output, talks only to itself, and keeps its files in the folder DIR.
 */
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { simulate } from "../../../programs/node/index.ts";
import { folderWith } from "./support/programs.ts";

const folder = join(import.meta.dirname, "differential");

for (const name of readdirSync(folder).filter((each) => /\.[cm]js$/.test(each))) {
  test(`${name} behaves as in Node`, async () => {
    const file = join(folder, name);
    const { stdout, status } = spawnSync(process.execPath, [file], { encoding: "utf8", env: { DIR: folderWith({}) } });
    // A program that is broken by mistake would prove nothing.
    expect(stdout).not.toBe("");
    await simulate(
      { seeds: 3, tries: 0, onCrash: "ignore", nodes: { a: { file, env: { DIR: "/data" } } } },
      async (sim) => {
        const code = await sim.exited("a");
        expect([...sim.output("a"), code]).toEqual([...stdout.trimEnd().split("\n"), status]);
      },
    );
  });
}
