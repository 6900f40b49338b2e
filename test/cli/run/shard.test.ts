import { expect, test } from "vitest";
import { parseShard } from "../../../cli/run/shard.ts";
import { saying } from "../../support/saying.ts";

test("a shard is given by number, or found in the variables of Kubernetes, GitLab, CircleCI and Buildkite", () => {
  expect(parseShard("2/4", {})).toEqual({ index: 2, of: 4 });
  expect(parseShard("auto/8", { JOB_COMPLETION_INDEX: "0" })).toEqual({ index: 1, of: 8 });
  expect(parseShard("auto", { CI_NODE_INDEX: "3", CI_NODE_TOTAL: "3" })).toEqual({ index: 3, of: 3 });
  expect(parseShard("auto", { CIRCLE_NODE_INDEX: "3", CIRCLE_NODE_TOTAL: "4" })).toEqual({ index: 4, of: 4 });
  expect(parseShard("auto", { BUILDKITE_PARALLEL_JOB: "0", BUILDKITE_PARALLEL_JOB_COUNT: "2" })).toEqual({
    index: 1,
    of: 2,
  });
});

test.each([
  ["5/4", {}, saying("error-shard")],
  ["0/4", {}, saying("error-shard")],
  ["two", {}, saying("error-shard")],
  ["auto/4", {}, saying("error-shard-auto", { names: /.*JOB_COMPLETION_INDEX.*/ })],
  ["auto", { JOB_COMPLETION_INDEX: "1" }, saying("error-shard-total")],
  ["auto/4", { JOB_COMPLETION_INDEX: "4" }, saying("error-shard-beyond", { of: 4 })],
])("--shard %s is refused", (given, environment, complaint) => {
  expect(() => parseShard(given, environment)).toThrow(complaint);
});
