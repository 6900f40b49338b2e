import { expect, test } from "vitest";
import { describeValue } from "../../checkers/support/describe-value.ts";
import { say } from "../../messages/render.ts";

test.each([
  [`v1%7C1500%7C${".".repeat(1492)}`, "v1%7C1500%7C…(1492 × .)"],
  [`v1|1500|${".".repeat(700)}x${".".repeat(791)}`, "v1|1500|…(700 × .)x…(791 × .)"],
  [`v1|1500|${"\0".repeat(1492)}`, String.raw`"v1|1500|…(1492 × \u0000)"`],
  [`v1|1500|${".".repeat(50)}…`, "v1|1500|…"],
])("the padding of a damaged value is shortened, and the damage stays visible (%#)", (value, shown) => {
  expect(say("en", "anomaly-lost-write", { value: describeValue(value) })).toBe(
    say("en", "anomaly-lost-write").replace("{value}", shown),
  );
});
