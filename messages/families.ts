import type { CostConstant } from "../evaluation/costs.ts";
import type { System } from "../evaluation/system.ts";
import type { FindingName, PromiseName } from "../runs/scenario.ts";
import type { FaultKind } from "../topologies/definition/fault-model.ts";
import type { MessageId } from "./english.ts";

/** Fails the type check unless each of the ids has a text. */
type Complete<Prefix extends string, _Ids extends MessageId> = Prefix;

type SystemField = { [Group in keyof System]-?: Group | `${Group}.${keyof System[Group] & string}` }[keyof System];

/**
 * The prefixes of texts that are looked up by a name of type `string`, because the name may come from a user's design
 * or from the report of another version. Where a type lists Faultline's own names, each of them must have a text.
 */
export type Family =
  | Complete<"about", `about-${Exclude<SystemField, "lacks"> | "system" | "units" | "load.from"}`>
  | Complete<"costs-even", `costs-even-${CostConstant | "all"}`>
  | Complete<"fault", `fault-${FaultKind}`>
  | Complete<"hunt-promise", `hunt-promise-${PromiseName}`>
  | Complete<"story-title", `story-title-${FindingName}`>
  | ("claim" | "exemption" | "mark" | "message-word" | "metric" | "picture-code" | "picture-op" | "word");
