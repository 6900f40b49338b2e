import { CONFLICT } from "../../../topologies/operations/conflict.ts";
import { previewValue } from "../../../topologies/operations/preview-value.ts";
import type { ClientReply } from "../../../topologies/serving/protocol.ts";
import type { CallRecord } from "./call-record.ts";
import { READ_BACK, type MethodDefinition, type MethodTable, type CheckStep } from "./adapted-operations.ts";

/**
 * The operations with which each run begins, before its clients and faults. A step is repeated until one node gives the
 * expected result, so neither an election nor a stale read fails the adapter check. A mistake in the adapter does.
 */
export class AdapterCheck {
  /** The latest wrong result of the current step, as the error that ends the run if no attempt succeeds. */
  problem: Error | undefined;
  /** The node that has acknowledged the first write. It makes the adapter check's further changes, in check-of-changes.ts. */
  writer: string | undefined;
  changes: "skipped" | "not-begun" | "begun" | "done" = "not-begun";
  /** A step that a node passes only once it has joined the others. */
  readonly stepOfJoin: CheckStep;
  /** The errors with which the server has answered rightly, as some do for a missing key. */
  readonly meaningfulErrors = new Set<string>();
  private readonly remaining: CheckStep[];
  /** Whether the server's reply in `problem` was a success by the rules of its protocol. */
  private hasProblemSucceeded = false;

  constructor(methods: MethodTable) {
    this.remaining = [...methods.values()].flatMap(({ checkSteps }) => checkSteps);
    this.stepOfJoin = this.remaining.includes(READ_BACK) ? READ_BACK : (this.remaining[0] as CheckStep);
  }

  /** Undefined once the adapter check is passed. */
  get step(): CheckStep | undefined {
    return this.remaining[0];
  }

  judge(step: CheckStep, node: string, reply: ClientReply, call: CallRecord): void {
    if (step !== this.step) return;
    if (isExpected(step, reply)) {
      this.writer ??= node;
      // A follower that is not ready may pass a step by luck, if the adapter takes any error for a missing key.
      if (node === this.writer || call.serverError?.isBusy === false) this.learnError(call);
      this.remaining.shift();
      this.problem = undefined;
      this.hasProblemSucceeded = false;
    } else if (reply.ok || reply.code !== "unavailable" || this.problem === undefined) {
      // A follower's refusal says less than what its leader has answered. A repeated change may fail just because the
      // first one has succeeded, so its error says less than that success.
      if (this.hasProblemSucceeded && call.lastReply === "error") return;
      this.hasProblemSucceeded = call.lastReply === "success";
      const userAction = `gave ${describeReply(reply)} instead of ${previewValue(step.expected, 4)} for ${step.subject}, without any fault (${call.describe()})`;
      this.problem = call.blame(step.operation.op, userAction);
    }
  }

  /** Call this if the result of a call is known to be right. */
  learnError({ serverError }: CallRecord): void {
    if (serverError !== undefined) this.meaningfulErrors.add(serverError.name);
  }

  /** Whether the adapter has made an answer of an error that says nothing about the data. */
  isErrorTakenForAnswer(
    { meetsMissingKey = false }: MethodDefinition,
    reply: ClientReply,
    { serverError, hasAnswer }: CallRecord,
  ): boolean {
    if (serverError === undefined || hasAnswer || this.meaningfulErrors.has(serverError.name)) return false;
    if (!reply.ok && !isMismatch(reply)) return false;
    // The whole check shows all ways in which a server says that a key is missing, but not all results of other methods.
    return serverError.isBusy || (this.changes === "done" && meetsMissingKey);
  }
}

export function isExpected({ expected, fits }: CheckStep, reply: ClientReply): boolean {
  if (fits !== undefined) return fits(reply);
  if (!("ok" in expected)) return !reply.ok && reply.code === "mismatch";
  return reply.ok && JSON.stringify(reply.value) === JSON.stringify(expected.value ?? null);
}

export function describeReply(reply: ClientReply): string {
  if (reply.ok) return previewValue({ ok: true, value: reply.value }, 4);
  if (reply.outcome === "unknown") return "no result";
  if (reply.code === CONFLICT) return "a conflict";
  return isMismatch(reply) ? "a mismatch" : "a refusal";
}

function isMismatch({ code }: { readonly code: string }): boolean {
  return code === "mismatch" || code === "overdrawn";
}
