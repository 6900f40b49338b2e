import { existsSync, realpathSync } from "node:fs";
import { suggestTemplate } from "../programs/server/installed/known-servers.ts";
import { topologyNamed } from "../scenarios/catalogue.ts";
import { topologies } from "../topologies/families.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { VariantError } from "../scenarios/definition/parameters.ts";
import { didYouMean, oneOf } from "../terminal/arguments.ts";
import { text, UsageError } from "../terminal/usage-error.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { mapBase, withoutChanges } from "../topologies/definition/variant-name.ts";
import { describeVariantError } from "../explain/describe-setting.ts";

/** Returns the topology or mode with this id. @throws UsageError if there is none */
export function findTopology(id: string): Topology {
  try {
    const found = topologyNamed(id);
    if (found !== undefined) return found;
  } catch (error) {
    if (!(error instanceof VariantError)) throw error;
    throw refuseChange(withoutChanges(id), error);
  }
  const [advice] = suggestTemplate(id);
  if (advice !== undefined) throw new UsageError(advice);
  return oneOf("topology", withoutChanges(id), topologies);
}

function refuseChange(design: string, error: VariantError): UsageError {
  const { problem } = error;
  const said = describeVariantError(design, error);
  if (problem.kind !== "unknown" || problem.known.length === 0) return new UsageError(said);
  const names = problem.known.map(({ name }) => name);
  return new UsageError(said, didYouMean(problem.name, names)[0] ?? text("error-valid", { names: names.join(", ") }));
}

/**
 * Returns whether two words name the same design. A file has many paths: with and without "./", absolute, through a
 * link.
 */
export function isSameTopology(one: string, other: string): boolean {
  const real = (word: string): string =>
    mapBase(word, (base) => (isOwnDesign(base) && existsSync(base) ? realpathSync(base) : base));
  return one === other || real(one) === real(other);
}
