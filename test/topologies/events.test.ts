import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

test("no built-in design passes an undeclared event to host.trace, which accepts any", () => {
  const folder = join(import.meta.dirname, "../../topologies");
  const sources = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".ts"));
  expect(sources).toContain(join("definition", "events.ts"));
  const unchecked = sources.filter((name) => /host\.trace\(\{\s*kind/.test(readFileSync(join(folder, name), "utf8")));
  expect(unchecked, "call `trace` of the design's events.ts instead").toEqual([]);
});
