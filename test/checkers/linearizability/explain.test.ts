import { describe, expect, test } from "vitest";
import type { HistoryValue } from "../../../checkers/history.ts";
import { checkLinearizable } from "../../../checkers/linearizability/check-linearizable.ts";
import type { LinearizabilityModel } from "../../../checkers/linearizability/model.ts";
import type { Message } from "../../../host/text/message.ts";
import { languages, render } from "../../../messages/render.ts";
import { done, history, type Line } from "./histories.ts";

/** Returns the message of the only violation, after checking that it fits its template in every language. */
function messageOf(model: LinearizabilityModel, lines: readonly Line[]): Message {
  const { violations } = checkLinearizable(history(...lines), model);
  expect(violations).toHaveLength(1);
  const message = violations[0]?.message ?? { id: "", params: {} };
  for (const language of languages) expect(render(message, language)).not.toMatch(/[{}]|undefined|NaN/);
  return message;
}

describe("explains why an operation cannot be linearized", () => {
  test("names the operations in one sentence", () => {
    const lines = [...done(0, "write", 2), ...done(1, "write", 4), ...done(3, "read", 2)];
    const sentence = render(messageOf("register", lines));
    expect(sentence).toMatchInlineSnapshot(
      `"op 2 (process 3, read → 2, 4.000 ms–5.000 ms) cannot be right: op 1 (process 1, write 4), acknowledged at 3.000 ms, had already overwritten 2, and no other write of 2 was in progress."`,
    );
  });

  test("the value read had been overwritten", () => {
    const lines = [...done(0, "write", 2), ...done(1, "write", 4), ...done(3, "read", 2)];
    expect(messageOf("register", lines)).toMatchObject({
      id: "linearizability-overwritten",
      params: { op: 2, value: "2", other: 1, otherWhat: "write 4", otherCompleted: 3_000_000 },
    });
  });

  test("another read had already returned the next value, whose write was still running", () => {
    const lines: Line[] = [
      ...done(0, "write", 2),
      [1, "invoke", "write", 4],
      ...done(2, "read", 4),
      ...done(3, "read", 2),
    ];
    expect(messageOf("register", lines)).toMatchObject({
      id: "linearizability-superseded",
      params: { op: 3, value: "2", there: "4", other: 2, otherWhat: "read → 4", otherCompleted: 4_000_000 },
    });
  });

  test("a read found nothing after another had returned a write that was never acknowledged", () => {
    const lines: Line[] = [[1, "invoke", "write", 4], ...done(2, "read", 4), ...done(3, "read", null)];
    expect(messageOf("register", lines)).toMatchObject({
      id: "linearizability-vanished",
      params: { op: 2, there: "4", other: 1 },
    });
  });

  test("the value read was never written, written by a failed operation, or written later", () => {
    expect(messageOf("register", done(0, "read", 5))).toMatchObject({
      id: "linearizability-no-origin",
      params: { op: 0, value: "5" },
    });
    const failed: Line[] = [[1, "invoke", "write", 5], [1, "fail", "write", 5], ...done(0, "read", 5)];
    expect(messageOf("register", failed)).toMatchObject({
      id: "linearizability-failed-origin",
      params: { value: "5", other: 0, otherWhat: "write 5" },
    });
    const later = [...done(0, "read", 5), ...done(1, "write", 5)];
    expect(messageOf("register", later)).toMatchObject({
      id: "linearizability-from-the-future",
      params: { value: "5", other: 1, otherInvoked: 2_000_000 },
    });
  });

  test("the value removed had already been removed", () => {
    const take = (process: number, value: HistoryValue) => done(process, "dequeue", value, null);
    const lines = [...done(0, "enqueue", 1), ...take(1, 1), ...take(2, 1)];
    expect(messageOf("queue", lines)).toMatchObject({
      id: "linearizability-taken-before",
      params: { op: 2, value: "1", other: 1, otherWhat: "dequeue → 1", otherCompleted: 3_000_000 },
    });
  });

  test("a missing element had been added or read before", () => {
    expect(messageOf("set", [...done(0, "add", 7), ...done(1, "read", [])])).toMatchObject({
      id: "linearizability-lost",
      params: { value: "7", other: 0, otherWhat: "add 7", otherCompleted: 1_000_000 },
    });
    const seen: Line[] = [[0, "invoke", "add", 7], ...done(1, "read", [7]), ...done(2, "read", [])];
    expect(messageOf("set", seen)).toMatchObject({
      id: "linearizability-unseen",
      params: { value: "7", other: 1, otherWhat: "read → [7]", otherCompleted: 2_000_000 },
    });
  });

  test("otherwise, reports the longest linearization and its state", () => {
    const lines: Line[] = [[0, "invoke", "add", 5], ...done(1, "add", 2), ...done(2, "read", 4)];
    expect(messageOf("counter", lines)).toMatchObject({
      id: "linearizability-no-order",
      params: { op: 2, placed: 1, state: "2" },
    });
  });

  test("names the key, and keeps the longest linearization of that key", () => {
    const keyed = done(0, "write", 1).map(([process, type, f, value]): Line => [process, type, f, value, "x"]);
    const read: Line[] = [
      [1, "invoke", "read", undefined, "x"],
      [1, "ok", "read", 9, "x"],
    ];
    const result = checkLinearizable(history(...keyed, ...read), "register");
    expect(result.violations[0]?.message.params).toMatchObject({ op: 1, process: 1, what: "read x → 9" });
    expect(result.longest).toEqual([
      { key: "x", verdict: "invalid", operations: 2, order: [0], unplaced: [1], state: 1 },
    ]);
  });
});
