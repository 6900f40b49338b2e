import * as v from "valibot";
import type { Build } from "../../../topologies/definition/topology.ts";
import { name } from "../../plans/basic-schemas.ts";
import { fault, setting, type FaultDefinition, type SomeFaults } from "../fault-definition.ts";
import { changeBuild, stop } from "../machine-faults.ts";

function restartWith(build: Build): FaultDefinition<"process"> {
  return fault({
    injections: "process",
    crash: true,
    causesOutage: true,
    disablesNode: true,
    startsBuild: build,
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => false,
    shutsDown: true,
    freezes: false,
    inject: (machine, _values, context) => changeBuild(machine, build, context),
  });
}

/** The kinds of faults that an operator causes on purpose. */
export const OPERATOR_KINDS = {
  operator: fault({
    injections: "node",
    delay: undefined,
    losesRecentChanges: true,
    isCleanFailure: () => false,
    settings: { action: setting(name, []), local: setting(v.optional(v.boolean()), []) },
    injectTogether: (nodes, { action, local = false }, { operate }) => [operate(action, nodes, local)],
  }),
  upgrade: restartWith("new"),
  rollback: restartWith("old"),
  "graceful-stop": fault({
    injections: "process",
    crash: true,
    causesOutage: true,
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => false,
    shutsDown: true,
    freezes: false,
    inject: (machine, _values, context) => stop(machine, context),
  }),
} satisfies SomeFaults;
