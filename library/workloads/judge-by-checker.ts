/** Judges the history of a key by one of the models of `faultline check`. */
import { models, SIMULATED_MODEL } from "../../checkers/catalogue.ts";
import { judge } from "../../checkers/judge-history.ts";
import { similarNames } from "../../host/similar-names.ts";
import type { Workload, WorkloadOperation } from "../../topologies/definition/workload.ts";
import type { WorkloadDefinition } from "./definition.ts";
import { followsChange, toMessage, toOperation } from "./judged-calls.ts";
import { blame } from "../../runs/workloads/mistakes.ts";

/** These models take what was never read for lost, so the workload must read everything at its end. */
const NEEDING_DRAIN = ["total-queue", "kafka"];
const LOSSES = ["lost-element", "lost-write"];
/** The functions whose completion repeats the arguments, with the results filled in. */
const WITH_STEPS = ["txn", "send", "poll"];

export function judgeByChecker(
  checker: NonNullable<WorkloadDefinition<unknown>["checker"]>,
  operations: readonly WorkloadOperation[],
  reads: ReadonlySet<string>,
  hasFinish: boolean,
  definedAt: Error,
): Workload["judge"] {
  const { name, ...options } = typeof checker === "string" ? { name: checker } : checker;
  const model = name === SIMULATED_MODEL ? undefined : models.get(name);
  if (model === undefined) {
    const [meant] = similarNames(name, [...models.keys()]);
    const remedy = meant === undefined ? "`faultline check --help` lists the models" : `did you mean '${meant}'?`;
    throw new TypeError(`defineWorkload: there is no checker '${name}'; ${remedy}`);
  }
  const foreign = operations.find((operation) => !model.functions.includes(operation.name));
  if (foreign !== undefined)
    throw new TypeError(
      `defineWorkload: checker '${name}' has no '${foreign.name}', only ${model.functions.join(", ")}`,
    );
  const unknown = Object.keys(options).find((option) => !model.options.some((known) => known === option));
  if (unknown !== undefined) throw new TypeError(`defineWorkload: checker '${name}' has no option '${unknown}'`);
  const needsDrain = NEEDING_DRAIN.includes(name);
  if (needsDrain && !hasFinish)
    throw new TypeError(`defineWorkload: checker '${name}' needs a 'finish' that reads all that is left`);

  return ({ history, isFinished }, steps) => {
    const recorded = history.map((call) => {
      const values = Object.values(call.arguments);
      const input = values.length > 1 ? call.arguments : (values[0] ?? null);
      const hasResult = values.length === 0 || reads.has(call.op) || WITH_STEPS.includes(call.op);
      return toOperation(call, call.op, input, hasResult ? call.value : input);
    });
    const limited = model.options.includes("steps") ? { steps, ...options } : options;
    try {
      const result = judge(model, recorded, limited);
      // `judge` also calls a valid history unknown if it has too little evidence, which other keys may well have.
      const isOpen = result.unknown !== undefined && result.owed === undefined;
      // The run itself judges whether the final reads have succeeded.
      const canSee = result.verdict === "valid" || result.owed?.every(({ kind }) => kind === "final-read") === true;
      const violations = result.violations
        .map(({ kind, operations: shown, message }) => ({
          anomaly: kind,
          operations: shown,
          message: toMessage(message),
          isLoss: isFinished && LOSSES.includes(kind),
        }))
        .filter(({ anomaly }) => isFinished || !needsDrain || !LOSSES.includes(anomaly));
      return {
        violations,
        undecided: isOpen ? [toMessage(result.unknown)] : [],
        hasEvidence: canSee && followsChange(history, reads, () => true),
      };
    } catch (error) {
      throw blame(error, definedAt);
    }
  };
}
