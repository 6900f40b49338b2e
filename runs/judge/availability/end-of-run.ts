/**
 * The rule for the end of a run. Once the faults are healed, each operation must get a result, the final reads must get
 * through, and every healed node must serve. If one of these fails, the run breaks the promise of progress or convergence where
 * the design makes it. Otherwise the run is undecided, because nothing has shown that the data is still there.
 */
import type { Message } from "../../../host/text/message.ts";
import type { Duration } from "../../../host/time.ts";
import type { ModePromise } from "../../../topologies/definition/promises.ts";
import { NOT_PRIMARY } from "../../../topologies/clients/routed-client.ts";
import { CLIENT_EXITED } from "../../clients/no-answer.ts";
import type { SilentNode } from "../../clients/verification.ts";
import { excusesStall } from "../../faults/excuse.ts";
import type { Finding } from "../../scenario.ts";
import type { UntestedReason } from "../data-outcome.ts";
import type { Evidence } from "../evidence.ts";
import { findingAt } from "../findings.ts";

type TimedPromise = Extract<ModePromise, { readonly property: "progress" | "converges" }>;
type Healing = NonNullable<Evidence["healing"]>;

/** What the healed cluster has not done. */
interface Stall {
  readonly reason: UntestedReason;
  /** The node to blame; "" for the whole cluster. */
  readonly host: string;
  /** The promises that cover it. The first one that the design makes is broken. */
  readonly covered: readonly TimedPromise["property"][];
  /** Whether it has lasted longer than this time. */
  readonly outlasts: (allowed: Duration) => boolean;
  /** Its messages if it breaks a promise, if the run has ended too early to tell, and if no promise covers it. */
  readonly ids: Readonly<Record<"broken" | "cutShort" | "unpromised", string>>;
  readonly params: Message["params"];
}

export interface EndJudgement {
  readonly findings: readonly Finding[];
  readonly undecided: readonly Message[];
  /** Why the data is untested, if the run is undecided. */
  readonly reason?: UntestedReason;
}

const FINDING_KINDS = { progress: "no-recovery", converges: "no-convergence" } as const;

/** @param promises those that bind the design under the faults of the run */
export function judgeEnd(evidence: Evidence, promises: readonly ModePromise[]): EndJudgement {
  const { healing, excuse, time, survivorDelay = 0 } = evidence;
  if (healing === undefined || excusesStall(excuse)) return { findings: [], undecided: [] };
  if (healing.isUnreadable === true && healing.unread !== undefined && !hasProgramExited(evidence)) {
    // See `VerifierSurroundings.mustBeReadable`.
    const message = { id: "finding-unreadable-store", params: healing.unread };
    return { findings: [{ ...findingAt("no-recovery", "", time, {}), promise: "progress", message }], undecided: [] };
  }
  const findPromise = (property: TimedPromise["property"]): TimedPromise | undefined =>
    promises
      .filter((promise): promise is TimedPromise => promise.property === property)
      .toSorted((a, b) => a.within - b.within)[0];
  const stall =
    findUnrecovered(healing, evidence, (findPromise("progress")?.within ?? Infinity) + survivorDelay) ??
    findUnread(healing) ??
    findSilent(healing, evidence, findPromise("converges") !== undefined) ??
    findUnfinished(healing, evidence) ??
    findStuck(evidence);
  if (stall === undefined) return { findings: [], undecided: [] };
  const { reason, host, ids } = stall;
  if (stall.params["code"] === CLIENT_EXITED || (reason === "no-final-reads" && hasProgramExited(evidence)))
    return { findings: [], undecided: [{ id: "unknown-client-exited", params: {} }], reason };
  const [promise] = stall.covered.flatMap((property) => findPromise(property) ?? []);
  if (promise === undefined) return { findings: [], undecided: [{ id: ids.unpromised, params: stall.params }], reason };
  const params = { ...stall.params, within: promise.within };
  if (!stall.outlasts(promise.within + survivorDelay))
    return { findings: [], undecided: [{ id: ids.cutShort, params }], reason };
  const finding = findingAt(FINDING_KINDS[promise.property], host, time, {});
  return { findings: [{ ...finding, promise: promise.property, message: { id: ids.broken, params } }], undecided: [] };
}

/** Whether the verifier's client program has ended instead of answering. Calls time out while it waits to be restarted. */
function hasProgramExited({ operations }: Evidence): boolean {
  const last = operations.findLast(
    ({ by, returned, error }) => by === "verifier" && returned !== undefined && error !== "timeout",
  );
  return last?.error === CLIENT_EXITED;
}

