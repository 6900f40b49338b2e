/**
 * What "faultline/test" takes from the bundle of the command line: everything that needs the simulator or the built-in
 * designs, and the class of the errors that it throws. See tooling/shared-modules.js.
 */
export { fitScenario } from "../../scenarios/fitted.ts";
export { checkOperations, checkPlans } from "../../loading/check-fit.ts";
export { isScenarioModule } from "../../loading/scenario-word.ts";
export { UsageError, wordsOf } from "../../terminal/usage-error.ts";
export { describeBriefly, describeFailure } from "./failure.ts";
export { runQuickly } from "../../cases/plan-runner.ts";
export { huntOnThisThread } from "./hunt.ts";
export { designNamed, registered, scenarioAtOnce, scenarioOf } from "../../loading/subjects.ts";
export { testCases } from "./cases.ts";
