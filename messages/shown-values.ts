import type { Message } from "../host/text/message.ts";
import { english, isMessageId } from "./english.ts";
import { withClientNames } from "./named-clients.ts";
import { nestedIn } from "./render.ts";

/** The format is what follows the colon in the parameter's placeholder. */
type ShownValue = readonly [name: string, value: string, format?: string | undefined];

/**
 * Returns the parameters that a message shows, in order. For a nested message, the list has its id and then its
 * parameters.
 */
export function shownValues({ id, params }: Message): ShownValue[] {
  if (!isMessageId(id)) return Object.entries(params).map(([name, value]) => [name, String(value)]);
  return [...withClientNames(english[id], params).matchAll(/\{(\w+)(?::(\w+))?/g)].flatMap(([, name = "", format]) => [
    [name, String(params[name]), format] as const,
    ...(format === "nested" ? shownValues(nestedIn(params, name)) : []),
  ]);
}
