import { SIMULATED_MODEL } from "../../checkers/catalogue.ts";
import { isChange, leftBy } from "../../checkers/registers.ts";
import { formatCommand } from "../../explain/replay-command.ts";
import { historyOf, type RecordedOperation } from "../../runs/clients/operation-log.ts";
import { isJudgedByLevel } from "../../runs/judge/consistency/isolation.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { writeOutput } from "../../files/output-file.ts";
import type { Terminal } from "../../terminal/terminal.ts";
import { PROBE_KEY } from "../../runs/plans/workload-table.ts";
import { isProbeKey } from "../../runs/workloads/workload-run.ts";

/** Returns the operations of a run as JSON Lines that `faultline check` reads. */
export function historyText(operations: readonly RecordedOperation[]): string {
  if (operations.some(({ op }) => op === "custom")) {
    const own = operations.filter(({ key }) => !isProbeKey(key));
    return toLines(own.map((each) => (each.by === "verifier" ? { ...each, final: true } : each)));
  }
  // Omit the verifier's probe writes, which a workload's model may not support, unless a scan may have read them.
  const scans = operations.some(({ op }) => op === "scan");
  const shown = scans ? operations : operations.filter(({ key }) => key !== PROBE_KEY);
  // Mark the verifier's reads as final. Otherwise `check` could not tell a lost write from a stale read.
  const marked = shown.map((each) => (each.by === "verifier" && each.readOnly ? { ...each, final: true } : each));
  return toLines(withSizeMismatches(withOwnKeys(marked)));
}

function toLines(operations: readonly RecordedOperation[]): string {
  return historyOf(operations)
    .map((entry) => `${JSON.stringify(entry)}\n`)
    .join("");
}

/** Renames a set that has the same key as a counter. Both use "add", so a history could not tell them apart. */
function withOwnKeys(operations: readonly RecordedOperation[]): readonly RecordedOperation[] {
  const counters = new Set(operations.flatMap(({ workload, key }) => (workload === "counter" ? [key] : [])));
  return operations.map((each) =>
    each.workload === "set" && counters.has(each.key) ? { ...each, key: `set:${each.key ?? ""}` } : each,
  );
}

/**
 * Marks compare-and-sets that may have failed only because the stored value had another size. A history records a
 * value's label but not its size, so the checker would take such a failure for a violation.
 */
function withSizeMismatches(operations: readonly RecordedOperation[]): RecordedOperation[] {
  const sizes = new Map<string, Set<number>>();
  for (const change of operations.filter(isChange)) {
    const name = JSON.stringify([change.key, leftBy(change)]);
    sizes.set(name, (sizes.get(name) ?? new Set()).add(change.bytes ?? 0));
  }
  return operations.map((operation) => {
    const { error, key, input, bytes = 0 } = operation;
    const expected: unknown = error === "mismatch" && Array.isArray(input) ? input[0] : null;
    const written = expected === null ? [] : [...(sizes.get(JSON.stringify([key, expected])) ?? [])];
    return written.some((size) => size !== bytes) ? { ...operation, error: "size-mismatch" } : operation;
  });
}

/** Writes the history of a run, and prints the command that checks it. */
export function exportHistory(
  out: Terminal,
  path: string,
  topology: Topology,
  operations: readonly RecordedOperation[],
): void {
  writeOutput(path, historyText(operations));
  if (topology.workload !== undefined) return out.write(`${out.say("replay-history-custom", { path })}\n`);
  const file = path.startsWith("-") ? `./${path}` : path;
  out.write(`${out.say("replay-history", { command: formatCommand("check", file, "--model", SIMULATED_MODEL) })}\n`);
  const covered = topology.promises.some(
    (promise) =>
      promise.property === "linearizable" &&
      promise.between === undefined &&
      (promise.unless === undefined || operations.every(({ sync }) => sync !== "async")) &&
      (promise.of !== "primary" || operations.every(({ readOnly, role }) => !readOnly || role === "primary")),
  );
  const hasLevel = operations.some((operation) => isJudgedByLevel(operation, topology));
  if (!covered || hasLevel) out.write(`  ${out.dim(out.say("replay-history-stricter", { topology: topology.id }))}\n`);
}
