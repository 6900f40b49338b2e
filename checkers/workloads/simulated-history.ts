// Checks what `faultline replay --history` writes. Clients of several workloads may share a run.

import { entryOfValue, HistoryError, type HistoryValue, type Operation } from "../history.ts";
import { isList } from "../support/identity.ts";
import { checkLinearizable } from "../linearizability/check-linearizable.ts";
import { scansAsReads } from "../linearizability/scans.ts";
import { countReadBack, type ReadBack } from "../results/read-back.ts";
import { checkListAppend } from "../transactions/list-append.ts";
import { msg } from "../../host/text/translatable.ts";
import { resultOf, type CheckResult } from "../verdict.ts";
import { checkAccounts } from "./accounts.ts";
import { wronglyOverdrawn } from "./impossible-balances.ts";
import { wrongRefusals } from "./wrong-refusals.ts";

type Workload = "register" | "counter" | "set" | "bank" | "list-append";

/**
 * Checks each workload as a run does for a design that promises linearizability.
 *
 * @param steps the limit of each search
 * @throws HistoryError or ModelError if the value of an operation does not fit its workload
 */
export function checkSimulatedHistory(operations: readonly Operation[], steps: number | undefined): CheckResult {
  const { register, counter, set, bank, "list-append": lists } = byWorkload(operations);
  for (const operation of bank) requireAccounts(operation);
  const results = [
    checkLinearizable(scansAsReads(register), "cas-register", { steps }),
    checkLinearizable(counter, "counter", { steps }),
    checkLinearizable(set, "set", { steps }),
    checkAccounts(bank),
    checkListAppend(lists, { model: "strict-serializable" }),
    resultOf([...wrongRefusals(register), ...wronglyOverdrawn(bank)]),
  ];
  const violations = results.flatMap((result) => result.violations);
  violations.sort((a, b) => (a.operations[0] ?? 0) - (b.operations[0] ?? 0));
  const undecided = violations.length === 0 ? results.find(({ verdict }) => verdict === "unknown") : undefined;
  return { ...resultOf(violations), ...(undecided && { verdict: "unknown", unknown: undecided.unknown }) };
}

/** Counts the writes of the workloads whose reads return single writes. Returns undefined if there are none. */
export function countSimulatedReadBack(operations: readonly Operation[]): ReadBack | undefined {
  const { register, set, "list-append": lists } = byWorkload(operations);
  const counts = [countReadBack(register, "value"), countReadBack(set, "elements"), countReadBack(lists, "elements")];
  const sum = (field: keyof ReadBack): number => counts.reduce((total, some) => total + (some?.[field] ?? 0), 0);
  return sum("acknowledged") === 0 ? undefined : { acknowledged: sum("acknowledged"), count: sum("count") };
}

/** Groups operations by workload. Function names are ambiguous ("read", "add"), so the values decide. */
export function byWorkload(operations: readonly Operation[]): Record<Workload, Operation[]> {
  const answered = operations.filter(({ f, outcome }) => f !== "read" || outcome === "ok");
  const written = new Set(
    answered.flatMap(({ f, key, value }) => (f === "write" && typeof value === "number" ? [key] : [])),
  );
  const sets = new Set(answered.flatMap(({ f, key, value }) => (f === "read" && isList(value) ? [key] : [])));
  const workloadOf = ({ f, key, value }: Operation): Workload => {
    if (f === "txn") return "list-append";
    if (f === "deposit" || f === "transfer" || (f === "read" && key === undefined)) return "bank";
    if (f !== "add" && f !== "read") return "register";
    if (f === "add") return sets.has(key) ? "set" : "counter";
    return isList(value) ? "set" : typeof value === "number" && !written.has(key) ? "counter" : "register";
  };
  const groups: Record<Workload, Operation[]> = { register: [], counter: [], set: [], bank: [], "list-append": [] };
  for (const operation of answered) groups[workloadOf(operation)].push(operation);
  return groups;
}

/**
 * Validates the value of a bank operation. The account checkers were written for simulated runs, and do not validate
 * values.
 */
function requireAccounts(operation: Operation): void {
  const { f } = operation;
  const value = f === "read" ? operation.value : operation.input;
  const isMap = typeof value === "object" && value !== null && !isList(value);
  const fields: Readonly<Record<string, HistoryValue>> = isMap ? value : {};
  const { keys, from, to, amount } = fields;
  const accounts = f === "deposit" ? keys : [from ?? null, to ?? null];
  const fits =
    f === "read"
      ? isMap && Object.values(fields).every((balance) => typeof balance === "number")
      : typeof amount === "number" && isList(accounts) && accounts.every((account) => typeof account === "string");
  if (fits) return;
  throw new HistoryError(
    entryOfValue(operation),
    msg`this ${f} is not as faultline replay --history writes it: choose another model`,
  );
}
