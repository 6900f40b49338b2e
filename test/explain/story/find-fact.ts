import type { Fact, FactOf } from "../../../explain/story/fact.ts";

export function findFact<Kind extends Fact["kind"]>(facts: readonly Fact[], kind: Kind): FactOf<Kind> {
  return facts.find((fact) => fact.kind === kind) as FactOf<Kind>;
}
