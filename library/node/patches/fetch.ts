import { hostNamed, isInvalidName } from "../net/addresses.ts";
import type { Patches, RealFunction } from "./patches.ts";

/** These must come from the same copy as `fetch`, which accepts no others. */
const CLASSES = [
  "Request",
  "Response",
  "Headers",
  "FormData",
  "WebSocket",
  "EventSource",
  "MessageEvent",
  "CloseEvent",
];

export function patchFetch(patches: Patches): void {
  for (const name of CLASSES) patches.perProcess(globalThis, name, ({ loader }) => loader.undici[name]);
  patches.replaceIfPresent(globalThis, "fetch", async (node, [resource, options]: [unknown, object?]) => {
    const address = String(Reflect.get(Object(resource) as object, "url") ?? resource);
    // It connects later, when the line that called it is no longer on the stack.
    if (/^https?:/.test(address) && URL.canParse(address) && !("dispatcher" in Object(options))) {
      const { hostname, origin } = new URL(address);
      if (!isInvalidName(hostname)) hostNamed(node, hostname, `fetched from ${origin}`);
    }
    return (node.loader.undici["fetch"] as RealFunction)(resource, options);
  });
}
