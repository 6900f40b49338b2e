/** Gives the history of each key to the judge of a user's workload. */
import type { Message } from "../../host/text/message.ts";
import type { ModePromise } from "../../topologies/definition/promises.ts";
import type { KeyVerdict, Workload, WorkloadCall } from "../../topologies/definition/workload.ts";
import type { Evidence } from "../judge/evidence.ts";
import { findingFrom } from "../judge/findings.ts";
import { DEFAULT_BUDGET } from "../judge/consistency/order.ts";
import { withReads } from "../judge/consistency/views.ts";
import type { Finding } from "../scenario.ts";
import { toCall } from "./calls.ts";
import { callWorkload } from "./mistakes.ts";
import { isProbeKey } from "./workload-run.ts";

type Scope = Pick<Extract<ModePromise, { readonly property: "workload" }>, "of">;

interface WorkloadResult {
  readonly findings: readonly Finding[];
  readonly undecided: readonly Message[];
  /** Why the history could not have shown a violation, or a loss; undefined if it could. */
  readonly blindSpot: "no-reads" | "no-final-reads" | undefined;
}

const WITHOUT_WORKLOAD: WorkloadResult = { findings: [], undecided: [], blindSpot: "no-reads" };

/** A longer sentence would not do as a title. The finding's message has all of it. */
const MAX_SENTENCE_LENGTH = 160;

function nameRule(name: string, { id, params }: Message): Pick<Finding, "rule"> {
  const characters = Array.from(id === "workload-reported" ? String(params["text"] ?? "").trim() : "");
  if (characters.length === 0) return {};
  const end = characters.length > MAX_SENTENCE_LENGTH ? "…" : "";
  return { rule: { name, sentence: characters.slice(0, MAX_SENTENCE_LENGTH).join("") + end } };
}

/** Judges a run once for each scope, because the promise, its status and the harms all need the result. */
export class WorkloadJudgement {
  private readonly evidence: Evidence;
  private readonly results = new Map<Scope["of"], WorkloadResult>();

  constructor(evidence: Evidence) {
    this.evidence = evidence;
  }

  /** @throws WorkloadError */
  resultOf({ of = "all" }: Scope = {}): WorkloadResult {
    const { workload } = this.evidence.topology;
    if (workload === undefined) return WITHOUT_WORKLOAD;
    const result = this.results.get(of) ?? this.judgeKeys(workload, of);
    this.results.set(of, result);
    return result;
  }

  private judgeKeys(workload: Workload, of: Scope["of"]): WorkloadResult {
    const { operations, healing, budget = DEFAULT_BUDGET, drift = 0 } = this.evidence;
    const covered = of === "primary" ? withReads(operations, ({ role }) => role === "primary") : operations;
    const histories = new Map<string, WorkloadCall[]>();
    for (const call of covered.map((operation) => toCall(operation, healing?.firstFinal))) {
      if (isProbeKey(call.key)) continue;
      const history = histories.get(call.key) ?? [];
      histories.set(call.key, history);
      history.push(call);
    }
    const isFinished = (key: string): boolean => healing?.finishedKeys?.includes(key) === true;
    const verdicts = callWorkload("the workload's judge", (): KeyVerdict[] =>
      [...histories].map(([key, history]) => {
        const finalReads = history.filter(({ final, outcome }) => final && outcome === "ok");
        return workload.judge({ key, history, finalReads, isFinished: isFinished(key), drift }, budget.steps);
      }),
    );
    const findings = verdicts
      .flatMap(({ violations }) => violations)
      .map(({ anomaly, isLoss, message, ...proof }) => {
        const violation = { ...proof, kind: anomaly, message: { ...message, params: { ...message.params, anomaly } } };
        const finding = findingFrom(isLoss ? "workload-loss" : "workload-violated", violation, operations);
        return { ...finding, ...nameRule(anomaly, message) };
      });
    const isUnread = healing !== undefined && ![...histories.keys()].every(isFinished);
    const hasEvidence = findings.length > 0 || verdicts.some((verdict) => verdict.hasEvidence);
    return {
      findings,
      undecided: verdicts.flatMap(({ undecided }) => undecided),
      blindSpot: isUnread && findings.length === 0 ? "no-final-reads" : hasEvidence ? undefined : "no-reads",
    };
  }
}
