/** How far the hunt of a model got with breaking its procedures. */
import { say, type Language } from "../../messages/render.ts";
import { total } from "../../runs/results/tested.ts";

/** What a hunt did to one procedure of a model, such as `catch-up` or an operator's action. */
export interface ProcedureCoverage {
  readonly name: string;
  /** The kinds of messages and events that the hunt has seen in it. */
  readonly steps: readonly string[];
  /** Those of the steps at which a fault was injected. */
  readonly broken: readonly string[];
  /** The number of combinations of a state, a step, a way to break it, and what then depends on it. */
  readonly items: number;
  /** The number of those that have run. */
  readonly tried: number;
}

/** Adds up the procedures of the parts of a hunt, or the items of one part. */
export function mergeProcedures(parts: readonly ProcedureCoverage[]): ProcedureCoverage[] {
  return [...new Set(parts.map(({ name }) => name))].map((name) => {
    const own = parts.filter((part) => part.name === name);
    const unite = (field: "steps" | "broken"): string[] => [...new Set(own.flatMap((part) => part[field]))];
    const [items, tried] = [total(own, (part) => part.items), total(own, (part) => part.tried)];
    return { name, steps: unite("steps"), broken: unite("broken"), items, tried };
  });
}

export function describeBrokenSteps(procedures: readonly ProcedureCoverage[], language: Language): string {
  return say(language, "hunt-broken-steps", {
    broken: total(procedures, ({ broken }) => broken.length),
    steps: total(procedures, ({ steps }) => steps.length),
    procedures: procedures.filter(({ broken }) => broken.length > 0).length,
    tried: total(procedures, ({ tried }) => tried),
    items: total(procedures, ({ items }) => items),
  });
}
