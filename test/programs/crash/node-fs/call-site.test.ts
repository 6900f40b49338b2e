// @module-tag posix
import { expect, test } from "vitest";
import { placesOf } from "../../../../programs/crash/node-fs/call-site.ts";

test.for([
  ["at /home/a(1)/s.mjs:3:9", "/home/a(1)/s.mjs:3"],
  ["at async /home/my files (old)/s.mjs:3:9", "/home/my files (old)/s.mjs:3"],
  ["at Object.save [as run] (/home/my files (old)/s.cjs:3:9)", "/home/my files (old)/s.cjs:3"],
  ["at async save (file:///home/a%20folder%20(1)/s.mjs:3:9)", "/home/a folder (1)/s.mjs:3"],
  ["at file:///home/100%25/s.mjs:3:9", "/home/100%/s.mjs:3"],
  ["at save (/home/a%20b/s.cjs:3:9)", "/home/a%20b/s.cjs:3"],
])("the frame %s names its file and line", ([frame, place]) => {
  const stack = `Error: see /home/other.js:1:1\n    ${frame}\n    at run (node:internal/main:1:1)`;
  expect(placesOf({ stack })).toEqual([place]);
});
