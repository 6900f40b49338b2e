import type { TraceRecord } from "../../../sim/trace.ts";
import { epochOf } from "../../../topologies/operations/position.ts";
import { isEvent } from "../../events.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findingOf } from "../findings.ts";

/** What a node traces when it becomes the primary, and when it no longer is. */
export const CHANGES_OF_PRIMARY = ["became-primary", "became-replica"] as const;

/** A node's time as the primary of an epoch. */
interface Term {
  readonly host: string;
  readonly epoch: number;
  readonly from: number;
  until: number;
}

/**
 * Finds the first operation that a node answered as the primary of an epoch without being it at any moment of the
 * operation.
 */
export function answersOfFormerPrimaries({ operations, observed }: Evidence): Finding[] {
  const terms = termsIn(observed);
  const epochs = new Set(terms.map(({ epoch }) => epoch));
  const answered = operations.find(({ outcome, readOnly, role, node, position, invoked, completed }) => {
    if (outcome !== "ok" || (readOnly && role !== "primary") || position === undefined) return false;
    const epoch = epochOf(position);
    // Another protocol may have taken over, in which nobody is a primary.
    if (!epochs.has(epoch)) return false;
    return !terms.some(
      (term) => term.host === node && term.epoch === epoch && term.from <= completed && term.until >= invoked,
    );
  });
  if (answered === undefined) return [];
  const epoch = epochOf(answered.position as number);
  return [findingOf("answered-by-former-primary", answered, operations, { epoch })];
}

function termsIn(observed: readonly TraceRecord[]): Term[] {
  const terms: Term[] = [];
  const current = new Map<string, Term>();
  for (const { host, time, data } of observed) {
    if (!isEvent(data, ...CHANGES_OF_PRIMARY)) continue;
    const { kind, epoch, group = "" } = data;
    // A host can have nodes of several groups.
    const node = `${host} ${String(group)}`;
    const before = current.get(node);
    if (before !== undefined) before.until = time;
    current.delete(node);
    if (kind !== "became-primary" || typeof epoch !== "number") continue;
    const term: Term = { host, epoch, from: time, until: Infinity };
    terms.push(term);
    current.set(node, term);
  }
  return terms;
}
