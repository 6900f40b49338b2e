import { existsSync, realpathSync } from "node:fs";
import { suggestTemplate } from "../programs/server/installed/known-servers.ts";
import { topologies, topologyNamed } from "../scenarios/catalogue.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { UnknownModeError } from "../topologies/definition/unknown-mode.ts";
import { didYouMean, oneOf } from "../terminal/arguments.ts";
import { text, UsageError } from "../terminal/usage-error.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";

/** Returns the topology or mode with this id. @throws UsageError if there is none */
export function findTopology(id: string): Topology {
  try {
    const found = topologyNamed(id);
    if (found !== undefined) return found;
  } catch (error) {
    if (!(error instanceof UnknownModeError)) throw error;
    const { part, what, known } = error;
    throw new UsageError(
      text("error-unknown-part", { id, part, what }),
      ...didYouMean(part, known),
      text("error-valid", { names: known.join(", ") }),
    );
  }
  const [advice] = suggestTemplate(id);
  if (advice !== undefined) throw new UsageError(advice);
  return oneOf("topology", id, topologies);
}

/**
 * Returns whether two words name the same design. A file has many paths: with and without "./", absolute, through a
 * link.
 */
export function isSameTopology(one: string, other: string): boolean {
  const real = (word: string): string => (isOwnDesign(word) && existsSync(word) ? realpathSync(word) : word);
  return one === other || real(one) === real(other);
}
