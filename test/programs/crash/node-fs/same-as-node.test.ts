// @module-tag posix
import fs from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import { onBothDisks, sameAsNode } from "../support/compare-with-node.ts";
import { probes } from "../support/probes.ts";

// `npm run test:node-versions` makes the same comparisons under every supported version of Node.

test("random calls give the same results, errors and files as on a real disk", { tags: ["slow"] }, async () => {
  await expect(fc.assert(sameAsNode, { numRuns: 200 })).resolves.toBeUndefined();
});

// Vitest answers import() itself.
test.each(Object.entries(probes).filter(([name]) => name !== "import()"))("as on a real disk: %s", async (_, probe) => {
  const { real, simulated } = await onBothDisks(probe);
  expect(simulated).toEqual(real);
});

test("read() passes the buffer to its callback, also one that Node creates or that is among options", async () => {
  const readInAllWays = async (path: string): Promise<unknown[]> => {
    fs.writeFileSync(path, "one");
    const fd = fs.openSync(path, "r");
    const buffer = Buffer.alloc(5);
    const found: unknown[] = [];
    for (const range of [[buffer, 1, 3, 0], [buffer, { position: 0 }], [{ buffer, offset: 2, position: 0 }], []]) {
      found.push(
        await new Promise((resolve) => {
          const done = (error: Error | null, count: number, read: Buffer): void => {
            resolve([error, count, read.toString("latin1"), read === buffer]);
          };
          Reflect.apply(fs.read, fs, [fd, ...range, done]);
        }),
      );
    }
    fs.closeSync(fd);
    return found;
  };
  const { real, simulated } = await onBothDisks((folder) => readInAllWays(join(folder, "read")));
  expect(simulated).toEqual(real);
});
