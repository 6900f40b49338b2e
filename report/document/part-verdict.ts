/** Sums up the claims of one of the document's problems or plans. */

import type { Message } from "../../host/text/message.ts";
import { checkedMessage } from "../../messages/english.ts";
import type { DocumentSection } from "../../scenarios/claims/sections.ts";
import type { DocumentClaim, JudgedSection } from "./document-claims.ts";

const KINDS: Readonly<Partial<Record<DocumentSection["id"], "problem" | "plan">>> = {
  "background-work": "problem",
  metadata: "problem",
  log: "problem",
  "caches-and-locks": "problem",
  "shared-storage": "problem",
  failures: "problem",
  raft: "plan",
  "wal-stream": "plan",
  sharded: "plan",
};

/**
 * Returns one sentence with the verdict on a part, and its first refuted or else qualified claim. Returns undefined for a part that
 * is neither a problem nor a plan.
 */
export function judgePart({ id, items }: Pick<JudgedSection, "id" | "items">): Message | undefined {
  const kind = KINDS[id];
  if (kind === undefined) return undefined;
  const withVerdict = (wanted: string): DocumentClaim[] => items.filter(({ verdict }) => verdict === wanted);
  const [confirmed, qualified, refuted] = [withVerdict("confirmed"), withVerdict("qualified"), withVerdict("refuted")];
  const all = confirmed.length + qualified.length + refuted.length;
  if (all === 0) return checkedMessage("part-undecided");
  const [objection] = [...refuted, ...qualified];
  if (objection === undefined) return checkedMessage(`part-${kind}-holds`, { all });
  // One true claim makes a problem real, whereas one false claim breaks a plan.
  const ofProblem = confirmed.length > 0 ? "real" : qualified.length > 0 ? "limited" : "absent";
  const ofPlan = refuted.length > 0 ? "broken" : "limited";
  return checkedMessage(refuted.length > 0 ? "part-with-refuted" : "part-with-qualified", {
    verdict: checkedMessage(kind === "problem" ? `part-problem-${ofProblem}` : `part-plan-${ofPlan}`).id,
    confirmed: confirmed.length,
    all,
    claim: `claim-${objection.claim.id}`,
  });
}
