import type { Message } from "../host/text/message.ts";
import type { Counts } from "../runs/results/tally.ts";
import type { PromiseCount } from "../runs/results/tested.ts";
import type { MessageId } from "../messages/english.ts";

/** Names, as briefly as possible, the strongest consistency for which the runs of an entry were judged. */
export function judgedConsistency({ tested }: Counts): Message {
  const promises = judgedPromises(tested?.promises ?? []);
  const named = (id: MessageId): Message => ({ id, params: {} });
  const level = promises.find(({ property }) => property === "isolation")?.level;
  if (level !== undefined) return { id: "consistency-isolation", params: { level } };
  const linearizable = promises.find(({ property }) => property === "linearizable");
  if (linearizable !== undefined) {
    const { of, between } = linearizable;
    if (of === "primary") return named(between === undefined ? "consistency-primary" : "consistency-primary-epoch");
    return named(between === undefined ? "consistency-linearizable" : "consistency-epoch");
  }
  const names = [...new Set(promises.map(({ property }) => property))];
  if (names.includes("version-current")) return named("consistency-versions");
  if (names.length === 0) return named("consistency-unnamed");
  return named(names.join() === "values-written" ? "consistency-values-only" : "consistency-others");
}

/** Leaves out promises that some runs may have broken unnoticed, because their faults went beyond the fault model. */
function judgedPromises(promises: readonly PromiseCount[]): PromiseCount[] {
  const lifted = new Set(promises.flatMap(({ property, status }) => (status === "beyond-model" ? [property] : [])));
  return promises.filter(({ property, status }) => status === "judged" && !lifted.has(property));
}
