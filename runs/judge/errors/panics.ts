import { isEvent } from "../../events.ts";
import type { Finding } from "../../scenario.ts";
import { isStopOnDiskError } from "./crashes.ts";
import type { Evidence } from "../evidence.ts";
import { identityOf, isSameFinding } from "../naming/finding-identity.ts";
import { findingAt } from "../findings.ts";

/**
 * Finds the first of each different panic in a server's handlers that the server has survived. A server may stop on a disk
 * error, so it may also give up a request with a panic then.
 */
export function findHandlerPanic(evidence: Evidence): Finding[] {
  const findings: Finding[] = [];
  for (const record of evidence.observed) {
    const { host, time, data } = record;
    if (!isEvent(data, "handler-panicked")) continue;
    if (isStopOnDiskError({ host, time, diskErrorAt: evidence.findDiskError?.(record) }, evidence)) continue;
    const { error, frames, stack = "" } = data;
    const finding = {
      ...findingAt("handler-panicked", host, time, { host, error, frames }),
      ...(stack !== "" && { frames: stack.split("\n") }),
    };
    const identity = identityOf(finding);
    if (!findings.some((earlier) => isSameFinding(identity, identityOf(earlier)))) findings.push(finding);
  }
  return findings;
}
