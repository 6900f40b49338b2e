import { expect, test } from "vitest";
import { explainMiss } from "../../../../explain/story/missed/explain-miss.ts";
import { findCause } from "../../../../explain/story/missed/find-cause.ts";
import type { Miss } from "../../../../explain/story/missed/holdings.ts";

const MESSAGE = { from: "b", to: "a", packet: "data", number: 1 };

/** Node a acknowledges a change upon a message of b, and b answers a read without that change. */
function explain(order: readonly string[]) {
  const events: Record<string, object> = {
    sent: { host: "b", data: { kind: "message-sent", ...MESSAGE } },
    heard: { host: "a", event: 8, data: { kind: "message-delivered", ...MESSAGE } },
    acknowledged: { host: "a", event: 8 },
    read: { host: "b", event: 9 },
    takeover: { host: "b" },
  };
  const records = order.map((name, index) => ({
    host: "a",
    event: index,
    data: { kind: name },
    index,
    time: index,
    ...events[name],
  }));
  const [request, reply, read, begin] = ["request", "acknowledged", "read", "takeover"].map(
    (name) => records[order.indexOf(name)],
  );
  const former = { host: "a", epoch: 1, begin: records[0] };
  const miss: unknown = {
    run: { trace: { records, causesOf: () => [] }, contentOf: () => undefined },
    holdings: {
      change: { invoked: 1, completed: 7 },
      stores: ["a", "b"],
      leaderships: begin ? [former, { host: "b", epoch: 2, begin }] : [],
      at: (host: string) => ({ host, state: host === "a" ? "synced" : "none" }),
    },
    promise: { host: "a", request, answer: reply, reply },
    promisedBy: "acknowledged",
    answer: { host: "b", request: read, answer: read, reply: read },
    shownAt: read,
  };
  return explainMiss(miss as Miss, findCause(miss as Miss), {}).fact;
}

test("a message that was sent before a request is named as the cause of its acknowledgement", () => {
  expect(explain(["sent", "request", "heard", "acknowledged", "read"])).toMatchObject({
    cause: { kind: "early-confirmation", host: "a", from: "b", age: 1 },
  });
  expect(explain(["request", "sent", "heard", "acknowledged", "read"])).toMatchObject({ cause: undefined });
});

test("the takeover that has replaced the acknowledging leader is stated once", () => {
  expect(explain(["start", "takeover", "request", "acknowledged", "read"])).toMatchObject({
    cause: { kind: "deposed", successor: "b" },
    outcome: [],
  });
});
