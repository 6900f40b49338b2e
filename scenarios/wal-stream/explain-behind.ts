import { describeValue } from "../../checkers/describe-value.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { placeOf } from "../../topologies/position.ts";
import { indexWithin } from "../../topologies/sharded/outcome.ts";
import { traceOfClient } from "../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../runs/operation-log.ts";
import type { Telling } from "../../runs/scenario.ts";

/**
 * Explains that a node answered a read from an earlier entry of the log than an operation that had already completed.
 *
 * @param records a full trace
 */
export function explainBehind(
  read: RecordedOperation,
  others: readonly RecordedOperation[],
  records: readonly TraceRecord[],
): Telling | undefined {
  const { f, position: own, node: host } = read;
  if (own === undefined || host === undefined || f !== "read") return undefined;
  const newer = others.find(
    ({ position, completed }) => position !== undefined && position > own && completed <= read.invoked,
  );
  if (newer?.position === undefined) return undefined;
  const lsn = placeOf(newer.position);
  const applies = (node: string | undefined): TraceRecord[] =>
    records
      .filter((record) => record.host === node && record.data.kind === "applied" && Number(record.data["lsn"]) >= lsn)
      .slice(0, 1);
  return {
    message: {
      id: "explain-read-behind",
      params: {
        f,
        // A read of accounts has the balance of each.
        key: read.key ?? Object.keys(read.value as object).join(", "),
        host,
        value: describeValue(read.value ?? null),
        own: indexWithin(placeOf(own), lsn),
        other: newer.node ?? "",
        what: newer.f,
        found: describeValue(newer.value ?? null),
        newer: indexWithin(lsn, placeOf(own)),
        age: read.invoked - newer.completed,
      },
    },
    context: [
      ...traceOfClient(newer, records),
      ...applies(newer.node),
      ...traceOfClient(read, records),
      ...applies(host),
    ],
    alone: true,
  };
}
