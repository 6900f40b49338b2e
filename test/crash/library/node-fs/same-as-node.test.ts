import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { SimulatedDisk } from "../../../../crash/library/disk/simulated-disk.ts";
import { createWorld, emptyVolume } from "../../../../crash/library/disk/world.ts";
import { replaceFunctions, ROOT } from "../../../../crash/library/node-fs/replace-functions.ts";
import { beginIncarnation, live } from "../../../../crash/library/node-fs/scope.ts";
import { contentOf, perform, steps } from "../support/steps.ts";

let real = "";

beforeAll(() => {
  replaceFunctions();
  real = fs.mkdtempSync(join(tmpdir(), "faultline-same-"));
});

afterAll(() => {
  fs.rmSync(real, { recursive: true });
});

const newDisk = () => {
  const world = createWorld();
  const disk = new SimulatedDisk(world, emptyVolume(world, "ordered"));
  disk.mkdir(ROOT);
  return disk;
};

test("random calls give the same results, errors and files as on a real disk", () => {
  let run = 0;
  fc.assert(
    fc.property(steps, (drawn) => {
      const folder = join(real, String(++run));
      fs.mkdirSync(folder);
      const onRealDisk = drawn.map((step) => perform(folder, step));
      live(beginIncarnation(newDisk(), false), () => {
        expect(drawn.map((step) => perform(ROOT, step))).toEqual(onRealDisk);
        expect(contentOf(ROOT)).toEqual(contentOf(folder));
      });
    }),
    { numRuns: 200 },
  );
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
  const onRealDisk = await readInAllWays(join(real, "read"));
  await live(beginIncarnation(newDisk(), false), async () => {
    expect(await readInAllWays(join(ROOT, "read"))).toEqual(onRealDisk);
  });
});
