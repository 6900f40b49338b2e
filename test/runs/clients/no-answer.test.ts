import { expect, test } from "vitest";
import { asksForRetry, NOT_SERVING } from "../../../runs/clients/no-answer.ts";
import { NOT_PRIMARY } from "../../../topologies/clients/routed-client.ts";

test.each([
  [NOT_PRIMARY, true, true],
  ["not-ready", true, true],
  ["unavailable", true, true],
  ["unreachable", true, false],
  ["timeout", true, false],
  ["connection-lost", true, false],
  ["no-reply", true, false],
  ["error", false, false],
  [undefined, false, false],
])("the code %s asks for a retry (%s), and says that a node does not serve (%s)", (code, isRetried, isRefusal) => {
  expect([asksForRetry(code), NOT_SERVING.has(code)]).toEqual([isRetried, isRefusal]);
});
