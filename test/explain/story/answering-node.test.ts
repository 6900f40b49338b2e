// @module-tag slow
import { expect, test } from "vitest";
import { findAdapterResult } from "../../../explain/story/answering-node.ts";
import { endOf } from "../../../explain/story/clues.ts";
import { SECOND } from "../../../host/time.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { designOf, run, storeSource } from "../../programs/node/hosted/support.ts";

/** Like a group commit, this answers two writes in one step. */
const IN_PAIRS = `
  (globalThis.waiting ??= []).push(answer);
  setTimeout(() => globalThis.waiting.splice(0).forEach((each) => each()), 5);`;

test("of two writes that a server answers in one step, each gets its own exchange", async () => {
  const clients = ["a", "b"].map((name) => {
    const operation = { op: "write", key: `key-${name}`, value: `value-${name}`, bytes: 0 } as const;
    return { name, workload: "register", patience: SECOND, steps: [{ wait: 0, operation }] } as const;
  });
  const trace = new RetainedTrace();
  const { writes, operations } = await run(designOf(storeSource({ save: IN_PAIRS })), [], 1, trace, { clients });
  const told = { operations, trace: { records: trace.records.map((record, index) => ({ ...record, index })) } };
  const results = writes.map((write) => findAdapterResult(told, endOf(told, write)));
  expect(results[0].event).toBe(results[1].event);
  expect(results.map((result) => result?.data.exchange.split(" ")[1])).toEqual(writes.map(({ key }) => `/${key}`));
});
