import { describePlace, type AssertionsOfRun } from "../../../topologies/definition/assertion.ts";
import type { Message } from "../../../host/text/message.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import { isEvent } from "../../events.ts";
import type { Finding } from "../../scenario.ts";
import { isStopOnDiskError } from "./crashes.ts";
import type { Evidence } from "../evidence.ts";
import { findingAt } from "../findings.ts";

/** Finds the assertions inside a server that were broken. */
export function findBrokenAssertions(evidence: Evidence): Finding[] {
  return evidence.observed.flatMap((record) => {
    const { host, time, data } = record;
    if (!isEvent(data, "program-assertion-broken") || isExcused(record, evidence)) return [];
    const { assertion, statement, type, file, lineNumber: line, details } = data;
    const place = describePlace({ ...data, line });
    const params = { host, assertion, statement, type, place, file, line, function: data.function, details };
    const finding = findingAt("assertion-broken", host, time, params);
    return details === "" ? finding : { ...finding, message: { id: "finding-assertion-broken-details", params } };
  });
}

/**
 * An assertion may rely on the fault model, so faults beyond it excuse the assertion wherever they excuse a crash. Disk
 * errors that destroy nothing excuse it only in a process that has not returned to work since its own error.
 */
function isExcused(record: TraceRecord, evidence: Evidence): boolean {
  const { excuse, beyondModelFrom = 0 } = evidence;
  const { host, time } = record;
  if (excuse === "nothing" || time < beyondModelFrom) return false;
  return (
    excuse !== "outage" || isStopOnDiskError({ host, time, diskErrorAt: evidence.findDiskError?.(record) }, evidence)
  );
}

/** Says why a run may have broken an assertion without reporting it. */
export function describeUnreadAssertions(assertions: AssertionsOfRun | undefined): Message[] {
  const host = assertions?.unfinishedOn;
  return host === undefined ? [] : [{ id: "unknown-assertion-unfinished", params: { host } }];
}
