/** A fault beyond the fault model excuses only what comes after it, so the run up to that fault is judged by itself. */
import type { RecordedOperation } from "../clients/operation-log.ts";
import { judge, type RunJudgement } from "./judge.ts";
import type { Evidence } from "./evidence.ts";

/** Judges a whole run, and adds what went wrong before its first fault beyond the fault model. */
export function judgeWithEarlierPart(evidence: Evidence): RunJudgement {
  const whole = judge(evidence);
  const { excuse, beyondModelFrom = Infinity } = evidence;
  if (excuse === "nothing" || beyondModelFrom === Infinity) return whole;
  const earlier = judge(cutAt(evidence, beyondModelFrom));
  const known = new Set(whole.findings.map(({ kind, operation }) => `${kind} ${operation}`));
  const added = earlier.findings.filter(({ kind, operation }) => !known.has(`${kind} ${operation}`));
  const harms = whole.harms.map((harm) => {
    const first = earlier.harms.find((each) => each.harm === harm.harm);
    if (first === undefined || !harm.allowed) return harm;
    // An earlier instance that broke no promise must not hide the clearest instance of the whole run.
    const { evidence: shown } = first.allowed ? harm : first;
    return { ...first, count: harm.count, evidence: shown, ...(harm.all && { all: true as const }) };
  });
  return { ...whole, findings: [...added, ...whole.findings].sort((a, b) => a.time - b.time), harms };
}

/** Returns the evidence of a run that ends just before a true time. */
function cutAt(evidence: Evidence, end: number): Evidence {
  const isEarlier = ({ time }: { readonly time: number }): boolean => time < end;
  const { stuck: _, ...rest } = evidence;
  return {
    ...rest,
    excuse: "nothing",
    operations: evidence.operations
      .filter(({ invoked }) => invoked < end)
      .map((each) => (each.returned !== undefined && isEarlier(each.returned) ? each : asPending(each))),
    observed: evidence.observed.filter(isEarlier),
    crashes: evidence.crashes.filter(isEarlier),
    broken: evidence.broken.filter(isEarlier),
    injections: (evidence.injections ?? []).filter(({ from }) => from < end),
    // Whether these got to their end in time depends on the rest of the run.
    steps: [],
    outage: undefined,
    healing: undefined,
    clientsFinished: true,
    time: end,
  };
}

function asPending(operation: RecordedOperation): RecordedOperation {
  const unanswered = { returned: undefined, error: undefined, node: undefined, position: undefined, lacks: undefined };
  return { ...operation, ...unanswered, outcome: "info", value: operation.input, completed: Infinity, end: Infinity };
}
