import { CASE_SCHEMA, type Case } from "../runs/case.ts";
import type { Plan } from "../runs/plan.ts";
import type { FindingKind } from "../runs/scenario.ts";
import type { Topology } from "../topologies/topology.ts";
import { build } from "../files/build.ts";
import { writeOutput } from "../files/output-file.ts";

/** Saves a plan and its finding as a case file. @returns the case @throws OutputError */
export function writeCase(
  path: string,
  { kind, claim }: { readonly kind: FindingKind; readonly claim?: string | undefined },
  run: Pick<Case, "fingerprint" | "plan">,
  { wasiProgram: program }: Topology,
): Case {
  const shows = { finding: kind, ...(claim === undefined ? {} : { claim }) };
  const saved: Case = { schema: CASE_SCHEMA, build, ...(program && { program: program.hash }), shows, ...run };
  writeOutput(path, `${JSON.stringify(saved, undefined, 2)}\n`);
  return saved;
}

/** Returns the name of the file for a case: "failover-raft-read-index-7.json". */
export function caseFileName({ scenario, topology, seed }: Plan): string {
  // A user's own design is named by the path of its module.
  const name = topology.replace(/^.*[/\\]|\.([cm]?[jt]s|wasm)$/g, "").replaceAll(":", "-");
  return `${scenario}-${name}-${seed}.json`;
}
