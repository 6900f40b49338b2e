import type { TraceRecord } from "../../sim/trace.ts";
import { shortened } from "../format.ts";
import { render, type Language } from "../messages/render.ts";

/**
 * Describes what a client asked for or was told, with values: "write k03 = v9", "read k03 → v7". Returns undefined for any
 * other record.
 */
export function operationText({ data }: Pick<TraceRecord, "data">, language: Language): string | undefined {
  const { kind, op, key = "", value } = data;
  if (kind !== "client-invoked" && kind !== "client-answered") return undefined;
  const reads = typeof op === "string" && (op.startsWith("read") || op === "scan");
  const answered = kind === "client-answered";
  const params = {
    op: String(op),
    key: String(key),
    // Transactions and scans can be very long.
    value: shortened(value === undefined ? "nothing" : String(value)),
  };
  if (reads && answered) return render({ id: "operation-found", params }, language);
  if (reads || value === undefined) return undefined;
  return render({ id: answered ? "operation-changed" : "operation-changes", params }, language);
}
