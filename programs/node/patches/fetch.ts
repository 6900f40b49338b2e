import { hostNamed, isInvalidName } from "../net/addresses.ts";
import type { Patches, RealFunction } from "./patches.ts";

/** Each process has its own copy of undici, whose `fetch` accepts only the classes of that same copy. */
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
    // Check the host now. When fetch connects, the calling line is no longer on the stack for a refusal to name.
    if (/^https?:/.test(address) && URL.canParse(address) && !("dispatcher" in Object(options))) {
      const { hostname, origin } = new URL(address);
      if (!isInvalidName(hostname)) hostNamed(node, hostname, `fetched from ${origin}`);
    }
    return (node.loader.undici["fetch"] as RealFunction)(resource, options);
  });
}
