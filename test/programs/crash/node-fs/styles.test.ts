// @module-tag posix
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { crashTest } from "../../../../programs/crash/index.ts";
import { styles } from "../support/styles.ts";

test.each(Object.entries(styles))("data written with %s survives a power loss", async (_, write) => {
  const report = await crashTest({
    workload: async ({ folder, saved }) => {
      await write(join(folder, "a"));
      saved("one");
    },
    // Until then, any part of it may be there.
    check: async ({ folder }) => {
      const found = await readFile(join(folder, "a"), "utf8").catch(() => "");
      return found === "one" ? found : "";
    },
  });
  expect(report.calls).toBeGreaterThan(2);
});
