/**
 * What "faultline/test" takes from the bundle of the command line: everything that needs the simulator or the built-in
 * designs, and the class of the errors that it throws. See tooling/shared-modules.js.
 */
export { fitScenario } from "../../scenarios/repeated-failovers/scenario.ts";
export { checkOperations, checkPlans } from "../files/check-fit.ts";
export { isScenarioModule } from "../files/scenario-word.ts";
export { UsageError, wordsOf } from "../terminal/usage-error.ts";
export { describeBriefly, describeFailure, runQuickly } from "./failure.ts";
export { huntOnThisThread } from "./hunt.ts";
export { designNamed, registered, scenarioAtOnce, scenarioOf } from "./subjects.ts";
