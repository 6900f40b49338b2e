import { describe, expect, test } from "vitest";
import { chinese } from "../../../messages/chinese.ts";
import { render } from "../../../messages/render.ts";
import { messageOf } from "../../../explain/wording/record-message.ts";

describe("the description of an event", () => {
  test("is a sentence with its details, or else its fields", () => {
    const events = [
      { kind: "flush-finished", file: 7 },
      { kind: "message-sent", packet: "data", to: "n1", bytes: 92 },
      { kind: "message-sent", packet: "data", to: "n1", name: "vote", outcome: "refused" },
      { kind: "message-delivered", packet: "data", from: "n1", name: "read k", outcome: "ok", detail: "a-4|20|....." },
      { kind: "client-invoked", op: "write", key: "k03", value: "a-5" },
      { kind: "client-answered", op: "write", key: "k03", value: "a-5", node: "n1" },
      { kind: "client-answered", op: "delete", key: "k03", node: "n1" },
      { kind: "client-answered", op: "read", key: "k00", value: "a-4", node: "n2" },
      { kind: "client-answered", op: "read", key: "k00", node: "n2" },
      { kind: "client-refused", op: "write", key: "k", outcome: "failed", code: "not-primary", node: "n2" },
      { kind: "client-refused", op: "write", key: "k", outcome: "unknown", code: "timeout" },
      { kind: "applied", change: 4 },
      { kind: "odd\u001b[2J", text: "two\nlines" },
      { kind: "message-dropped", packet: "data", from: "n1", to: "n2", number: 3, cause: "rule" },
      { kind: "message-dropped", from: "n2", reason: "unexpected" },
      { kind: "stat-failed", path: "/db/x", code: "ENOENT", injected: false, applied: false },
      { kind: "close-failed", path: "/db/x", code: "EBADF", injected: false, applied: false },
      { kind: "membership-changed", voters: "a b", learners: "" },
      { kind: "unheard-of", a: 1, b: true },
    ];
    expect(events.map((event) => render(messageOf(event))).join("\n")).toMatchInlineSnapshot(`
      "flush → 000007.sst
      sends data 92 B to n1
      sends vote refused to n1
      receives read k → a-4 from n1
      write k03 = a-5
      write k03 = a-5 ✔ by n1
      delete k03 ✔ by n1
      read k00 → a-4 from n2
      read k00 → nothing from n2
      write k: not-primary from n2
      write k: timeout, outcome unknown
      applied change=4
      odd\\u001b[2J text="two\\nlines"
      data from n1 to n2 is lost: the link is cut
      ignores a message from n2: unexpected
      stat of x fails: ENOENT
      close of x fails: EBADF
      voters: a, b; learners: –
      unheard-of a=1 b=true"
    `);
  });

  test("is translated", () => {
    expect(render(messageOf({ kind: "disk-stalled", disk: "n1" }), "zh-CN")).toBe(chinese["trace-disk-stalled"]);
  });
});

test.each([
  [{ bytes: 100, sizeAfter: 0, zeroed: 0 }, "event-disk-left-empty", {}],
  [{ bytes: 30, sizeAfter: 70, zeroed: 0 }, "event-disk-left-shorter", { sizeAfter: 70 }],
  [
    { bytes: 30, sizeAfter: 100, zeroed: 30 },
    "event-disk-left-changed",
    { changed: 30, how: "event-disk-bytes-zeroed" },
  ],
  [
    { bytes: 30, sizeAfter: 100, zeroed: 1 },
    "event-disk-left-changed",
    { offset: 50, how: "event-disk-bytes-garbled" },
  ],
  [{ bytes: 30, sizeAfter: 80, zeroed: 10 }, "event-disk-left-shorter-and-changed", { changed: 10 }],
  // An earlier release has recorded this one.
  [{ bytes: 30 }, "event-disk-lost-bytes", {}],
])("a power loss that leaves %o of 100 bytes is told with %s", (left, id, params) => {
  const loss = { kind: "disk-lost-bytes", path: "/a", size: 100, ranges: "50-80", ...left };
  expect(messageOf(loss)).toMatchObject({ id, params });
});

test("the top of a disk is the program's data directory, and not its root", () => {
  const opening = (path: string) => messageOf({ kind: "open-failed", path, code: "EISDIR", injected: false }).id;
  expect(["/", "/tables"].map(opening)).toEqual(["event-open-data-directory", "event-open-directory"]);
});
