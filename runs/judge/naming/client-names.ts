import { clientNameOf } from "../../plans/machine-names.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { Plan } from "../../plans/plan.ts";
import type { Finding } from "../../scenario.ts";

/** The parameters in which checkers give the number of a process, or a list of them. */
const PROCESS_PARAMS = /^(process|processes|\w+Process|adder|writer|transfer|overwritten)$/;

/** Adds the names of clients to the findings' messages, which then show these instead of the numbers of processes. */
export function withNamedClients(
  findings: readonly Finding[],
  operations: readonly RecordedOperation[],
  plan: Plan,
): readonly Finding[] {
  if (findings.length === 0) return findings;
  const names = new Map(operations.map((operation) => [String(operation.process), clientNameOf(operation, plan)]));
  return findings.map((finding) => {
    const params = { ...finding.message.params };
    for (const [param, value] of Object.entries(params).filter(([name]) => PROCESS_PARAMS.test(name))) {
      const clients = String(value)
        .split(", ")
        .map((process) => names.get(process));
      if (!clients.includes(undefined)) params[`${param}Name`] = [...new Set(clients)].join(", ");
    }
    return { ...finding, message: { ...finding.message, params } };
  });
}
