/** The stack of a socket's error names no line of the program, so report the line that created the socket. */
import { EventEmitter } from "node:events";
import { hiddenField, type Patches } from "../patches/patches.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { CallStack, placeOfFrame } from "../unfinished/call-stack.ts";
import { blamedPlaces, errorPlace } from "./error-text.ts";

const MAX_PLACES = 3;

/** In watched runs: where each emitter of a process was made. */
const origins = new WeakMap<NodeProcess, Map<EventEmitter, CallStack>>();

export function patchEmitters(patches: Patches): void {
  patches.replace(EventEmitter, "init", function init(this: EventEmitter, node, args: unknown[], real) {
    if (node.world.isWatched) {
      origins.set(node, (origins.get(node) ?? new Map<EventEmitter, CallStack>()).set(this, new CallStack(init)));
    }
    return real.apply(this, args);
  });
}

/** If an error was thrown because an "error" event had no listener, returns the function that Node leaves on it. */
function enhancerOf(error: unknown): (() => unknown) | undefined {
  const enhance = error instanceof Error ? hiddenField(error, /^kEnhanceStackBeforeInspector$/) : undefined;
  return typeof enhance === "function" ? (enhance as () => unknown) : undefined;
}

/** For an unhandled "error" event, returns where it was emitted and, except for connections, where the error arose. */
export function emissionOf(error: unknown): (string | undefined)[] | undefined {
  const enhance = enhancerOf(error);
  if (enhance === undefined) return undefined;
  const [, name = "", frame = ""] = /^Emitted 'error' event(?: on (\S+))?.*\n(.*)/m.exec(String(enhance())) ?? [];
  const isConnection = /Socket$|^(ClientRequest|IncomingMessage)$/.test(name);
  return [...placeOfFrame(frame), isConnection ? undefined : errorPlace(error as Error)];
}

/** For an "error" event without a listener, returns a sentence that names the emitter and where it was created. */
export function describeEmitter(node: NodeProcess, error: unknown): string | undefined {
  const enhance = enhancerOf(error);
  if (enhance === undefined) return undefined;
  const [, name = "EventEmitter"] = /^Emitted 'error' event on (\S+) instance/m.exec(String(enhance())) ?? [];
  const made = origins.get(node) ?? new Map<EventEmitter, CallStack>();
  const deaf = [...made.keys()].filter((each) => each.constructor.name === name && each.listenerCount("error") === 0);
  const failed = deaf.filter((each) => Reflect.get(each, "errored") === error);
  const origin = (emitter: EventEmitter): string[] => {
    const server = made.get(Reflect.get(emitter, "server") as EventEmitter);
    const [own] = blamedPlaces(made.get(emitter)?.places ?? []);
    if (own !== undefined) return [`made at ${own}`];
    return blamedPlaces(server?.places ?? []).map((place) => `accepted by the server of ${place}`);
  };
  const places = [...new Set((failed.length > 0 ? failed : deaf).reverse().flatMap(origin))].slice(0, MAX_PLACES);
  return `Nothing listens for the "error" event of the ${name}${places.length === 0 ? "" : ` that was ${places.join(" or ")}`}.`;
}
