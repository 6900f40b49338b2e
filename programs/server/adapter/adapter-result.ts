import * as v from "valibot";
import { CONFLICT } from "../../../topologies/operations/conflict.ts";
import type { DataValue } from "../../../topologies/operations/operation.ts";
import { previewValue } from "../../../topologies/operations/preview-value.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import { failed } from "../../../topologies/operations/refusal.ts";
import { excerpt } from "../maelstrom/protocol.ts";
import type { CallRecord } from "./call-record.ts";
import type { MethodDefinition } from "./adapted-operations.ts";

export const RESULT = v.union([
  v.strictObject({ ok: v.literal(true), value: v.optional(v.unknown()) }),
  v.strictObject({ unavailable: v.string() }),
  v.strictObject({ failed: v.string() }),
  v.strictObject({ conflict: v.string() }),
  v.strictObject({ mismatch: v.literal(true) }),
]);

/** Turns what an adapter's method has returned into a reply. @throws ProgramStopped if it has the wrong form */
export function decodeResult(op: string, method: MethodDefinition, result: unknown, call: CallRecord): ClientReply {
  if (result === undefined) return call.replyUnclassified();
  const refuse = (remedy: string): Error =>
    call.blame(op, `returned ${previewValue(result)} (${call.describe()}); ${remedy}`);
  if (!v.is(RESULT, result))
    throw refuse(
      "return { ok: true, value }, { unavailable: text }, { failed: text }, { conflict: text }, { mismatch: true }, or nothing",
    );
  if ("unavailable" in result) return failed("unavailable", excerpt(result.unavailable));
  if ("failed" in result) return failed(call.hasConflict ? CONFLICT : "error", excerpt(result.failed));
  if ("conflict" in result) return failed(CONFLICT, excerpt(result.conflict));
  if ("mismatch" in result) return failed(method.mismatch ?? "mismatch", "");
  if (method.claimsData(result.value) && call.hasOnlyErrors) throw refuse("check the status of the reply first");
  const [schema, expected] = method.value ?? [];
  if (schema === undefined) return { ok: true, value: null, position: null };
  const value = v.safeParse(schema, result.value ?? null);
  if (!value.success) throw refuse(`its value must be ${expected}`);
  return { ok: true, value: value.output as DataValue, position: null };
}
