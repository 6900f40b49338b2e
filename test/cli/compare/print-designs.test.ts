import { expect, test } from "vitest";
import { printPairs } from "../../../cli/compare/print-designs.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { designRows } from "../../../report/designs/design-rows.ts";
import { measured } from "../../evaluation/support/measured.ts";
import { saying } from "../../support/saying.ts";

test.each([
  [1, 5000, "versus-both-lose"],
  [0, 5000, "versus-better"],
  [0, 0, "versus-same"],
] as const)("designs that lose %i and %i writes are compared as: %s", (one, other, id) => {
  const out = textTerminal();
  const all = measured({ single: { machine: { lost: one } }, "wal-stream:async": { machine: { lost: other } } });
  printPairs(out, designRows(all, ["lost-writes"]));
  expect(out.text).toMatch(saying(id));
});
