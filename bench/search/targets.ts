/** Everything that the benchmark `search` can hunt. A name begins with its group and a slash. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { plantedDesignBugs } from "../../scenarios/bugs/catalogue.ts";
import { scenarios } from "../../scenarios/catalogue.ts";
import { modeOf } from "../../topologies/definition/family.ts";
import { changeSource, DESIGNS, type DesignName, type Replacement } from "../flaws/designs.ts";
import { FLAWS } from "../flaws/flaws.ts";
import { TUNED_STORAGE_FLAWS, UNSEEN_STORAGE_FLAWS } from "../flaws/storage-flaws.ts";
import { plantFlaw } from "../protocols/plant-flaw.ts";
import type { Protocol, ProtocolFlaw } from "../protocols/protocol.ts";
import { PROTOCOLS } from "../protocols/protocols.ts";
import type { SearchJob } from "./searcher.ts";
import { sampledModes } from "../../scenarios/suites/sampled-modes.ts";

/** The main modes of each design. */
const BUILT_IN_DESIGNS = [
  ...sampledModes("dense-faults"),
  // Only an asynchronous primary applies changes that it may have to undo.
  "wal-stream:async",
];

export interface Target {
  readonly name: string;
  /** Returns what to search, after it has written the files of a model into an empty folder. */
  prepare(folder: string): Pick<SearchJob, "design" | "correct" | "without">;
}

function writeModel(folder: string, design: DesignName, changes: readonly Replacement[]): string {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "design.ts"), changeSource(design, changes));
  return join(folder, "design.ts");
}

function writeProtocol(folder: string, protocol: Protocol, flaw?: ProtocolFlaw): string {
  return join(folder, plantFlaw(folder, protocol, flaw));
}

/** Returns the name of a scenario, and those of its variants with priorities or repeated requests. */
function listVariants(name: string): string[] {
  return [name, `ranked-${name}`, `resent-${name}`].filter((each) => scenarios.has(each));
}

export const FLAWED: readonly Target[] = [
  ...[...plantedDesignBugs.values()].map(({ id, topology, healthy, hunt }) => ({
    name: `bugs/${id}`,
    prepare: () => ({
      design: topology.id,
      correct: healthy?.id ?? modeOf(topology.id),
      without: listVariants(hunt.scenario),
    }),
  })),
  ...PROTOCOLS.flatMap((protocol) =>
    protocol.flaws.map((flaw) => ({
      name: `${protocol.name}/${flaw.name}`,
      prepare: (folder: string) => ({
        design: writeProtocol(join(folder, "flawed"), protocol, flaw),
        correct: writeProtocol(join(folder, "correct"), protocol),
      }),
    })),
  ),
  ...[...FLAWS, ...TUNED_STORAGE_FLAWS, ...UNSEEN_STORAGE_FLAWS].map(({ design, name, change }) => ({
    name: `${design}/${name}`,
    prepare: (folder: string) => ({
      design: writeModel(join(folder, "flawed"), design, [change]),
      correct: writeModel(join(folder, "correct"), design, []),
    }),
  })),
];

export const CORRECT: readonly Target[] = [
  ...BUILT_IN_DESIGNS.map((design) => ({ name: `designs/${design}`, prepare: () => ({ design }) })),
  ...PROTOCOLS.map((protocol) => ({
    name: `${protocol.name}/correct`,
    prepare: (folder: string) => ({ design: writeProtocol(folder, protocol) }),
  })),
  ...(Object.keys(DESIGNS) as DesignName[]).map((design) => ({
    name: `${design}/correct`,
    prepare: (folder: string) => ({ design: writeModel(folder, design, []) }),
  })),
];
