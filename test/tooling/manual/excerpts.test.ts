import { expect, test } from "vitest";
import { findMissingLine, renewExcerpt } from "../../../tooling/manual/excerpts.js";

test("an excerpt may be wrapped and shortened, but not changed or reordered", () => {
  const whole = "seed 5 fails:\n  a write was\n  lost on node-2\ndone";
  expect(findMissingLine("seed … fails\na write was lost\n…\ndone\n", whole)).toBeUndefined();
  expect(findMissingLine("seed 5\na read was lost", whole)).toBe("a read was lost");
  expect(findMissingLine("done\nseed 5", whole)).toBe("seed 5");
});

test("a renewed excerpt has the new words, and keeps its ellipses, its layout and the parts that still occur", () => {
  const output =
    "hunt\nseed 5 FAILS after 3 runs:\n  a write has been lost on node-2\n  the disk was full\ndone  now\n";
  const excerpt = "seed … fails after …\n    a write was lost on …\n\nthe disk was empty\ndone now\n";
  expect(renewExcerpt(excerpt, output)).toBe(
    "seed … FAILS after …\n    a write has been lost on …\n\nthe disk was full\ndone now\n",
  );
});

test("a line that has lost its last word takes none from the next line", () => {
  expect(renewExcerpt("the run kept its promises today\n", "the run kept its promises\nNext: hunt\n")).toBe(
    "the run kept its promises\n",
  );
});

test("similar lines are renewed in their order", () => {
  expect(renewExcerpt("node a has 1\nnode a has 2\n", "node A holds 1\nnode A holds 2\n")).toBe(
    "node A holds 1\nnode A holds 2\n",
  );
});

test("a line stays if the output tells something else", () => {
  const excerpt = "An acknowledged write was lost\n";
  expect(renewExcerpt(excerpt, "A read returned old data after a write\n")).toBe(excerpt);
});
