// @module-tag posix
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { thrownAt, thrownInSources } from "../../loading/thrown-at.ts";

/** The folder of the module under test, which is that of the bundle when one runs. */
const HERE = new URL("../../loading/", import.meta.url).href;

function thrownFrom(...places: readonly string[]): Error {
  const error = new TypeError("no luck");
  error.stack = ["TypeError: no luck", ...places].join("\n    at ");
  return error;
}

test("an error is traced to the first place in a module of the user", () => {
  const places = [
    `Database.write (${HERE}main.js:1:2)`,
    `WriteBatch.put (${new URL("../lib/topologies.js", HERE).href}:3:4)`,
    "ChainNode.store (file:///home/me/my%20designs/chain.mjs:114:16)",
    "async ChainNode.change (file:///home/me/my%20designs/chain.mjs:88:20)",
  ];
  expect(thrownAt(thrownFrom(...places))).toBe("/home/me/my designs/chain.mjs:114:16");
  expect(thrownAt(thrownFrom("file:///home/me/new%20(2)/chain.mjs:7:1"))).toBe("/home/me/new (2)/chain.mjs:7:1");
  expect(thrownAt(thrownFrom("serve (/home/me/new (2)/chain.cjs:7:1)"))).toBe("/home/me/new (2)/chain.cjs:7:1");
  expect(thrownAt(thrownFrom("async file:///home/me/chain.mjs:7:1"))).toBe("/home/me/chain.mjs:7:1");
  expect(thrownAt(thrownFrom("plan (/home/me/my plans/mine.cjs:7:1)"))).toBe("/home/me/my plans/mine.cjs:7:1");
});

test("a place in this program tells the user nothing, and other values have none", () => {
  expect(thrownAt(thrownFrom(`Database.write (${HERE}main.js:1:2)`, "node:internal/process:9:9"))).toBeUndefined();
  expect(thrownAt("no luck")).toBeUndefined();
});

test("a place in a bundle is traced to its source if the bundle has a map", () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-map-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const error = thrownFrom(`begin (${join(folder, "main.js")}:1:6)`);
  expect(thrownInSources(error)).toBeUndefined();
  const map = { version: 3, sources: ["../../topologies/node.ts"], names: [], mappings: "AAAA,KAEE" };
  writeFileSync(join(folder, "main.js.map"), JSON.stringify(map));
  expect(thrownInSources(error)).toBe("topologies/node.ts:3:3");
});
