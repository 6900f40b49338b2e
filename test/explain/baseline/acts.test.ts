import { expect, test } from "vitest";
import { withProgramPaths, type Act } from "../../../explain/baseline/acts.ts";
import { lineOf } from "../../../explain/baseline/describe-acts.ts";
import { render } from "../../../messages/render.ts";

test("a program's sync of its directory has the program's path, and does not read like a failure", () => {
  const acts = [
    { kind: "open-failed", path: "/", code: "EISDIR", injected: false, applied: false },
    { kind: "directory-synced", path: "/" },
  ].map((data): Act => ({ type: "effect", host: "n0", time: 0, step: 0, record: 0, parent: -1, data }));
  expect(withProgramPaths(acts, "/data").map((act) => render(lineOf(act).message))).toMatchInlineSnapshot(`
    [
      "opens data, which is a directory",
      "file names in /data are durable",
    ]
  `);
});