/** Finds a cluster in which no change succeeded within the allowed time. */
function findUnrecovered({ recovered, at }: Healing, { time, finished }: Evidence, max: Duration): Stall | undefined {
  if (recovered !== undefined && recovered <= max) return undefined;
  return {
    reason: "no-final-reads",
    host: "",
    covered: ["progress"],
    outlasts: (allowed) => recovered !== undefined || finished || time - at >= allowed,
    ids: { broken: "finding-no-recovery", cutShort: "unknown-cut-short", unpromised: "unknown-not-recovered" },
    params: { healed: at, time: time - at },
  };
}

/** Finds final reads that kept failing, or a `finish` of a workload that could not see everything. */
function findUnread({ unread, unfinished, firstFinal }: Healing): Stall | undefined {
  const { tried, ...params } = unread ?? unfinished ?? {};
  if (tried === undefined) return undefined;
  // The `finish` of a workload may also make changes, and some of its calls may have succeeded.
  const name = unread === undefined ? "incomplete" : firstFinal === undefined ? "unread" : "unfinished";
  return {
    reason: "no-final-reads",
    host: "",
    covered: ["progress"],
    outlasts: (allowed) => tried > allowed,
    ids: { broken: `finding-${name}`, cutShort: `unknown-${name}`, unpromised: "unknown-unread-unpromised" },
    params: { ...params, time: tried },
  };
}

/** Finds a healed node that does not serve. One that refuses reads is legal unless the nodes must converge. */
function findSilent({ silent, reads, at }: Healing, evidence: Evidence, mustConverge: boolean): Stall | undefined {
  const refusing = mustConverge ? reads?.silent : undefined;
  const uncompared = refusing && !redirectsByDesign(refusing, evidence) ? refusing : undefined;
  const { node: host, symptom, code = "" } = silent ?? uncompared ?? {};
  if (host === undefined) return undefined;
  return {
    reason: "silent-node",
    host,
    covered: silent === undefined ? ["converges"] : ["converges", "progress"],
    // The comparison of the nodes has already waited as long as the design allows.
    outlasts: () => uncompared !== undefined || silent?.isOverdue === true,
    ids: { broken: `finding-${symptom}`, cutShort: "unknown-cut-short", unpromised: "unknown-silent-node" },
    params: { host, code, time: evidence.time - at },
  };
}

/** Finds a verifier that the limit of the run has stopped, such as one whose client waits for an answer for ever. */
function findUnfinished({ at, firstFinal, finishedKeys = [] }: Healing, evidence: Evidence): Stall | undefined {
  const { operations, finished, time } = evidence;
  if (finished) return undefined;
  const open = operations.findLast(({ by, returned }) => by === "verifier" && returned === undefined);
  const isFinishSlow = firstFinal !== undefined && !hasProgramExited(evidence);
  const id = isFinishSlow ? "unknown-finish-too-slow" : "unknown-limit-reached";
  return {
    reason: isFinishSlow ? "slow-finish" : "no-final-reads",
    host: "",
    covered: ["progress"],
    outlasts: (allowed) => open !== undefined && time - open.invoked > allowed,
    ids: { broken: "finding-unanswered", cutShort: id, unpromised: id },
    params: { op: open?.f ?? "", time: time - at, ...(isFinishSlow && { keys: finishedKeys.length }) },
  };
}

function findStuck({ stuck }: Evidence): Stall | undefined {
  if (stuck === undefined) return undefined;
  return {
    reason: "undecided",
    host: "",
    covered: ["progress"],
    outlasts: (allowed) => stuck.tried > allowed,
    ids: { broken: "finding-stuck", cutShort: "unknown-stuck", unpromised: "unknown-stuck" },
    params: { ...stuck },
  };
}

/**
 * In many designs, only the primary serves reads. Their nodes cannot be compared, which the result then says. A node
 * that has served a read before the first fault, while another node took the changes, has no such excuse.
 */
function redirectsByDesign({ node, code }: SilentNode, { operations, faultFreeUntil }: Evidence): boolean {
  if (code !== NOT_PRIMARY) return false;
  const faultFree = operations.filter(({ outcome, completed }) => outcome === "ok" && completed < faultFreeUntil);
  const writers = new Set(faultFree.flatMap((each) => (each.readOnly ? [] : (each.node ?? []))));
  return writers.size === 0 || writers.has(node) || !faultFree.some((each) => each.readOnly && each.node === node);
}
