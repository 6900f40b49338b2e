/** Reads the saved cases whose findings a user names as known. */
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { listCases, readDesignOfCase, readFindingOfCase } from "./read-case.ts";
import { shellWord } from "../explain/replay-command.ts";
import { fileError } from "../files/read-text-file.ts";
import { isSameTopology } from "../loading/find-topology.ts";
import type { FindingIdentity } from "../runs/judge/naming/finding-identity.ts";
import { propertiesOf } from "../runs/judge/finding-table.ts";
import { identityShown } from "../runs/plans/case.ts";
import { text, UsageError, type Sentence } from "../terminal/usage-error.ts";

/** The finding that a case was saved for. */
export interface KnownCase extends FindingIdentity {
  readonly file: string;
}

/**
 * Reads only what the cases say of their findings. They are not run, so a finding stays known when an unrelated edit
 * changes the course of its case.
 *
 * @param paths files of cases, and folders of them
 * @param design of a folder, only the cases of this design count; undefined for all
 * @param note is told of each file in a folder that does not count
 * @throws UsageError
 */
export function readKnownCases(
  paths: readonly string[],
  design: string | undefined,
  note: (said: Sentence) => void = () => undefined,
): KnownCase[] {
  const files = paths.flatMap((path) => {
    if (!existsSync(path)) throw new UsageError(text("hunt-known-missing", { path }));
    if (!statSync(path).isDirectory()) return [path];
    return (listCases(path) ?? []).filter((file) => {
      const reason = whySkipped(file, design);
      if (reason !== undefined) note(reason);
      return reason === undefined;
    });
  });
  return [...new Map(files.map((file) => [resolve(file), file])).values()].map((file) => readKnownCase(file));
}

function whySkipped(file: string, design: string | undefined): Sentence | undefined {
  const topology = readDesignOfCase(file);
  if (design !== undefined && !isSameTopology(topology, design)) return text("run-case-skipped", { file, topology });
  return readFindingOfCase(file) === undefined ? text("hunt-known-skipped", { file }) : undefined;
}

function readKnownCase(file: string): KnownCase {
  const shows = readFindingOfCase(file);
  // An older case does not say which crash or invariant it shows, and would hide every other one.
  if (shows === undefined || (shows.detail === undefined && propertiesOf(shows.finding).distinguishedBy !== undefined))
    throw fileError("case", file, text("hunt-known-unnamed", { file: shellWord(file) }));
  return { file, ...identityShown(shows) };
}
