import { chooseDesign } from "../../evaluation/choice/choose.ts";
import { unstatedNeeds } from "../../evaluation/choice/read-system.ts";
import { findLongestOutage } from "../../evaluation/figures/worst-runs.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { listDeployed } from "../../evaluation/variants/deployed.ts";
import { tuneDesign, type TuningRequest, type VariantRunner } from "../../evaluation/variants/tune.ts";
import { listTooLarge } from "../../evaluation/wanted-runs.ts";
import { valueText } from "../../report/choice/evidence.ts";
import { numberOfWorkers, wholeNumber } from "../../terminal/arguments.ts";
import { DESIGN_ARGUMENT, WORKERS_OPTION } from "../../terminal/syntax.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { BUDGET_OPTION, readBudget } from "../compare/budget-option.ts";
import { withEvaluator, type Evaluator } from "../compare/evaluator.ts";
import { measureForChoice } from "../compare/measure-for-choice.ts";
import { loadDesigns } from "../compare/own-designs.ts";
import { printTuning, tuningJson } from "../compare/print-tuning.ts";
import { readVaried } from "../compare/read-varied.ts";
import { readSystemFile } from "../compare/system-file.ts";
import { MAX_SEED } from "../inputs/choose.ts";
import { MAX_SEEDS } from "../run/run-options.ts";
import { defineCommand } from "../shell/command.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { printHeading } from "../shell/rows.ts";
import { tuneForModels } from "../shell/v8-options.ts";

const EXIT_CODES = { meets: ExitCode.AS_EXPECTED, misses: ExitCode.VIOLATION, open: ExitCode.UNKNOWN } as const;

/** Searches the settings with which a design meets the needs of a system. */
export const tune = defineCommand({
  name: "tune",
  forms: [
    {
      usage: "DESIGN --system",
      help: "help-tune",
      options: {
        design: DESIGN_ARGUMENT,
        system: { value: "FILE" },
        vary: { value: "NAME[=FROM..TO],...", help: "help-tune-vary" },
        seed: { value: "S", help: "help-tune-seed" },
        json: { help: "help-json" },
        budget: BUDGET_OPTION,
        workers: WORKERS_OPTION,
      },
    },
  ],
  maxWords: 1,
  notes: [{ help: "help-tune-exit-codes" }],

  async run({ values, lists, words }, context) {
    const [design, second] = await loadDesigns([...lists.design, ...words]);
    if (design === undefined || second !== undefined || values.system === undefined)
      throw new UsageError(text("error-tune-which"));
    const file = readSystemFile(values.system);
    const { system } = file;
    if (realProgramOf(design) !== undefined) throw new UsageError(text("error-tune-program", { design: design.id }));
    if (listTooLarge([design], system).length > 0)
      throw new UsageError(text("error-too-large", { designs: design.id }));
    const varied = readVaried(values.vary, design, system);
    const request: TuningRequest = { design, system, varied, unstated: unstatedNeeds(file.defaults) };
    const seed = values.seed === undefined ? 1 : wholeNumber("seed", values.seed, 0, MAX_SEED - MAX_SEEDS);
    const options = { seed, workers: numberOfWorkers(values.workers), budget: readBudget(values.budget) };
    const { out, err, interrupted } = context;
    printHeading(values.json === true ? err : out, "tune", design.id, out.say("replay-seed", { seed }));
    tuneForModels();
    return withEvaluator(options, context, async (evaluator) => {
      const runner = runVariantsOn(evaluator, request);
      const tuning = await tuneDesign(request, runner);
      const measurements = runner.measurementsOf(tuning.variant);
      const longest = findLongestOutage(tuning.variant, measurements);
      const answer = {
        ...tuning,
        request,
        measurements,
        file: values.system ?? "",
        parts: longest && (await evaluator.splitOutage(tuning.variant, longest, measurements)),
        isInterrupted: interrupted.aborted,
        findReplay: evaluator.findReplay.bind(evaluator),
      };
      if (values.json === true) out.write(`${tuningJson(answer)}\n`);
      else printTuning(out, answer);
      return interrupted.aborted ? ExitCode.INTERRUPTED : EXIT_CODES[tuning.is];
    });
  },
});

function runVariantsOn(evaluator: Evaluator, { system, unstated, varied }: TuningRequest): VariantRunner {
  const { err, interrupted } = evaluator.context;
  const measurementsOf = (variant: Topology): Measurements => evaluator.measurementsOf([variant], system);
  const nameOf = (variant: Topology): string =>
    listDeployed(variant, system)
      .filter(({ name, value, usual }) => varied.has(name) && (value !== usual || varied.size === 1))
      .map((each) => `${each.name}=${valueText(each)}`)
      .join(" ") || err.say("tune-defaults");
  let announced: string | undefined;
  /** Returns the title of a variant's runs, unless the runs before them had the same. */
  const announce = (variant: Topology): { readonly title?: string } => {
    if (variant.id === announced) return {};
    announced = variant.id;
    return { title: err.say("phase-candidate", { design: nameOf(variant) }) };
  };
  return {
    measurementsOf,
    measure(variant, experiment, seeds) {
      const only = [{ design: variant.id, experiment }];
      return evaluator.measure(system, { designs: [variant], only, seeds, ...announce(variant) });
    },
    measureNeeds: (variant) =>
      measureForChoice(
        "first",
        () => chooseDesign([variant], measurementsOf(variant), { unstated }),
        ({ only, seeds }) => evaluator.measure(system, { designs: [variant], only, seeds, ...announce(variant) }),
      ),
    test(variant, extent) {
      announced = undefined;
      return evaluator.test(variant, system, extent, nameOf(variant));
    },
    isInterrupted: () => interrupted.aborted,
  };
}
