import type { Scenario } from "../../runs/scenario.ts";
import type { Suite } from "../../runs/suite.ts";
import { HAZARD_COUNT, HAZARDS } from "../hazards/all.ts";
import { primaryCrash } from "../hazards/primary-reads.ts";
import { suiteCases } from "./kept-cases.ts";
import { FAMILIES, type ComparedGroup } from "../../topologies/families.ts";

/** The rows of the table of hazards, in groups that share a heading. */
export const COMPARED_MODES = Object.fromEntries(
  FAMILIES.flatMap((family) => family.compared ?? [])
    .sort((one, other) => one.place - other.place)
    .map(({ group, modes }) => [group, modes.map(({ id }) => id)]),
) as Readonly<Record<ComparedGroup, string[]>>;

/**
 * The four designs of the evaluated document. The table opens with these rows. `asWritten` is the most literal mode.
 * Where `sketched` is another one, it adds what any implementation would have: catch-up and failover to WAL streaming,
 * and waiting for the commit to Raft.
 */
export const DOCUMENT_DESIGNS = [
  { asWritten: "shared-disk:as-written", sketched: "shared-disk:as-written", repaired: "shared-disk:careful" },
  { asWritten: "wal-stream:async:as-written", sketched: "wal-stream:async", repaired: "wal-stream:standby" },
  { asWritten: "raft:as-written", sketched: "raft:local-reads", repaired: "raft:read-index" },
  { asWritten: "sharded:as-written", sketched: "sharded:as-written", repaired: "sharded:read-index" },
] as const;

export const VERSIONS = ["sketched", "repaired"] as const;

export type Version = (typeof VERSIONS)[number];
export type DocumentMode = (typeof DOCUMENT_DESIGNS)[number][Version];

/** Returns undefined for a mode that is none of the document's designs. */
export function versionOf(mode: string): Version | undefined {
  return VERSIONS.find((version) => DOCUMENT_DESIGNS.some((each) => each[version] === mode));
}

const compared: readonly string[] = Object.values(COMPARED_MODES).flat();
const others = [...primaryCrash.expectations].filter(([topology]) => !compared.includes(topology));

export const SEEDS_PER_CELL = 5;
/** The number of seeds for a mode that is not in the table and has no expected violation. */
const FEW_SEEDS = 3;

/** The crash comes first, because `faultline why DESIGN recovery` explains the first scenario of a report. */
const columns: ReadonlySet<Scenario> = new Set([primaryCrash, ...HAZARDS.map(({ column }) => column)]);

/** Runs the cells of the table, and the saved cases. The other modes meet only the crash. */
export const comparison: Suite = {
  name: "comparison",
  summary: `every design under the ${HAZARD_COUNT.en} hazards: what npm start compares`,
  entries: [
    ...[...columns].map(({ name }) => ({ scenario: name, topologies: compared, seeds: SEEDS_PER_CELL })),
    ...others.map(([topology, { kind }]) => ({
      scenario: primaryCrash.name,
      topologies: [topology],
      seeds: kind === "holds" ? FEW_SEEDS : SEEDS_PER_CELL,
    })),
  ],
  cases: suiteCases(),
};
