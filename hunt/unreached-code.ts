/** Works out which code no run of a hunt has reached. */
import { relative, sep } from "node:path";
import type { CoveredFunction } from "../loading/function-coverage.ts";
import type { UnreachedCode } from "../report/hunt/unreached.ts";
import type { SuiteReportEntry } from "../report/suite-report.ts";
import { guardOf } from "../runs/design-guard.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { listCoveragePoints } from "./coverage-points.ts";

/** Returns undefined if nothing was measured. @param functions what all threads have reported */
export function findUnreached(
  design: Topology,
  entries: readonly SuiteReportEntry[],
  functions: readonly CoveredFunction[] = [],
): UnreachedCode | undefined {
  if (guardOf(design) === undefined) return findUnreachedPoints(design, entries);
  const old = listUntestedFiles(design);
  return functions.length === 0 ? undefined : findUncalled(functions.filter(({ script }) => !old.includes(script)));
}

function findUnreachedPoints({ id }: Topology, entries: readonly SuiteReportEntry[]): UnreachedCode {
  const reached = new Set(entries.flatMap(({ marks = [] }) => marks.map(({ name }) => name)));
  const all = listCoveragePoints(id);
  return { points: { total: all.length, unreached: all.filter((name) => !reached.has(name)) } };
}

/** A function is known by its line and name, because a file that an adapter and its server share is compiled in two ways. */
function findUncalled(functions: readonly CoveredFunction[]): UnreachedCode {
  const merged = new Map<string, CoveredFunction>();
  for (const each of functions) {
    const key = `${each.path}:${each.line}:${each.name}`;
    if (merged.get(key)?.isCalled !== true) merged.set(key, each);
  }
  const uncalled = [...merged.values()]
    .filter(({ isCalled }) => !isCalled)
    .map(({ name, path, line }) => ({ name, file: relative(".", path).replaceAll(sep, "/"), line }))
    .sort((a, b) => compareTexts(a.file, b.file) || a.line - b.line || compareTexts(a.name, b.name));
  return { functions: { total: merged.size, uncalled } };
}

function compareTexts(one: string, other: string): number {
  return Number(one > other) - Number(one < other);
}

/** Lists the files that belong only to a server's old build or its client program, which are not under test. */
function listUntestedFiles(design: Topology): string[] {
  const { modules = [], others = [] } = realProgramOf(design) ?? {};
  const untested = others.filter(({ option }) => option === "upgradeFrom" || option === "clientProgram");
  return untested.flatMap(({ files }) => files.filter((file) => !modules.includes(file)));
}
