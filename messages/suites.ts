import { HAZARD_COUNT } from "../scenarios/hazards/all.ts";
import { createTranslator, type Translator } from "./catalogue.ts";
import summaries from "./zh-CN/summaries.json" with { type: "json" };

/** Describes a suite. It has its own module, so that commands without suites need not load the hazards' scenarios. */
export const suiteSummary: Translator = createTranslator({
  ...summaries.suites,
  comparison: summaries.suites.comparison.replace("{hazards}", HAZARD_COUNT["zh-CN"]),
});
